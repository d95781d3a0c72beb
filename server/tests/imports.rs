//! Imports of files through the real binary: formats, dry runs, uploads, and failures mid-job.

#[path = "imports/failures.rs"]
mod failures;
#[path = "imports/files.rs"]
mod files;
#[path = "imports/partner.rs"]
mod partner;
#[path = "imports/uploads.rs"]
mod uploads;
