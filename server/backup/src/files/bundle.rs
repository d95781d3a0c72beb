//! The object of a bundle: its name and its bytes.
//!
//! **Invariant**: a path that is read from a bundle names a file in the folder of photos or imports.

use std::collections::BTreeSet;

use holdfast_blobs::on_disks::{Bundle, BundleId, IMPORTS, PHOTOS};
use holdfast_blobs::{Store, StoreError};

use crate::sealed;

const FOLDER: &str = "files";

pub(super) fn name(BundleId { id, part }: BundleId) -> String {
    format!("{FOLDER}/{id:032x}-{part:04}.hffiles")
}

fn id_of(name: &str) -> Option<BundleId> {
    let (id, part) = name.rsplit('/').next()?.strip_suffix(".hffiles")?.split_once('-')?;
    Some(BundleId { id: u128::from_str_radix(id, 16).ok()?, part: part.parse().ok()? })
}

pub(super) async fn list(place: &Store) -> Result<BTreeSet<BundleId>, StoreError> {
    Ok(place.list(FOLDER, None).await?.iter().filter_map(|it| id_of(&it.name)).collect())
}

pub(super) async fn put(place: &Store, id: BundleId, files: Bundle) -> Result<(), StoreError> {
    let mut body = Vec::new();
    for (path, content) in files {
        sealed::put_bytes(&mut body, path.as_bytes());
        sealed::put_bytes(&mut body, &content);
    }
    let name = name(id);
    // Another node's object of this name has the same files.
    place.put_once(&name, sealed::seal(&name, &body)).await.map(drop)
}

/// The inner error says that the object is missing or damaged.
pub(super) async fn get(place: &Store, id: BundleId) -> Result<Result<Bundle, String>, StoreError> {
    let name = name(id);
    let object = match place.get(&name).await {
        Ok(object) => object,
        Err(StoreError::NotFound { .. }) => return Ok(Err(format!("{name} is missing"))),
        Err(error) => return Err(error),
    };
    Ok(sealed::open(&name, &object).and_then(decode).ok_or_else(|| format!("{name} is damaged")))
}

fn decode(mut body: &[u8]) -> Option<Bundle> {
    let mut files = Bundle::new();
    while !body.is_empty() {
        let path = str::from_utf8(sealed::take_bytes(&mut body)?).ok().filter(|it| is_ours(it))?;
        files.push((path.to_owned(), sealed::take_bytes(&mut body)?.to_vec().into()));
    }
    Some(files)
}

fn is_ours(path: &str) -> bool {
    path.rsplit_once('/').is_some_and(|(folder, file)| {
        [PHOTOS, IMPORTS].contains(&folder) && file.starts_with(|it: char| it.is_ascii_hexdigit())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bundle_cannot_name_a_file_outside_its_folders() {
        assert!(is_ours("photos/files/0a-32.jpg") && is_ours("imports/0a.0000"));
        for path in ["keys/deployment.key", "imports/..", "imports/../a", "/imports/a", "a"] {
            assert!(!is_ours(path), "{path}");
        }
    }
}
