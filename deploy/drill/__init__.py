"""The drills of `./dev drill` (docs/operating/backup.md#drills). The ledger is that of deploy/helm/trial."""
