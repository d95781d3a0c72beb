"""The programs behind `./dev publish`, `deploy`, `preview`, `gate` and `workflows`."""
