# Runs every test, of which ci.yml runs those that a change affects: once a week, on request, and for a release.
name: all-tests
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
    runs-on: ubuntu-latest
    # The limit of hosted runners. A shard may build the image of every store.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5.0.0
      - uses: actions/setup-node@v5.0.0
        with:
          node-version: '24'
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" CI=true ORDEAL_TESTS=all bash .ci/run "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
