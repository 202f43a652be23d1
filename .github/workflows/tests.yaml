name: tests
on:
  push:
    branches: ["**"]
  pull_request:
  # For tags, by the release.
  workflow_call:

permissions:
  contents: read

jobs:
  # Partitions and machines need root.
  root:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # All of the history: agents of earlier releases are built from it.
          fetch-depth: 0
      - uses: ./.github/actions/test-as-root
        with:
          command: .ci/run
          artifact: results-ci

  # The README's commands in a clone, by who is not root.
  user:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: ./sandbox up && ./sandbox status && ./sandbox down --yes
      - run: ./test

  # The same from an unpacked archive, by a user of each system that the README names, without any optional package.
  archive:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "ubuntu:24.04", "ubuntu:26.04"]
    container:
      image: ${{ matrix.image }}
      # Without an init process, agents and servers that have ended would stay as zombies.
      options: --init
    steps:
      # What dotnet itself needs, and who fetches it.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl libicu-dev
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: tests/as-user
