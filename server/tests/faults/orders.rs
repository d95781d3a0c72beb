//! Controls the library that replaces some functions of libc: compiles it, loads it into nodes, and
//! changes what it does while they run.
//!
//! Owns one file of orders per node. It needs rustc, and Linux on x86_64 with glibc.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::process::Command;

use tempfile::TempDir;

use crate::faults::nodes::Nodes;

pub struct Orders {
    dir: TempDir,
}

impl Orders {
    /// Loads the library into the first `voters` nodes at their next start.
    pub fn load(nodes: &mut Nodes, voters: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let library = dir.path().join("shim.so");
        let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/faults/shim.rs");
        let compiled = Command::new(std::env::var_os("RUSTC").unwrap_or("rustc".into()))
            .args(["--edition", "2024", "--crate-type", "cdylib", "-O", source, "-o"])
            .arg(&library)
            .output()
            .expect("rustc runs");
        assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
        let orders = Self { dir };
        for node in 1..=voters {
            orders.write(node, [0; 3]);
            let path = |path: PathBuf| path.to_str().unwrap().to_owned();
            nodes.environment.insert(
                node,
                vec![
                    ("LD_PRELOAD".to_owned(), path(library.clone())),
                    ("HOLDFAST_FAULT_ORDERS".to_owned(), path(orders.file(node))),
                ],
            );
        }
        orders
    }

    /// Shifts the node's wall clock from now on.
    pub fn wall_clock_ms(&self, node: u64, ms: i64) {
        self.write(node, [ms, 0, 0]);
    }

    /// Delays each sync of the node from now on.
    pub fn sync_us(&self, node: u64, us: i64) {
        self.write(node, [0, us, 0]);
    }

    /// Makes each sync of the node fail from now on.
    pub fn syncs_fail(&self, node: u64) {
        self.write(node, [0, -1, 0]);
    }

    /// Makes the node kill itself instead of its `nth` sync from now on; 1 is the next one.
    pub fn dies_at_sync(&self, node: u64, nth: i64) {
        self.write(node, [0, 0, nth]);
    }

    pub fn mend(&self, node: u64) {
        self.write(node, [0; 3]);
    }

    fn write(&self, node: u64, numbers: [i64; 3]) {
        let file = File::options().create(true).truncate(false).write(true).open(self.file(node));
        let bytes = numbers.map(i64::to_ne_bytes).concat();
        file.unwrap().write_all_at(&bytes, 0).unwrap();
    }

    fn file(&self, node: u64) -> PathBuf {
        self.dir.path().join(format!("orders-{node}"))
    }
}
