//! Lists the assets, so that a new file is embedded without being named.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    println!("cargo::rerun-if-changed=assets");
    let mut files = Vec::new();
    list(Path::new("assets"), &mut files)?;
    files.sort();
    let rows = files.iter().map(|path| {
        let name = path.strip_prefix("assets").unwrap_or(path);
        let place = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?})");
        format!("({name:?}, include_bytes!({place})),")
    });
    fs::write(out.join("assets.rs"), format!("&[{}]", rows.collect::<String>()))
}

fn list(folder: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            list(&path, files)?;
        } else {
            files.push(path);
        }
    }
    Ok(())
}
