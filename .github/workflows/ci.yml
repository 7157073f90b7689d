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
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" CI=true bash .ci/run
