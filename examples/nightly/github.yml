# GitHub Actions: save it as .github/workflows/ordeal-nightly.yml. The job "report" has the summary of the night, and its artifact
# the whole reports. It fails when a shard found something or did not come back. The cache carries the history of nights.
name: ordeal-nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
    inputs:
      audit:
        description: What follows "ordeal audit"
      shards:
        description: Number of shards
env:
  ORDEAL_AUDIT: ${{ inputs.audit || 'ordeal.yaml --for 2h' }}
  SHARDS: ${{ inputs.shards || 4 }}
  NIGHTS: nights-of-${{ github.workflow }}-run-
jobs:
  plan:
    runs-on: ubuntu-latest
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - id: list
        run: echo "shards=[$(seq -s, "$SHARDS")]" >>"$GITHUB_OUTPUT"
  shard:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.plan.outputs.shards) }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/cache/restore@v5
        with:
          path: night/nights.json
          key: ${{ env.NIGHTS }}
          restore-keys: ${{ env.NIGHTS }}
      - uses: owner/ordeal@v1        # the address of the repository of ordeal
        with:
          audit: --seed ${{ github.run_id }} --shard ${{ matrix.shard }}/${{ env.SHARDS }} --nights night/nights.json ${{ env.ORDEAL_AUDIT }}
          artifact: ordeal-shard-${{ matrix.shard }}
  report:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: ordeal-shard-*
          path: night
      - uses: actions/cache/restore@v5
        with:
          path: night/nights.json
          key: ${{ env.NIGHTS }}
          restore-keys: ${{ env.NIGHTS }}
      - uses: owner/ordeal@v1
        with:
          report: night
          nights: night/nights.json
          artifact: ordeal-night
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: night/nights.json
          key: ${{ env.NIGHTS }}${{ github.run_id }}-${{ github.run_attempt }}
