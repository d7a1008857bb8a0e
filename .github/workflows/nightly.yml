name: Nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # Without --seed, each run chooses fresh seeds.
        include:
          - {name: all, command: ./test all}
          - {name: simulation, command: ./test sim --hours 1000}
          - {name: torture, command: ./test torture --minutes 60}
    uses: ./.github/workflows/run.yml
    with:
      name: ${{ matrix.name }}
      command: ${{ matrix.command }}
