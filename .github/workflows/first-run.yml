# Runs tools/first-run, which creates a cluster on AWS, tries it and removes it. The set-up is in docs/aws/ci.md.
name: first-run
on:
  workflow_dispatch:
    inputs:
      agreed:
        description: Create three machines for about half an hour. That costs less than 1 USD.
        type: boolean

permissions: {}

jobs:
  first-run:
    if: inputs.agreed
    runs-on: ubuntu-latest
    timeout-minutes: 180
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ vars.FIRST_RUN_ROLE }}
          role-duration-seconds: 10800
          aws-region: ${{ vars.AWS_REGION }}
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      - run: tools/first-run "$AWS_REGION" --yes
        env:
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
