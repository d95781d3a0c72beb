//! Reads the mails that a node has left in its outbox.

use std::fs;
use std::path::Path;

/// The mails to an address, oldest first.
pub fn mails(data_dir: &Path, to: &str) -> Vec<String> {
    let files = fs::read_dir(data_dir.join("outbox")).into_iter().flatten().flatten();
    let mut paths: Vec<_> = files.map(|file| file.path()).collect();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "eml"));
    paths.sort();
    // An erasure may delete one meanwhile.
    let mails = paths.iter().filter_map(|path| fs::read_to_string(path).ok());
    mails.filter(|mail| mail.contains(&format!("\r\nTo: {to}\r\n"))).collect()
}

/// The newest token with this prefix that was mailed to an address.
pub fn token(data_dir: &Path, to: &str, prefix: &str) -> String {
    let mails = mails(data_dir, to).concat();
    mails.lines().rfind(|line| line.starts_with(prefix)).expect("a mail with a token").to_owned()
}
