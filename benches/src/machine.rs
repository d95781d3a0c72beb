//! Describes the machine of a benchmark, because figures mean little without it.
//!
//! Reads `/proc` and measures the disk's sync time.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

use crate::report::Latencies;
use crate::stopwatch::timed;

/// Resident bytes of this process.
pub fn resident_bytes() -> usize {
    resident_bytes_of(std::process::id())
}

/// The same of any process.
pub fn resident_bytes_of(process: u32) -> usize {
    // The second field, in pages.
    let text = fs::read_to_string(format!("/proc/{process}/statm")).unwrap_or_default();
    let pages: usize = text.split(' ').nth(1).and_then(|field| field.parse().ok()).unwrap_or(0);
    pages * 4_096
}

/// The memory that programs can still get, in MiB.
pub fn available_mib() -> u64 {
    let text = fs::read_to_string("/proc/meminfo").unwrap_or_default();
    field(&text, "MemAvailable").trim_end_matches(" kB").parse().unwrap_or(0) / 1_024
}

/// A value from a file of `/proc` with lines of `name: value`.
pub fn field<'a>(text: &'a str, name: &str) -> &'a str {
    text.lines()
        .find(|line| line.starts_with(name))
        .and_then(|line| line.split(':').nth(1))
        .map_or("?", str::trim)
}

/// The build unless `./dev release` names its own.
const BUILD: &str = if cfg!(debug_assertions) {
    "without optimisation"
} else {
    "profile `release`, without LTO and PGO"
};

/// Prints processor, memory and the disk's sync latency.
pub fn print(scratch: &Path) -> std::io::Result<()> {
    if !cfg!(target_os = "linux") {
        println!("machine: not Linux, so figures of memory and processor time are zero or fail");
        return Ok(());
    }
    let cpu = fs::read_to_string("/proc/cpuinfo")?;
    let memory = fs::read_to_string("/proc/meminfo")?;
    let kernel = fs::read_to_string("/proc/sys/kernel/osrelease")?;
    let cores = std::thread::available_parallelism()?;
    println!(
        "machine: {}, {cores} cores, {} memory",
        field(&cpu, "model name"),
        field(&memory, "MemTotal")
    );
    println!(
        "         Linux {}, load {}",
        kernel.trim(),
        fs::read_to_string("/proc/loadavg")?.trim()
    );
    println!(
        "         build, unless --binary names another: {}",
        option_env!("HOLDFAST_BUILD").unwrap_or(BUILD)
    );
    let syncs = sync_latency(scratch, 4_096, 500)?;
    println!("         disk of {}: fdatasync of 4 KiB {}", scratch.display(), syncs.summary());
    let load: f64 = fs::read_to_string("/proc/loadavg")?
        .split(' ')
        .next()
        .and_then(|field| field.parse().ok())
        .unwrap_or(0.0);
    if load > 0.5 {
        println!(
            "         NOTE: something else is running; figures are lower than they would be alone"
        );
    }
    Ok(())
}

/// Appends `bytes` and syncs, `count` times, in a preallocated file, like a recycled log file.
pub fn sync_latency(dir: &Path, bytes: usize, count: usize) -> std::io::Result<Latencies> {
    let block = vec![0xA5u8; bytes];
    let mut file = File::create(dir.join("sync-floor"))?;
    for _ in 0..count {
        file.write_all(&block)?;
    }
    file.sync_all()?;
    std::io::Seek::rewind(&mut file)?;
    let mut latencies = Latencies::new();
    for _ in 0..count {
        let (time, outcome) = timed(|| file.write_all(&block).and_then(|()| file.sync_data()));
        outcome?;
        latencies.record(time);
    }
    fs::remove_file(dir.join("sync-floor"))?;
    Ok(latencies)
}
