name: Image and preview

on:
  pull_request:
    types: [opened, reopened, synchronize, closed]

permissions: {}

# Never cancelled: Terraform must finish, and a removal must come after the last update.
concurrency:
  group: preview-${{ github.event.number }}

env:
  NAME: pr-${{ github.event.number }}

jobs:
  image:
    name: Build and scan the image
    if: github.event.action != 'closed'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: ./dev publish build --preview
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: build
          path: |
            target/image.tar
            target/package
          retention-days: 3
          if-no-files-found: error

  up:
    name: Create the preview
    needs: image
    # Code of a fork or of Dependabot never gets the role.
    if: >-
      vars.AWS_REGION != '' && github.event.pull_request.head.repo.full_name == github.repository
      && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    environment:
      name: preview
      url: ${{ steps.preview.outputs.url }}
    permissions:
      contents: read
      id-token: write # for the role in AWS
    env:
      HOLDFAST_DOMAIN: ${{ vars.HOLDFAST_DOMAIN }}
      HOLDFAST_STATE_BUCKET: ${{ vars.HOLDFAST_STATE_BUCKET }}
      HOLDFAST_REPOSITORY: ${{ vars.HOLDFAST_REPOSITORY }}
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
        run: ./dev publish push "$NAME-$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT"
      - id: preview
        run: ./dev preview up "$NAME" "$IMAGE"
        env:
          IMAGE: ${{ steps.push.outputs.image }}

  down:
    name: Remove the preview
    if: >-
      github.event.action == 'closed'
      && vars.AWS_REGION != '' && github.event.pull_request.head.repo.full_name == github.repository
      && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    environment: preview
    permissions:
      contents: read
      id-token: write # for the role in AWS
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
      - run: ./dev preview down "$NAME"
