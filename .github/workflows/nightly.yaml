# What takes too long for each push: tests/README.md has the commands. As root: partitions, machines and lost packets need it.
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        command:
          - ./test Acceptance
          - ./test OnMachines
          - ./test BucketTroubleTests.Each_fault
          - MYSQLHA_BUCKET_GONE_MINUTES=60 ./test BucketTroubleTests.A_bucket_that_is_gone
          - ./test Containers
          - ./test Arm64Tests
          - ./test Rolling OldReaderTests
          - ./test SeedCourseTests PacketLossTests GossipScaleTests ChangedKeyTests ProvisioningPackageTests GitAddressTests
          - BELIEF_SECONDS=1800 ./test A_random_course
          - tests/applications
          - tools/package --check --lint
          - tests/simulate 20000 $GITHUB_RUN_NUMBER
          - tests/storm 60 $GITHUB_RUN_NUMBER
          - tests/soak 60 $GITHUB_RUN_NUMBER
          - tests/overload
          - tests/histories 20 $GITHUB_RUN_NUMBER
          - tests/histories --busy 20 $GITHUB_RUN_NUMBER
          - tests/histories --planted 20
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
      - run: sudo --preserve-env=PATH,DOTNET_ROOT,GITHUB_RUN_NUMBER sh -c '${{ matrix.command }}'
