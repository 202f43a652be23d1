# What users install, for a tag like v0.2.0: tested, built, listed in SHA256SUMS, signed, and attached to the release.
# tests/README.md has the steps before the tag. Tried by tests/Contracts/Conventions/ReleaseWorkflowTests.cs.
name: release
on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  tests:
    uses: ./.github/workflows/tests.yaml
    permissions:
      contents: read

  nightly:
    uses: ./.github/workflows/nightly.yaml
    permissions:
      contents: read

  build:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    permissions:
      contents: read
    # The oldest system that the packages are for: what is linked there runs on newer ones too.
    container: debian:12
    steps:
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends
          ca-certificates clang curl git libc6-dev libicu-dev
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: tools/package --release "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: artifacts/*.*
          if-no-files-found: error

  publish:
    needs: [tests, nightly, build]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
      # For a second signature, which says by which workflow and commit the files were made.
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - name: sums
        run: |
          mv release/notes.md .
          cd release
          sha256sum -- * >../SHA256SUMS
          mv ../SHA256SUMS .
      - name: sign
        env:
          KEY: ${{ secrets.RELEASE_KEY }}
        run: |
          [ -n "$KEY" ] || { echo 'the secret RELEASE_KEY is not set: tests/README.md says how to make it' >&2; exit 1; }
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          gpg --batch --quiet --import <<<"$KEY"
          gpg --batch --armor --detach-sign --output release/SHA256SUMS.asc release/SHA256SUMS
          gpg --batch --armor --export --output release/release-key.asc
          gpgconf --kill all
          rm -rf "$GNUPGHOME"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: release/*
      - name: release
        env:
          GH_TOKEN: ${{ github.token }}
        run: >-
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --title "${GITHUB_REF_NAME#v}"
          --notes-file notes.md release/*
