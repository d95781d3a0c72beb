//! `./dev fuzz`: libFuzzer on the targets of `docs/internals/testing.md`.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::install;
use crate::stages::{independent_stage, say, stage};

pub fn run(sh: &Shell, arguments: &[String]) -> Result<()> {
    let (seconds, named) = crate::leading_number(arguments, 60);
    // To libFuzzer, no seconds mean no end.
    ensure!(seconds > 0, "fuzz takes at least one second");
    let files = sh.read_dir("fuzz/fuzz_targets")?;
    let all = files.iter().filter_map(|file| Some(file.file_stem()?.to_str()?.to_owned()));
    let all: Vec<String> = all.collect();
    for name in named {
        ensure!(all.contains(name), "there is no fuzz target {name}, only {}", all.join(", "));
    }
    install::cargo_tool(sh, &install::FUZZ)?;
    let sanitizer = &sanitizer(sh);
    // The versions that are shipped are the ones that are fuzzed.
    sh.copy_file("Cargo.lock", "fuzz/Cargo.lock")?;
    stage("fuzz: building", || Ok(cmd!(sh, "cargo fuzz build --dev -s {sanitizer}").run()?))?;
    for target in if named.is_empty() { &all } else { named } {
        let command = cmd!(sh, "cargo fuzz run --dev -s {sanitizer} {target} --")
            .args([
                format!("-max_total_time={seconds}"),
                format!("-dict=fuzz/corpus/{target}.dict"),
            ])
            .args(["-timeout=60", "-verbosity=0", "-print_funcs=0", "-print_final_stats=1"]);
        independent_stage(&format!("fuzz: {target}"), || Ok(command.run()?));
    }
    Ok(())
}

/// Chooses the sanitizer, and the nightly toolchain that it needs.
fn sanitizer(sh: &Shell) -> String {
    let wanted = sh.var("HOLDFAST_FUZZ_SANITIZER").unwrap_or_else(|_| "address".to_owned());
    let nightly = "rustup run nightly rustc --version || \
                   timeout 300 rustup toolchain install nightly --profile minimal --no-self-update";
    if wanted != "none" && install::succeeds(sh, nightly) {
        sh.set_var("RUSTUP_TOOLCHAIN", "nightly");
        return wanted;
    }
    say("fuzzing with coverage, but WITHOUT a sanitizer, which needs a nightly toolchain");
    "none".to_owned()
}
