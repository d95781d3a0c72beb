name: Binary

on:
  workflow_call:

permissions:
  contents: read

jobs:
  # It uses no cache, and has no credentials: crates run code while they are built.
  dist:
    name: Build with LTO and PGO
    runs-on: ubuntu-24.04
    # Two compilations and a load take up to about 100 minutes on two slow cores.
    timeout-minutes: 180
    # The program must run on Debian 12, whose glibc is older than the runner's.
    container:
      image: rust:1.95.0-bookworm # zizmor: ignore[unpinned-images]
    env:
      # The checkout belongs to another user than the container's.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: ./dev package
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: binary
          path: target/dist/x86_64-unknown-linux-gnu/dist/holdfast
          retention-days: 7
          if-no-files-found: error
