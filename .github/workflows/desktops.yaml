# The stack is run from Linux, macOS and Windows: here it is built and tried on the two that the other workflow does not have, and all of them
# would roll out the same agent.
name: desktops
on:
  push:
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    outputs:
      ubuntu-latest: ${{ steps.version.outputs.ubuntu-latest }}
      macos-latest: ${{ steps.version.outputs.macos-latest }}
      windows-latest: ${{ steps.version.outputs.windows-latest }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: dotnet build infra/infra.csproj -p:TreatWarningsAsErrors=true
      # A filter replaces the one of tests/Tests.props, so it has to repeat the tiers.
      - run: dotnet test tests/Infra --filter 'FullyQualifiedName~Tests.Infra.Stacks&Tier!=full&Tier!=nightly&Tier!=script'
      # The command line as a tool: a ring key is made and read, and a node that is not there is told in one sentence.
      - run: |
          dotnet pack agent/agent.csproj -c Release -o tool -p:PackAsTool=true
          dotnet tool install mysqlha --tool-path tool/bin --source tool
          tool/bin/mysqlha version
          tool/bin/mysqlha ring new --out tool/key
          tool/bin/mysqlha ring show tool/key
          if tool/bin/mysqlha status --address 127.0.0.1:1 --ring-key tool/key 2>told; then exit 1; fi
          cat told
          grep -q '^mysqlha: ' told
          [ "$(wc -l <told)" -eq 1 ]
      - id: version
        run: echo "${{ matrix.os }}=$(dotnet infra/bin/Debug/net11.0/infra.dll agent-version linux-arm64)" >>"$GITHUB_OUTPUT"

  same-agent:
    needs: desktop
    runs-on: ubuntu-latest
    steps:
      - env:
          VERSIONS: ${{ needs.desktop.outputs.ubuntu-latest }} ${{ needs.desktop.outputs.macos-latest }} ${{ needs.desktop.outputs.windows-latest }}
        run: |
          echo "Linux, macOS, Windows: $VERSIONS"
          [ "$(wc -w <<<"$VERSIONS")" = 3 ] && [ "$(tr ' ' '\n' <<<"$VERSIONS" | sort -u | wc -l)" = 1 ]
