# Runs ./test --nightly in parts, side by side: each night, and for each release. Started by hand, it can run ./test --soak instead.
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_call:
  workflow_dispatch:
    inputs:
      soak:
        description: Use the long durations. That takes about 15 hours of runners.
        type: boolean

permissions:
  contents: read

jobs:
  part:
    runs-on: ubuntu-24.04
    # GitHub ends a job after six hours.
    timeout-minutes: ${{ inputs.soak && 350 || 180 }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.soak && '[1, 2, 3, 4, 5, 6, 7, 8]' || '[1, 2, 3, 4]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # All of the history: agents of earlier releases are built from it.
          fetch-depth: 0
      - uses: ./.github/actions/test-as-root
        with:
          command: ./test ${{ inputs.soak && '--soak' || '--nightly' }} --part ${{ matrix.part }}/${{ strategy.job-total }}
          artifact: results-nightly-${{ matrix.part }}
      - if: always() && hashFiles('TestResults/nightly/summary.txt') != ''
        run: sed 's/^/    /' TestResults/nightly/summary.txt >>"$GITHUB_STEP_SUMMARY"
