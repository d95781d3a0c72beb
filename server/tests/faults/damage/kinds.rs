//! Every kind of file that a data directory has, and what can be done to one.

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use rand::Rng;
use rand::rngs::StdRng;

/// Other nodes have these too, or nothing depends on them.
pub const COPIED: [&str; 8] =
    ["hfsnap", "hfseg", "hfcold", "hffeed", "hfaudit", "photo", "import", "diagnostics"];
/// Only a running node can write these again.
pub const OWN: [&str; 2] = ["key", "identity"];
pub const OF_DATABASES: [&str; 9] = [
    "archive/sst",
    "archive/log",
    "archive/MANIFEST",
    "archive/CURRENT",
    "raft-log/sst",
    "raft-log/log",
    "raft-log/MANIFEST",
    "raft-log/CURRENT",
    "raft-log.guard",
];

/// Fails for a file of an unknown kind, which must then join the scrub, the backup and this test.
fn kind_of(path: &str) -> String {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let ending = name.rsplit('.').next().unwrap().split('-').next().unwrap();
    match (folder, ending) {
        (_, "tmp" | "dbtmp" | "part" | "staged" | "damaged" | "suspect" | "gone")
        | ("log", "new" | "old") => "passing",
        // The command line finds the node by these.
        _ if ["lock", "addresses.json", "keys/operator.token"].contains(&path) => "passing",
        ("log/raft-log" | "log/archive", "sst" | "log" | "MANIFEST" | "CURRENT") => {
            return format!("{}/{ending}", &folder[4..]);
        }
        ("log/raft-log", "blob") => "raft-log/sst",
        ("log/raft-log" | "log/archive", _)
            if ["LOG", "LOCK", "IDENTITY", "OPTIONS"].iter().any(|it| name.starts_with(it)) =>
        {
            "diagnostics"
        }
        ("refusals", _) => "diagnostics",
        // It is derived from the audit trail, and is harmed together with it.
        ("log/audit-index", _) => "hfaudit",
        ("log", "guard") => name,
        ("log/snapshots/0", "hfsnap" | "hfseg" | "hfcold")
        | ("log/feed/0", "hffeed")
        | ("log/audit", "hfaudit") => ending,
        ("", "current") => "key",
        ("keys", _) if ["signing.key", "deployment.key"].contains(&name) => "key",
        ("", _) if name == "identity.json" => "identity",
        ("photos/files", _) => "photo",
        ("imports", _) => "import",
        ("outbox", _) => "diagnostics",
        _ => panic!("{path} is of no known kind"),
    }
    .to_owned()
}

pub fn files_of(data_dir: &Path, kind: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![data_dir.to_owned()];
    while let Some(folder) = folders.pop() {
        for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                folders.push(path);
            } else if kind_of(path.strip_prefix(data_dir).unwrap().to_str().unwrap()) == kind {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

#[derive(Debug, Clone, Copy)]
pub enum Harm {
    Flip,
    Cut,
    Delete,
}

impl Harm {
    /// Returns what the file had; `None` if the node has just removed it.
    pub fn strike(self, path: &Path, rng: &mut StdRng) -> Option<Vec<u8>> {
        let file = File::options().write(true).open(path).ok()?;
        let before = fs::read(path).ok()?;
        let at = rng.random_range(0..before.len().max(1));
        match self {
            Self::Flip => file.write_all_at(&[before.get(at)? ^ 1], at as u64).unwrap(),
            Self::Cut => file.set_len(at as u64).unwrap(),
            Self::Delete => fs::remove_file(path).ok()?,
        }
        Some(before)
    }
}
