//! Lists what a backup contains and what can be restored from it.
//!
//! It reads only manifests and the headers of log segments; entries and snapshots are checked when
//! they are read. **Invariant**: a span is reported as restorable only if, according to the
//! headers, it follows a snapshot without a gap.

use std::fmt;

use anyhow::bail;
use futures_util::{StreamExt, stream};
use holdfast_api_types::instant;
use holdfast_blobs::Store;
use holdfast_engine::civil::LogTimeMs;
use holdfast_snapshot::backup::{
    ARCHIVE, Broken, Chains, Hash, LOG, MANIFESTS, Manifest, SegmentHead, index_of,
};

use crate::limits::BACKUP_READS_TOGETHER;

/// A backup, according to its manifests and headers.
#[derive(Debug)]
pub struct Survey {
    pub cluster: u128,
    pub group: u16,
    /// Oldest first.
    pub snapshots: Vec<Manifest>,
    /// First entry and name of each segment, in order.
    pub segments: Vec<(u64, String)>,
    pub chains: Chains,
    pub bytes: u64,
    /// Problems, as text: unreadable objects and gaps.
    pub wrong: Vec<String>,
}

/// A range of entries; each of them can be restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub from: u64,
    pub to: u64,
    /// Log times of the first and last entry, in milliseconds.
    pub from_ms: u64,
    pub to_ms: u64,
}

impl fmt::Display for Span {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, from_ms, to_ms } = *self;
        let from_ms = instant::utc(LogTimeMs(from_ms));
        let to_ms = instant::utc(LogTimeMs(to_ms));
        write!(out, "entries {from} ({from_ms}) to {to} ({to_ms})")
    }
}

impl Survey {
    pub async fn read(place: &Store) -> anyhow::Result<Self> {
        let mut wrong = Vec::new();
        let mut snapshots = Vec::new();
        let mut bytes = 0;
        for listed in place.list(MANIFESTS, None).await? {
            match Manifest::read(&place.get(&listed.name).await?) {
                Ok(manifest) => {
                    bytes += manifest.bytes;
                    snapshots.push(manifest);
                }
                Err(damage) => wrong.push(format!("{} cannot be used: {damage}", listed.name)),
            }
        }
        let listed = place.list(LOG, None).await?;
        let archive = place.list(ARCHIVE, None).await?;
        bytes += listed.iter().chain(&archive).map(|listed| listed.bytes).sum::<u64>();
        let named = |name: String| index_of(&name).map(|first| (first, name));
        let segments: Vec<_> = listed.into_iter().filter_map(|listed| named(listed.name)).collect();
        let heads: Vec<_> = stream::iter(segments.clone())
            .map(async |(_, name)| (place.head_of(&name).await, name))
            .buffered(BACKUP_READS_TOGETHER)
            .collect()
            .await;
        let mut heads = heads.into_iter().peekable();
        let named = snapshots.first().map(|manifest| (manifest.cluster, manifest.group));
        let (cluster, group) = match (named, heads.peek()) {
            (Some(of), _) => of,
            (None, Some((Ok((head, _)), _))) => (head.cluster, head.group),
            _ if wrong.is_empty() => bail!("there is no backup at {place}"),
            _ => bail!("nothing at {place} can be used: {}", wrong.join("; ")),
        };
        let mut chains = Chains::of(cluster, group);
        for (head, name) in heads {
            match head {
                Ok((head, link)) => wrong.extend(follow(&mut chains, &head, link, &name)),
                Err(error) => wrong.push(format!("{name} cannot be used: {error:#}")),
            }
        }
        for other in snapshots.iter().filter(|manifest| manifest.cluster != cluster) {
            let index = other.index;
            let other = other.cluster;
            wrong.push(format!("the snapshot at {index} belongs to another cluster, {other:032x}"));
        }
        snapshots.retain(|manifest| (manifest.cluster, manifest.group) == (cluster, group));
        Ok(Self { cluster, group, snapshots, segments, chains, bytes, wrong })
    }

    /// The ranges that can be restored, oldest first.
    pub fn spans(&self) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for span in self.snapshots.iter().map(|snapshot| self.span_from(snapshot)) {
            match spans.last_mut() {
                Some(before) if before.to >= span.to => {}
                Some(before) if before.to >= span.from => {
                    before.to = span.to;
                    before.to_ms = span.to_ms;
                }
                _ => spans.push(span),
            }
        }
        spans
    }

    /// What a snapshot and the log after it can restore.
    pub(crate) fn span_from(&self, snapshot: &Manifest) -> Span {
        let Manifest { index, log_time_ms, .. } = *snapshot;
        let chain = self.chains.with(index.saturating_add(1));
        let (to, to_ms) = chain.map_or((index, log_time_ms), |chain| (chain.last, chain.to_ms));
        Span { from: index, to, from_ms: log_time_ms, to_ms }
    }

    /// The same as text.
    pub fn can_be_restored(&self) -> String {
        let spans: Vec<String> = self.spans().iter().map(ToString::to_string).collect();
        match spans.as_slice() {
            [] => "nothing can be restored: the backup has no snapshot".to_owned(),
            spans => format!("what can be restored: {}", spans.join(", ")),
        }
    }
}

fn follow(chains: &mut Chains, head: &SegmentHead, link: Hash, name: &str) -> Option<String> {
    if index_of(name) != Some(head.first) {
        return Some(format!(
            "{name} contains a different segment, which starts at entry {}",
            head.first
        ));
    }
    let broken = chains.follow(head, link).err()?;
    Some(match broken {
        Broken::Hole { .. } => format!("{broken}: no segment before {name} contains them"),
        Broken::Swapped { .. } | Broken::Foreign { .. } => format!("{name}: {broken}"),
    })
}
