name: Nightly

on:
  schedule:
    # 02:20 in Bangkok.
    - cron: "20 19 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly

jobs:
  # A job of its own, so that no crate is built beside staging's credentials.
  binary:
    name: Build the program for the load and the trials
    uses: ./.github/workflows/binary.yml
    permissions:
      contents: read

  load:
    name: Load on staging
    if: vars.AWS_REGION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    needs: binary
    environment: staging
    permissions:
      contents: read
      id-token: write # for the role in AWS
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: binary
          path: target
      - run: chmod +x target/holdfast
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          aws-region: ${{ vars.AWS_REGION }}
          role-to-assume: ${{ vars.AWS_ROLE }}
      - run: ./dev gate target/holdfast

  trial:
    name: Trial (${{ matrix.command }})
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    needs: binary
    strategy:
      fail-fast: false
      matrix:
        command: [drill, kube, image, browser]
    # All need Debian's packages. `kube` and `image` start containers of their own, which takes root,
    # the host's cgroups, and folders that are not on an overlay file system already.
    container:
      image: rust:1.95.0-bookworm # zizmor: ignore[unpinned-images]
      options: --init --privileged --cgroupns=host
      volumes: [/tmp, /var/tmp, /var/cache/holdfast-image]
    env:
      # The checkout belongs to another user than the container's.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # `kube` builds the last release, to upgrade from it.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: binary
          path: target
      - run: chmod +x target/holdfast
      - run: ./dev "$COMMAND" target/holdfast
        env:
          COMMAND: ${{ matrix.command }}

  soak:
    name: Soak (${{ matrix.parts }})
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # The other parts need an idle machine, or data that is not in the repository.
        parts: [full, seeds properties schedules, money faults, upgrade doors]
    # The tests need Debian's packages, and root for their network namespaces. The image is named by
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
          # The part `upgrade` builds the last release.
          fetch-depth: 0
      - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/holdfast-dev
            /usr/local/cargo/registry
          key: tools-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml', 'xtask/src/*.rs') }}
          restore-keys: tools-
      - uses: ./.github/actions/prepare
      - run: xargs ./dev soak 10 <<<"$PARTS"
        shell: bash
        env:
          PARTS: ${{ matrix.parts }}

  fuzz:
    name: Fuzzing
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # A new key each night, so that the corpus grows.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: fuzz/corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - run: ./dev fuzz 180
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: failing-inputs
          path: fuzz/artifacts

  sweep:
    name: Remove the previews of closed pull requests
    if: vars.AWS_REGION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    environment: preview
    permissions:
      contents: read
      id-token: write # for the role in AWS
      pull-requests: read # to see which are closed
    env:
      HOLDFAST_DOMAIN: ${{ vars.HOLDFAST_DOMAIN }}
      HOLDFAST_STATE_BUCKET: ${{ vars.HOLDFAST_STATE_BUCKET }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          aws-region: ${{ vars.AWS_REGION }}
          role-to-assume: ${{ vars.AWS_ROLE }}
      - run: ./dev preview sweep
        env:
          GH_TOKEN: ${{ github.token }}
