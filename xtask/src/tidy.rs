//! The rules of this repository, which `tests/tidy.rs` enforces, and the generated pages.
//!
//! A rule is a pure function from its input to a list of complaints, so that tests can show that
//! each rule can fail.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use self::dependencies::Member;

pub mod configuration;
pub mod dependencies;
pub mod error_codes;
pub mod fuzzing;
pub mod guarantees;
pub mod layers;
pub mod limits;
pub mod messages;
pub mod pages;
pub mod sdk;
pub mod style;

/// Writes the generated pages. A test only compares them.
pub fn write_pages(root: &Path) -> io::Result<()> {
    let reference = fs::read_to_string(root.join(configuration::REFERENCE))?;
    fs::write(root.join("docs/reference/configuration.md"), configuration::page(&reference))?;
    let limits_page = limits::page(limits::LISTED, &limits(root)?).map_err(io::Error::other)?;
    fs::write(root.join("docs/reference/LIMITS.md"), limits_page)?;
    fs::write(root.join("docs/reference/errors.md"), error_codes::page(&codes(root)?))
}

/// The crates of the workspace.
pub fn members(root: &Path) -> io::Result<Vec<Member>> {
    let read = |folder: String| {
        Ok(Member { manifest: read_toml(&root.join(&folder).join("Cargo.toml"))?, folder })
    };
    let folders = dependencies::member_folders(&read_toml(&root.join("Cargo.toml"))?);
    folders.into_iter().map(read).collect()
}

/// Reads and parses one TOML file.
pub fn read_toml(path: &Path) -> io::Result<toml::Table> {
    let text = fs::read_to_string(path)?;
    text.parse().map_err(|e| io::Error::other(format!("{}: {e}", path.display())))
}

/// Every `limits.rs` of the product, at any depth, with its path from the root.
pub fn limits(root: &Path) -> io::Result<Vec<(PathBuf, String)>> {
    let folders = ["engine", "snapshot", "replication", "server"].map(String::from);
    let mut files = sources(root, &folders)?;
    files.retain(|(path, _)| path.ends_with("limits.rs"));
    Ok(files)
}

/// The files of the server's table of codes, by name.
pub fn codes(root: &Path) -> io::Result<Vec<String>> {
    let folder = fs::read_dir(root.join("server/api-types/src/problem/codes"))?;
    let mut paths =
        folder.map(|entry| entry.map(|it| it.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    paths.iter().map(fs::read_to_string).collect()
}

/// Every `.rs` file of the crates in `folders`, sorted, with its path from the root. Skips build
/// output.
pub fn sources(root: &Path, folders: &[String]) -> io::Result<Vec<(PathBuf, String)>> {
    texts(root, folders, &["rs"])
}

/// The same for the files with one of these endings.
pub fn texts(
    root: &Path,
    folders: &[String],
    endings: &[&str],
) -> io::Result<Vec<(PathBuf, String)>> {
    let mut found = Vec::new();
    // A crate's folder may be inside another's, which already includes its files.
    let is_within = |folder: &str, other: &String| {
        folder.strip_prefix(other.as_str()).is_some_and(|rest| rest.starts_with('/'))
    };
    let outer = folders.iter().filter(|folder| !folders.iter().any(|it| is_within(folder, it)));
    let mut open: Vec<PathBuf> = outer.map(|folder| root.join(folder)).collect();
    while let Some(dir) = open.pop() {
        for entry in fs::read_dir(&dir)? {
            let path = entry?.path();
            if path.is_dir() {
                if path.file_name().is_some_and(|n| n != "target") {
                    open.push(path);
                }
            } else if path.extension().is_some_and(|e| endings.iter().any(|it| e == *it)) {
                let text = fs::read_to_string(&path)?;
                let short = path.strip_prefix(root).unwrap_or(&path).to_path_buf();
                found.push((short, text));
            }
        }
    }
    found.sort();
    Ok(found)
}
