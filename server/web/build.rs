//! Lists the assets and the Thai catalogues, so that a new file is embedded without being named.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let out = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default());
    for folder in ["assets", "thai"] {
        println!("cargo::rerun-if-changed={folder}");
        let mut files = Vec::new();
        list(Path::new(folder), &mut files)?;
        files.sort();
        let rows = files.iter().map(|path| {
            let name = path.strip_prefix(folder).unwrap_or(path);
            let place = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?})");
            format!("({name:?}, include_bytes!({place})),")
        });
        fs::write(out.join(format!("{folder}.rs")), format!("&[{}]", rows.collect::<String>()))?;
    }
    Ok(())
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
