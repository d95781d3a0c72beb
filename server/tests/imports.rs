//! Imports of files through the real binary: formats, dry runs, uploads, and failures mid-job.

mod all_or_none;
mod failures;
mod files;
mod misreading;
mod ordinary;
mod partner;
mod uploads;
