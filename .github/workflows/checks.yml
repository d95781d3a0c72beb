name: Checks

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: checks-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Tests, lints, advisories and rollouts
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # `./dev ci` needs Debian's packages, and root for its network namespaces. The image is named by
    # its tag, as in the Dockerfile.
    container:
      image: rust:1.95.0-bookworm # zizmor: ignore[unpinned-images]
      options: --init --privileged
    env:
      # The checkout belongs to another user than the container's.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/holdfast-dev
            /usr/local/cargo/registry
          key: tools-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml', 'xtask/src/*.rs') }}
          restore-keys: tools-
      - uses: ./.github/actions/prepare
      - run: ./dev test
      # In the same job, because it reuses that build.
      - run: ./dev ci
      - run: ./dev workflows target/debug/holdfast

  terraform:
    name: Terraform
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: ./dev cloud --static
