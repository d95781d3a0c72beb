//! The audit trail in a backup: its segments up to the newest snapshot. The log gives the rest.
//!
//! **Invariant**: they are written before the snapshot's manifest, and expire by their own age, not
//! with snapshots.

use std::path::PathBuf;

use anyhow::ensure;
use holdfast_audit::limits::AUDIT_KEPT_MS;
use holdfast_audit::{Audit, Segment, Span};
use holdfast_objects::{Place, StoreError};
use tokio::task::block_in_place;

const FOLDER: &str = "audit";

/// Uploads what the place lacks, up to and including entry `through`.
pub(crate) async fn write(audit: &Audit, place: &Place, through: u64) -> Result<(), StoreError> {
    let present = segments(place).await?.into_iter().map(|(span, _)| span);
    for mut lacking in Span::through(through).without(present) {
        loop {
            let (span, bytes) = match audit.first_in(lacking).await {
                Ok(Some(segment)) => segment,
                Ok(None) => break,
                Err(error) => {
                    // Bookings must be backed up even then.
                    tracing::error!(
                        %error,
                        "the audit trail cannot be read: the backup lacks a part of it until the \
                         next snapshot. Guests are not affected. Check the disk, then run \
                         `holdfast admin backup`"
                    );
                    break;
                }
            };
            place.put_once(&format!("{FOLDER}/{span}.{}", Segment::EXTENSION), bytes).await?;
            lacking.after = span.last;
        }
    }
    Ok(())
}

/// Copies the audit trail up to and including entry `through` to the log directories of new nodes.
/// A damaged segment is reported to `tell` and left out.
pub async fn restore(
    place: &Place,
    through: u64,
    log_dirs: &[PathBuf],
    tell: impl Fn(&str),
) -> anyhow::Result<()> {
    let mut wanted = Span::through(through);
    for (span, name) in segments(place).await? {
        let part = span.within(wanted);
        if part.is_empty() {
            continue;
        }
        let mut bytes = match place.get(&name).await {
            Ok(bytes) => bytes,
            Err(error) => {
                tell(&format!("{name} cannot be read and is left out of the audit trail: {error}"));
                continue;
            }
        };
        block_in_place(|| {
            match check(span, &bytes) {
                Ok(_) if part == span => {}
                Ok(segment) => bytes = segment.within(part)?.to_bytes().into(),
                Err(error) => {
                    tell(&format!("{name} is left out of the audit trail: {error}"));
                    return Ok(());
                }
            }
            log_dirs.iter().try_for_each(|dir| holdfast_audit::restore(dir, part, &bytes))?;
            wanted.after = part.last;
            anyhow::Ok(())
        })?;
    }
    Ok(())
}

/// Reads every segment; returns the problems as text.
pub(crate) async fn verify(place: &Place) -> Result<Vec<String>, StoreError> {
    let segments = segments(place).await?;
    let spans = segments.iter().map(|(span, _)| *span);
    let whole = spans.clone().reduce(|all, next| Span { last: all.last.max(next.last), ..all });
    let gaps = whole.map(|whole| whole.without(spans)).unwrap_or_default();
    let mut wrong: Vec<_> = gaps.iter().map(|gap| format!("the audit trail lacks {gap}")).collect();
    for (span, name) in segments {
        let bytes = place.get(&name).await?;
        if let Err(error) = block_in_place(|| check(span, &bytes)) {
            wrong.push(format!("{name} cannot be used: {error}"));
        }
    }
    Ok(wrong)
}

/// Removes expired segments; returns how many.
pub(crate) async fn sweep(place: &Place, now_ms: u64) -> Result<u64, StoreError> {
    let listed = place.list(FOLDER, None).await?;
    // Those before an expired one have older changes, whenever they were written.
    let last = listed.iter().rposition(|it| now_ms.saturating_sub(it.written_ms) > AUDIT_KEPT_MS);
    let expired = last.map_or(0, |last| last + 1);
    for listed in listed.iter().take(expired) {
        place.remove(&listed.name).await?;
    }
    Ok(expired as u64)
}

/// Sorted by their beginning. Those of two nodes that wrote at the same time may overlap.
async fn segments(place: &Place) -> Result<Vec<(Span, String)>, StoreError> {
    let listed = place.list(FOLDER, None).await?.into_iter();
    Ok(listed.filter_map(|it| Some((Span::of_name(&it.name)?, it.name))).collect())
}

fn check(span: Span, bytes: &[u8]) -> anyhow::Result<Segment> {
    let segment = Segment::of_bytes(bytes)?;
    ensure!(segment.span() == span, "it contains another segment");
    Ok(segment)
}
