# Runs .ci/run for every change and all tests every night, and builds the Debian package, the tar file and the image for a tag.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 180 || 45 }}
    container:
      image: swift:6.3-bookworm
      # The tests make network namespaces, loop devices and containers. Podman's storage cannot lie on the job's own overlay.
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v4
        with:
          # The lint compares with earlier commits.
          fetch-depth: 0
      - name: Install micromamba
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates curl python3
          curl --fail --silent --show-error --location https://micro.mamba.pm/api/micromamba/linux-64/latest |
            tar --extract --bzip2 --directory /usr/local bin/micromamba
      - name: Run the checks
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          ${{ github.event_name == 'schedule' && 'scripts/test -all' || '.ci/run' }}

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v4
      - name: Build the package and the tar file
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends python3
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          scripts/package
          mkdir out
          cp .build/package/*.deb .build/package/*.tar.gz out
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: out
          if-no-files-found: error

  image:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - name: Build the image
        run: |
          docker build --tag "torc:${GITHUB_REF_NAME#v}" .
          docker save "torc:${GITHUB_REF_NAME#v}" | gzip >torc-image.tar.gz
      - uses: actions/upload-artifact@v4
        with:
          name: image
          path: torc-image.tar.gz
          if-no-files-found: error
