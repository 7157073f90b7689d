name: ci
on:
  push:
  pull_request:
jobs:
  test:
    strategy:
      matrix:
        node: ['20.19', '22', '24']
    runs-on: ubuntu-latest
    # A change to several stores builds their images.
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests are chosen by comparing with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" CI=true "ORDEAL_BASE=$BASE" bash .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
