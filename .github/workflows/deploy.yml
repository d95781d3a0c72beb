name: Deploy

on:
  workflow_call:
    inputs:
      environment:
        type: string
        required: true
      image:
        type: string
        required: true
  workflow_dispatch:
    inputs:
      environment:
        description: Where to deploy
        type: choice
        options: [staging, production]
      image:
        description: REPOSITORY@sha256:DIGEST
        type: string
        required: true

permissions: {}

# One rollout at a time, and never cancelled: `safe-to-stop` reserves nothing.
concurrency:
  group: deploy-${{ inputs.environment }}

jobs:
  deploy:
    name: Deploy to ${{ inputs.environment }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    environment:
      name: ${{ inputs.environment }}
      url: https://${{ vars.HOLDFAST_DOMAIN }}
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
          role-duration-seconds: 10800
      - run: ./dev deploy "$ENVIRONMENT" "$IMAGE"
        env:
          ENVIRONMENT: ${{ inputs.environment }}
          IMAGE: ${{ inputs.image }}
          RUN_URL: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
