name: Ordeal
description: Injects network and node faults into a distributed store, and checks its history for consistency violations.
branding: {icon: zap, color: red}
inputs:
  run:
    description: What follows "ordeal run" - a configuration or a built-in system, and flags.
    default: ordeal.yaml
  report:
    description: A folder with the runs of shards. They are merged into one verdict, and nothing is run.
    default: ''
  artifact:
    description: Name of the artifact with the reports of all runs. Each run of a matrix needs its own.
    default: ordeal
outputs:
  result:
    description: Path of the result as JSON (docs/result.schema.json).
    value: ${{ steps.paths.outputs.result }}
runs:
  using: composite
  steps:
    - name: Install
      shell: bash
      run: test -e dist/ordeal.js || npm ci --no-audit --no-fund
      working-directory: ${{ github.action_path }}
    - id: paths
      shell: bash
      run: |
        echo "out=$RUNNER_TEMP/$ARTIFACT" >>"$GITHUB_OUTPUT"
        echo "result=$RUNNER_TEMP/$ARTIFACT/result.json" >>"$GITHUB_OUTPUT"
        echo "images=$RUNNER_TEMP/ordeal-images.tar" >>"$GITHUB_OUTPUT"
      env:
        ARTIFACT: ${{ inputs.artifact }}
    - name: Images of earlier jobs
      id: cache
      if: inputs.report == ''
      uses: actions/cache/restore@v4
      with:
        path: ${{ steps.paths.outputs.images }}
        key: ordeal-images
        restore-keys: ordeal-images-
    - name: Run
      if: inputs.report == ''
      shell: bash
      run: |
        mkdir -p "$OUT"
        # The upload follows links, so the last run would be in the artifact twice.
        trap 'rm -f "$OUT/latest"' EXIT
        [ ! -e "$IMAGES" ] || docker load --quiet --input "$IMAGES"
        # The words of the input are flags, and may have quotes.
        eval "words=($WORDS)"
        node "$GITHUB_ACTION_PATH/dist/ordeal.js" run "${words[@]}" --out "$OUT" \
          --reporter github --reporter "json=$OUT/result.json" --reporter "junit=$OUT/junit.xml" --reporter "html=$OUT/index.html"
      env:
        WORDS: ${{ inputs.run }}
        OUT: ${{ steps.paths.outputs.out }}
        IMAGES: ${{ steps.paths.outputs.images }}
    - name: Merge
      if: inputs.report != ''
      shell: bash
      run: |
        node "$GITHUB_ACTION_PATH/dist/ordeal.js" report "$FOLDER"
        node "$GITHUB_ACTION_PATH/dist/ordeal.js" report "$FOLDER" --format markdown --exit-code >>"$GITHUB_STEP_SUMMARY"
      env:
        FOLDER: ${{ inputs.report }}
    - name: New images
      id: images
      if: always() && inputs.report == ''
      shell: bash
      run: |
        # A runner without a Docker Engine has no images.
        built=$(docker images --no-trunc --quiet 'ordeal/*' 2>/dev/null | sort -u) || exit 0
        key=ordeal-images-$(echo "$built" | sha256sum | cut -c1-16)
        [ -n "$built" ] && [ "$key" != "$RESTORED" ] || exit 0
        docker save --output "$IMAGES" $(docker images --format '{{.Repository}}:{{.Tag}}' 'ordeal/*')
        echo "key=$key" >>"$GITHUB_OUTPUT"
      env:
        RESTORED: ${{ steps.cache.outputs.cache-matched-key }}
        IMAGES: ${{ steps.paths.outputs.images }}
    - if: always() && steps.images.outputs.key != ''
      uses: actions/cache/save@v4
      with:
        path: ${{ steps.paths.outputs.images }}
        key: ${{ steps.images.outputs.key }}
    - name: Reports
      if: always()
      uses: actions/upload-artifact@v4
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.report || steps.paths.outputs.out }}
