//! Rules for the fuzz targets: they build neither RocksDB nor the server, and know every JSON body.
//!
//! Like the other rules, these read manifests and sources, and build nothing.

use std::collections::BTreeSet;

use toml::{Table, Value};

use super::dependencies::Member;

/// The seeds of JSON bodies; each line begins with the name of a type.
pub const BODIES: &str = "fuzz/seeds/bodies.txt";

/// What takes minutes to build with instrumentation.
const HEAVY: [&str; 5] =
    ["rocksdb", "librocksdb-sys", "holdfast-http", "holdfast-api", "holdfast-server"];

/// Complaints about what a build for fuzzing compiles for `manifest`, through any of `members`.
#[must_use]
pub fn heavy(manifest: &Table, members: &[Member]) -> Vec<String> {
    let (mut open, mut built) = (needs(manifest), BTreeSet::new());
    while let Some(name) = open.pop() {
        let member =
            members.iter().find(|it| it.manifest["package"]["name"].as_str() == Some(name));
        if built.insert(name) {
            open.extend(member.into_iter().flat_map(|member| needs(&member.manifest)));
        }
    }
    let heavy = HEAVY.iter().filter(|name| built.contains(*name));
    heavy.map(|name| format!("fuzz/ would build {name}: see docs/adr/0038-fuzzing.md")).collect()
}

/// The direct dependencies of a package under `--cfg fuzzing`.
fn needs(manifest: &Table) -> Vec<&str> {
    let platforms = manifest.get("target").and_then(Value::as_table).into_iter().flatten();
    let platforms = platforms.filter(|(condition, _)| *condition != "cfg(not(fuzzing))");
    let places = platforms.filter_map(|(_, place)| place.as_table()).chain([manifest]);
    let tables = places.filter_map(|place| place.get("dependencies")?.as_table());
    tables.flat_map(Table::keys).map(String::as_str).collect()
}

/// Complaints about the types of bodies in the source of the handlers that have no seed.
#[must_use]
pub fn unfuzzed(handlers: &str, seeds: &str) -> Vec<String> {
    let uses = ["): Json<", "): MaybeJson<", ": JsonOrCsv<"]
        .into_iter()
        .flat_map(|it| handlers.split(it).skip(1));
    let bodies: BTreeSet<_> = uses.filter_map(|rest| rest.split(['>', ',']).next()).collect();
    let seeded = seeds.lines().filter_map(|line| line.split(' ').next()).collect();
    let lacking = bodies.difference(&seeded);
    lacking.map(|body| format!("add {body} to {BODIES} and fuzz/harness/src/bodies.rs")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rocksdb_behind_another_crate_is_reported_unless_fuzzing_leaves_it_out() {
        let fuzz = "[dependencies]\nlog = {}".parse().unwrap();
        for (table, complaints) in [
            ("dependencies", 1),
            ("target.'cfg(unix)'.dependencies", 1),
            ("target.'cfg(not(fuzzing))'.dependencies", 0),
        ] {
            let manifest = format!("package.name = 'log'\n[{table}]\nrocksdb = {{}}");
            let log = Member { folder: String::new(), manifest: manifest.parse().unwrap() };
            assert_eq!(heavy(&fuzz, &[log]).len(), complaints, "{table}");
        }
    }
}
