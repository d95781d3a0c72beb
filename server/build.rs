//! Finds the commit that `holdfast --version` names.
//!
//! Where the sources come without their history, `HOLDFAST_COMMIT` can name it.

use std::env;
use std::path::Path;
use std::process::Command;

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn main() {
    println!("cargo::rerun-if-env-changed=HOLDFAST_COMMIT");
    // Git appends to this file whenever HEAD moves.
    let moves = git(&["rev-parse", "--path-format=absolute", "--git-path", "logs/HEAD"]);
    if let Some(moves) = moves.filter(|file| Path::new(file).exists()) {
        println!("cargo::rerun-if-changed={moves}");
    }
    let named = env::var("HOLDFAST_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = named.or_else(|| git(&["rev-parse", "--short=8", "HEAD"]));
    println!("cargo::rustc-env=COMMIT={}", commit.as_deref().unwrap_or("unknown commit"));
}
