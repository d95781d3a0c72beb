//! Finds the commit and the profile that `holdfast --version` names.
//!
//! Where the sources come without their history, `HOLDFAST_COMMIT` can name the commit.

use std::env;
use std::path::Path;
use std::process::Command;

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// The profile's name, for a build without debug assertions.
fn profile() -> String {
    // Cargo's `PROFILE` is only `debug` or `release`, but `OUT_DIR` is below `PROFILE/build`.
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    let folder = Path::new(&out).iter().rev().skip_while(|part| *part != "build").nth(1);
    let flags = env::var("CARGO_ENCODED_RUSTFLAGS").unwrap_or_default();
    let name = match folder.and_then(|name| name.to_str()) {
        // `.cargo/demo.toml` takes the debug assertions out of the profile `dev`.
        Some("debug") => "demo",
        // Only `./dev release` has the counts for PGO.
        Some("dist") if !flags.contains("-Cprofile-use=") => "release-lto",
        Some(name) => name,
        None => "unknown",
    };
    name.to_owned()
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
    println!("cargo::rustc-env=PROFILE_NAME={}", profile());
}
