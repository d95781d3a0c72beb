"""Lints .github. Any finding fails."""

from .command import ROOT, finish, run


def main() -> None:
    run("actionlint")
    run("zizmor", "--offline", "--quiet", "--strict-collection", "--persona=pedantic", ROOT / ".github")


if __name__ == "__main__":
    finish(main)
