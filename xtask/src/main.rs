//! The program behind `./dev`: it runs one command, and prints the table of its stages.

use std::process::ExitCode;

use xtask::stages;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let outcome = xtask::run(&arguments);
    let all_passed = stages::print_table();
    if let Err(error) = &outcome {
        eprintln!("dev: {error:#}");
    }
    if outcome.is_ok() && all_passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
