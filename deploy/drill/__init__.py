"""The drills of `./dev drill` (docs/operating/drills.md). The ledger is that of deploy/helm/trial."""
