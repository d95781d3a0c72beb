//! Limits a process to a share of a processor, with the kernel's control groups.
//!
//! Owns one group below the root. The group is removed when its value is dropped, after its
//! processes have ended.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};

/// The period of the limit; short, so that it does not delay heartbeats.
const PERIOD_US: u64 = 20_000;

pub struct CpuShare {
    dir: PathBuf,
}

impl CpuShare {
    /// Creates a group that may use this percentage of one processor; fails with the reason.
    pub fn make(name: &str, percent: u64) -> Result<Self, String> {
        let quota = PERIOD_US * percent / 100;
        let name = format!("holdfast-bench-{}-{name}", std::process::id());
        let (second, first) = (Path::new("/sys/fs/cgroup"), Path::new("/sys/fs/cgroup/cpu"));
        let (root, orders) = if second.join("cgroup.controllers").exists() {
            (second, vec![("cpu.max", format!("{quota} {PERIOD_US}"))])
        } else if first.join("cpu.cfs_quota_us").exists() {
            let period = ("cpu.cfs_period_us", PERIOD_US.to_string());
            (first, vec![period, ("cpu.cfs_quota_us", quota.to_string())])
        } else {
            return Err("there are no control groups for processors".to_owned());
        };
        let share = Self { dir: root.join(name) };
        let why = |error| format!("{}: {error}", share.dir.display());
        fs::create_dir(&share.dir).map_err(why)?;
        for (file, text) in orders {
            fs::write(share.dir.join(file), text).map_err(why)?;
        }
        Ok(share)
    }

    /// Adds a process to the group.
    pub fn take(&self, process: u32) -> anyhow::Result<()> {
        Ok(fs::write(self.dir.join("cgroup.procs"), process.to_string())?)
    }
}

impl Drop for CpuShare {
    fn drop(&mut self) {
        // Fails while the group has a process; then it remains, empty and harmless.
        let _ = fs::remove_dir(&self.dir);
    }
}

/// Binds a process with all its threads to a list of cores.
pub fn pin(process: u32, cores: &str) -> anyhow::Result<()> {
    let said = Command::new("taskset")
        .args(["-a", "-c", "-p", cores, &process.to_string()])
        .output()
        .context("taskset")?;
    ensure!(said.status.success(), "{}", String::from_utf8_lossy(&said.stderr).trim());
    Ok(())
}
