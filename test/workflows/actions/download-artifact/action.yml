name: Stands in for actions/download-artifact, where there is no server
inputs: {pattern: {required: true}, path: {required: true}}
runs:
  using: composite
  steps:
    - shell: bash
      run: mkdir -p "$TO" && cp -R "$STORE"/artifacts/$PATTERN "$TO"
      env: {PATTERN: "${{ inputs.pattern }}", TO: "${{ inputs.path }}"}
