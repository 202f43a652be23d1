# What a pull request would change in the cloud, as a comment on it. Only for branches of this repository: a fork's pull request
# could print any secret it is given, so it is given none, and the job does not run for it. Skipped until it is set up: docs/aws/ci.md.
name: preview
on:
  pull_request:

permissions: {}

concurrency:
  group: preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  preview:
    # Dependabot's pull requests get no secrets either.
    if: github.event.pull_request.head.repo.full_name == github.repository && vars.PREVIEW_ROLE != ''
      && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      # For a short-lived role on AWS; no key of it is kept here.
      id-token: write
      # For the comment.
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: settings
        env:
          REGION: ${{ vars.AWS_REGION }}
          STACK: ${{ vars.PULUMI_STACK }}
          HAS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN != '' }}
        run: |
          fail() { echo "::error::$*"; exit 1; }
          [ -n "$REGION" ] || fail 'the variable AWS_REGION is not set: add it as docs/aws/ci.md says'
          [ -n "$STACK" ] || fail 'the variable PULUMI_STACK is not set: add it as docs/aws/ci.md says'
          [ "$HAS_TOKEN" = true ] || fail 'the secret PULUMI_ACCESS_TOKEN is not set: add it as docs/aws/ci.md says'
          file=Pulumi.${STACK##*/}.yaml
          [ -f "$file" ] || fail "without $file the preview would compare the stack with the default settings: commit that file"
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ vars.PREVIEW_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          command: preview
          stack-name: ${{ vars.PULUMI_STACK }}
          refresh: true
          # A comment that is too long loses its beginning, not the warnings and the count of changes.
          always-include-summary: true
          comment-on-pr: true
          comment-on-pr-number: ${{ github.event.pull_request.number }}
          github-token: ${{ github.token }}
        env:
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
