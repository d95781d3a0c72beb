//! Files in a directory, on a quorum's disks or in S3.
//!
//! [`Store`] is an object store or a directory. [`files::Files`] keeps the files of a feature in
//! one, or else on the nodes' disks. Credentials come only from the environment
//! (`AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY`, `AWS_REGION`, `AWS_ENDPOINT`, …) and are never
//! printed.

pub mod aws;
mod download;
pub mod files;
pub mod limits;
pub mod on_disks;
pub mod presign;
pub mod private;
mod requests;
mod signature;
mod store;
#[cfg(test)]
mod tests;
mod upload;

pub use object_store::Error as StoreError;

pub use self::store::{Listed, Store};
pub use self::upload::{Headers, Written};
