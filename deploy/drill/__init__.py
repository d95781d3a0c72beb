"""The drills of `./dev drill` (docs/drills.md). The ledger is that of deploy/helm/trial."""
