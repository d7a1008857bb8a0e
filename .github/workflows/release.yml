name: Release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  package:
    uses: ./.github/workflows/run.yml
    with:
      name: packages
      command: |
        version=$(agent/distribution/src/main/dist/version .)
        [ "$GITHUB_REF_NAME" = "v${version%+*}" ] || { echo "The tag is $GITHUB_REF_NAME, and must be v${version%+*}, as in pom.xml."; exit 1; }
        ./package --check ${KEY:+"--sign=$KEY"}
      results: |
        target/packages
        !target/packages/*.log
    secrets:
      SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
