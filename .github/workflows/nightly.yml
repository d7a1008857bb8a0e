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
        suite: [failover, simulation, postgres, dcs, patroni, logical, backup, upgrade, operations, packages, life, explore]
    uses: ./.github/workflows/run.yml
    with:
      name: ${{ matrix.suite }}
      command: ./test ${{ matrix.suite }}
