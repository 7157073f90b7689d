name: Stands in for actions/cache/restore, where there is no server
inputs: {path: {required: true}, key: {required: true}, restore-keys: {default: ''}}
outputs: {cache-matched-key: {value: "${{ steps.find.outputs.key }}"}}
runs:
  using: composite
  steps:
    - id: find
      shell: bash
      run: |
        found=$(ls "$STORE/cache" 2>/dev/null | grep "^$KEYS" | tail -1 || true)
        [ -n "$found" ] || exit 0
        install -D -m 644 "$STORE/cache/$found" "$TO"
        echo "key=$found" >>"$GITHUB_OUTPUT"
      env: {KEYS: "${{ inputs.restore-keys }}", TO: "${{ inputs.path }}"}
