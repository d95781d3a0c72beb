//! Proves that a backup can be restored: restores it as `admin restore` does, checks the result,
//! and starts a node on it.
//!
//! **Invariant:** that node has no listeners, and writes nowhere but in the scratch directory.

use std::path::Path;

use anyhow::{Context, bail, ensure};
use holdfast_backup::erasures::Sources;
use holdfast_backup::plan::At;
use holdfast_blobs::Store;
use holdfast_engine::digest::Digest;
use holdfast_replication::verify::{Scope, verify_stopped};
use holdfast_replication::{GroupId, Node, Options};

use super::{NewNode, RestoreRequest, restore, restore_with};
use crate::data_dir::{DataDir, SharedKeys};

#[derive(Debug)]
pub struct Trial<'a> {
    pub from: &'a Store,
    /// The entry to restore and the digest that it must have; `None`: the latest, whatever it has.
    pub expected: Option<(u64, Digest)>,
    /// The saved keys, if they are to be checked too.
    pub keys: Option<&'a Path>,
    /// A directory with space for a node's data.
    pub scratch: &'a Path,
}

/// What the restored node had.
#[derive(Debug, Clone, Copy, serde::Serialize)]
pub struct Proof {
    pub index: u64,
    pub hotels: u32,
    pub keys_checked: bool,
}

impl Trial<'_> {
    /// `tell` receives progress messages.
    pub async fn run(&self, tell: impl Fn(&str)) -> anyhow::Result<Proof> {
        let root = self.scratch.join("node");
        let index = self.restore(&root, &tell).await?;
        let data_dir = DataDir::open_in(&root, None)?;
        data_dir.check_log()?;
        tell("checking the restored state");
        tokio::task::block_in_place(|| self.check(&data_dir.log_dir()))?;
        tell("starting a node on it");
        // The backup may be old, and the scratch disk small.
        let options =
            Options { accept_clock: true, disk_reserve: 0, ..Options::alone(data_dir.log_dir()) };
        let node = Node::open(options).await.context("the restored node does not start")?;
        let applied = node.reader().applied_index();
        let hotels = node.reader().hotels_count();
        node.shutdown().await;
        ensure!(applied >= index, "the restored node starts at entry {applied}, not {index}");
        Ok(Proof { index, hotels, keys_checked: self.keys.is_some() })
    }

    async fn restore(&self, root: &Path, tell: impl Fn(&str)) -> anyhow::Result<u64> {
        let request = |keys| RestoreRequest {
            from: self.from.clone(),
            at: self.expected.as_ref().map_or(At::Latest, |(index, _)| At::Index(*index)),
            nodes: vec![NewNode { data_dir: root.to_owned(), cluster: None }],
            keys,
            erasures: Sources::default(),
        };
        let made = if let Some(keys) = self.keys {
            restore(&request(SharedKeys::read(keys)?), tell).await?
        } else {
            // Nothing is decrypted, so the keys of any new data directory will do.
            let other = self.scratch.join("other");
            DataDir::open_in(&other, None)?;
            restore_with(&request(SharedKeys::read(&other.join("keys"))?), None, tell).await?
        };
        Ok(made.index)
    }

    fn check(&self, log_dir: &Path) -> anyhow::Result<()> {
        let scope = Scope { from: 0, full: false };
        let verified = verify_stopped(log_dir, GroupId(0), scope, &mut |_| true)?;
        if let Some(first) = verified.findings.first() {
            bail!(
                "the restored state is inconsistent at entry {} ({} {}): restore it, and run \
                 `holdfast admin verify`",
                first.index,
                first.part,
                first.id
            );
        }
        let is_equal = self.expected.as_ref().is_none_or(|(_, digest)| *digest == verified.digest);
        ensure!(is_equal, "the restored state differs from that of the replayed backup");
        Ok(())
    }
}
