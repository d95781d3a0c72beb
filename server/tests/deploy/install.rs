//! The unit and the image, as far as they can be checked without root. `./dev image` runs the image.

use std::fs;
use std::process::Command;

use holdfast_testkit::server::binary;

use crate::deploy::{adapted, holdfast, shipped};

#[test]
#[ignore = "needs systemd-analyze"]
fn systemd_accepts_the_unit_and_rates_its_exposure_below_2_of_10() {
    let dir = tempfile::tempdir().unwrap();
    let unit = dir.path().join("holdfast.service");
    let program = ("/usr/local/bin/holdfast".into(), binary().display().to_string());
    fs::write(&unit, adapted("systemd/holdfast.service", &[program])).unwrap();
    for words in ["verify --recursive-errors=no", "security --offline=true --threshold=19"] {
        let done = Command::new("systemd-analyze").args(words.split(' ')).arg(&unit).output();
        let done = done.expect("systemd-analyze runs");
        let complains = String::from_utf8_lossy(&done.stderr).contains("holdfast.service");
        assert!(done.status.success() && !complains, "{done:?}");
    }
}

#[test]
fn the_image_is_compiled_with_the_pinned_toolchain() {
    let read = |name| fs::read_to_string(shipped(name)).unwrap();
    let pinned: toml::Table = read("../rust-toolchain.toml").parse().unwrap();
    let image = format!("/rust:{}-", pinned["toolchain"]["channel"].as_str().unwrap());
    assert!(read("docker/Dockerfile").contains(&image), "the Dockerfile needs {image}");
}

#[test]
fn a_cluster_of_host_names_is_created_once() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path().to_str().unwrap();
    let file = format!("{dir}/node-2.toml");
    let create = || {
        let words = ["admin", "cluster", "new", "--if-missing", "--nodes", "a:1,b:2", "--dir", dir];
        assert_eq!(holdfast(&words).0, 0);
        fs::read_to_string(&file).unwrap()
    };
    assert_eq!(create(), create());
    let (code, shown, said) = holdfast(&["config", "check", &file]);
    assert!(code == 0 && shown.contains("0.0.0.0:2"), "{shown}{said}");
}
