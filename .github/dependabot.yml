version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      actions: {patterns: ["*"]}
  - package-ecosystem: cargo
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      compatible: {update-types: [minor, patch]}
