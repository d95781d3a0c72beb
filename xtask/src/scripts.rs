//! Lints shell, Python and JavaScript, and checks the types of Python that is not a test.
//!
//! The files in `unlinted.txt` predate these checks and are left out. A linter is installed only if
//! there is a file for it.

use std::path::Path;

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::install;
use crate::stages::{independent_stage, skip};

const UNLINTED: &str = include_str!("../unlinted.txt");

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Linter {
    Shellcheck,
    Ruff,
    Mypy,
    Eslint,
}

impl Linter {
    const ALL: [Self; 4] = [Self::Shellcheck, Self::Ruff, Self::Mypy, Self::Eslint];

    fn reads(self, file: &str, first_line: &str) -> bool {
        if UNLINTED.lines().any(|old| old == file) {
            return false;
        }
        let extension = Path::new(file).extension().and_then(|it| it.to_str()).unwrap_or_default();
        let runs_with = |program| first_line.starts_with("#!/") && first_line.ends_with(program);
        let is_python = extension == "py" || runs_with("python3");
        let is_in = |folder| file.split('/').any(|part| part == folder);
        match self {
            Self::Shellcheck => extension == "sh" || runs_with("sh"),
            Self::Ruff => is_python,
            Self::Mypy => is_python && !is_in("tests"),
            Self::Eslint => ["js", "mjs", "cjs"].contains(&extension) && !is_in("vendor"),
        }
    }

    fn run(self, sh: &Shell, files: &[&str]) -> Result<()> {
        let command = match self {
            Self::Shellcheck => {
                install::packages(sh, &[("shellcheck", "command -v shellcheck")])?;
                cmd!(sh, "shellcheck")
            }
            Self::Ruff => {
                install::python_program(sh, "ruff", "ruff==0.17.8")?;
                cmd!(sh, "ruff check --no-cache")
            }
            Self::Mypy => {
                install::python_program(sh, "mypy", "mypy==2.5.0")?;
                cmd!(sh, "mypy --strict --ignore-missing-imports --scripts-are-modules")
                    .arg("--cache-dir=/dev/null")
            }
            Self::Eslint => {
                install::packages(sh, &[install::NODE])?;
                let home = install::cache().join("eslint");
                let packages = ["eslint@9.39.5", "@eslint/js@9.39.5", "globals@17.15.1"];
                cmd!(sh, "npm install --silent --ignore-scripts --prefer-offline --prefix {home}")
                    .args(packages)
                    .run()?;
                let modules = home.join("node_modules");
                cmd!(sh, "{modules}/.bin/eslint --config xtask/eslint.config.cjs")
                    .env("NODE_PATH", &modules)
            }
        };
        Ok(command.args(files).run()?)
    }
}

pub fn lint(sh: &Shell) -> Result<()> {
    if !sh.path_exists(".git") {
        skip("the linters of scripts", "only git knows which files are the project's");
        return Ok(());
    }
    let listed = cmd!(sh, "git ls-files -z --cached --others --exclude-standard").read()?;
    // What cannot be read as text is no script.
    let texts = listed.split('\0').filter_map(|file| Some((file, sh.read_file(file).ok()?)));
    let texts: Vec<_> = texts.collect();
    for linter in Linter::ALL {
        let name = format!("{linter:?}").to_lowercase();
        let own = texts
            .iter()
            .filter(|(file, text)| linter.reads(file, text.lines().next().unwrap_or_default()));
        let files: Vec<&str> = own.map(|(file, _)| *file).collect();
        if files.is_empty() {
            skip(&name, "there is no new file for it");
        } else {
            independent_stage(&name, || linter.run(sh, &files));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::Linter::{self, Eslint, Mypy, Ruff, Shellcheck};

    #[test]
    fn a_new_script_gets_the_linters_of_its_language_and_an_old_one_none() {
        let cases: [(&str, &str, &[Linter]); 8] = [
            ("deploy/new.sh", "", &[Shellcheck]),
            ("dev", "#!/usr/bin/env bash", &[Shellcheck]),
            ("deploy/new.py", "", &[Ruff, Mypy]),
            ("server/tests/new.py", "", &[Ruff]),
            ("server/tests/new.mjs", "", &[Eslint]),
            ("server/web/assets/vendor/new.js", "", &[]),
            ("deploy/load/locustfile.py", "", &[]),
            ("deploy/load/run.sh", "#!/usr/bin/env bash", &[]),
        ];
        for (file, first_line, expected) in cases {
            let linters = Linter::ALL.into_iter().filter(|linter| linter.reads(file, first_line));
            assert_eq!(linters.collect::<Vec<_>>(), expected, "{file}");
        }
    }
}
