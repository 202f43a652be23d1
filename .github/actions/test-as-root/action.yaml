name: test-as-root
description: Prepares an Ubuntu runner for all tests, runs a command as root, and uploads TestResults.
inputs:
  command:
    description: The command that runs the tests.
    required: true
  artifact:
    description: The name of the uploaded results. It has to be unique in a run.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
      with:
        global-json-file: global.json
    - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
        post-cleanup: none
    - shell: bash
      run: .github/actions/test-as-root/prepare
    # sudo replaces PATH with its secure_path even if it is told to preserve it.
    - shell: bash
      env:
        COMMAND: ${{ inputs.command }}
      run: sudo --preserve-env=CI,DOTNET_ROOT,APT_SOURCES_ROOT env "PATH=$PATH" bash -c "$COMMAND"
    - if: always()
      shell: bash
      run: if [ -d TestResults ]; then sudo chown -R "$(id -u)" TestResults; fi
    - if: always()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ inputs.artifact }}
        path: TestResults
        overwrite: true
        retention-days: 14
