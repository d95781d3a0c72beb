name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

concurrency:
  group: release-${{ github.ref }}

jobs:
  checks:
    name: Checks
    uses: ./.github/workflows/checks.yml
    permissions:
      contents: read

  binary:
    name: Build the program
    uses: ./.github/workflows/binary.yml
    permissions:
      contents: read

  # It uses no cache, and has no credentials: crates run code while `./dev` is built.
  build:
    name: Pack and scan
    needs: binary
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: binary
          path: target
      - run: ./dev publish build "$GITHUB_REF_NAME" --binary target/holdfast
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: build
          path: |
            target/image.tar
            target/package
          retention-days: 30
          if-no-files-found: error

  publish:
    name: Push, sign and release
    needs: [checks, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write # for the release
      id-token: write # for the signatures
      packages: write # for the image
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: build
          path: target
      - id: push
        run: ./dev publish push "$GITHUB_REF_NAME" --github
        env:
          GH_TOKEN: ${{ github.token }}
      - run: ./dev publish sign "$IMAGE"
        env:
          IMAGE: ${{ steps.push.outputs.image }}
      - run: ./dev publish release "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}

  # Without AWS, this job and the two that need it are skipped.
  ecr:
    name: Push to ECR and sign
    needs: publish
    if: vars.AWS_REGION != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      id-token: write # for the role in AWS, and for the signatures
    outputs:
      image: ${{ steps.push.outputs.image }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: build
          path: target
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          aws-region: ${{ vars.AWS_REGION }}
          role-to-assume: ${{ vars.AWS_ROLE }}
      - id: push
        run: ./dev publish push "$GITHUB_REF_NAME"
        env:
          HOLDFAST_REPOSITORY: ${{ vars.HOLDFAST_REPOSITORY }}
      - run: ./dev publish sign "$IMAGE"
        env:
          IMAGE: ${{ steps.push.outputs.image }}

  staging:
    name: Staging
    needs: ecr
    uses: ./.github/workflows/deploy.yml
    permissions:
      contents: read
      id-token: write # for the role in AWS
    with:
      environment: staging
      image: ${{ needs.ecr.outputs.image }}

  production:
    name: Production
    needs: [ecr, staging]
    uses: ./.github/workflows/deploy.yml
    permissions:
      contents: read
      id-token: write # for the role in AWS
    with:
      environment: production
      image: ${{ needs.ecr.outputs.image }}
