//! Backup and restore: a cluster's log, snapshots and files, in an object store or a directory.
//!
//! It owns when and where objects are written, read and removed (docs/internals/backup-format.md defines
//! their bytes), and the planning of restores. A backup never contains keys, so guests' data stays
//! encrypted.
//!
//! **Invariant**: an object is written once and never changed; a snapshot counts only once a
//! manifest names it.

pub mod archiver;
pub mod audit;
pub mod erasures;
pub mod files;
pub mod keeper;
pub mod limits;
pub mod plan;
pub mod retention;
pub mod scrub;
mod sealed;
pub mod settings;
pub mod snapshot;
pub mod survey;
pub mod verify;
