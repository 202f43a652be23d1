# The commands of ./test --nightly, side by side. They run as root, which partitions and machines need.
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: echo "commands=$(grep -v '^#' tests/nightly.txt | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  long:
    needs: list
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.list.outputs.commands) }}
    name: ${{ matrix.command }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # All of the history: agents of earlier releases are built from it.
          fetch-depth: 0
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      # Only Debian's archive has MySQL 9.x. The fetched folder has its own libraries, so it runs on this machine too.
      - if: contains(matrix.command, 'newest')
        run: docker run --rm -v "$PWD:/sources" debian:13 /sources/tools/fetch-mysql --where newest
      - env:
          COMMAND: ${{ matrix.command }}
        run: sudo --preserve-env=PATH,DOTNET_ROOT,CI bash -c "$COMMAND"
