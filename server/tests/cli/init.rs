//! `holdfast init`: what it writes, and what it refuses.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use crate::cli::{HOLDFAST, holdfast, text};

const FLAGS: [(&str, &str); 7] = [
    ("--url", "hotels.example.com/"),
    ("--admin", "pim@example.com"),
    ("--mail-from", "no-reply@example.com"),
    ("--smtp", "smtp://mail.example.com:587"),
    ("--backup", "/mnt/backup"),
    ("--promptpay", "081-234-5678"),
    ("--name", "Sabai \"Stay\", เชียงใหม่"),
];

/// With one flag changed, or left out.
fn init(dir: &Path, changed: &str, value: Option<&str>) -> Output {
    let mut command = Command::new(HOLDFAST);
    command.args(["init", "--dir"]).arg(dir).stdin(Stdio::null());
    for (flag, usual) in FLAGS {
        let value = if flag == changed { value } else { Some(usual) };
        command.args(value.map(|value| [flag, value]).into_iter().flatten());
    }
    command.output().unwrap()
}

#[test]
fn it_writes_what_the_production_check_accepts_and_overwrites_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let done = init(dir.path(), "", None);
    assert!(text(&done.stdout).contains("deployment.key"), "{}", text(&done.stderr));
    let file = dir.path().join("holdfast.toml");
    let check = || holdfast(&["config", "check", "--production", file.to_str().unwrap()]);
    assert!(check().status.success());

    let written = fs::read_to_string(&file).unwrap();
    let again = init(dir.path(), "--admin", Some("eve@example.com"));
    assert!(!again.status.success() && text(&again.stderr).contains("exists already"));
    assert_eq!(fs::read_to_string(&file).unwrap(), written);

    fs::write(&file, written.replace("promptpay.id = \"+66812345678\"", "")).unwrap();
    assert!(text(&check().stdout).starts_with("unsafe: payments.promptpay.id"));
}

#[test]
fn a_missing_or_wrong_answer_is_named_and_leaves_no_file() {
    let dir = tempfile::tempdir().unwrap();
    let among_data = dir.path().join("data/backup");
    for (flag, value, named) in [
        ("--url", None, "--url"),
        ("--url", Some("http://hotels.example.com"), "--url"),
        ("--admin", Some("pim@example"), "--admin"),
        ("--mail-from", Some("nobody"), "--mail-from"),
        ("--smtp", Some("mail.example.com"), "smtp://"),
        ("--smtp", Some("smtp://user@mail.example.com"), "--smtp-password-file"),
        ("--backup", Some("s3:/bucket/prefix"), "s3://bucket"),
        ("--backup", Some("~/backup"), "begins with /"),
        ("--backup", among_data.to_str(), "own data"),
        ("--promptpay", Some("02 123 4567"), "--promptpay"),
    ] {
        let refused = init(dir.path(), flag, value);
        assert!(text(&refused.stderr).contains(named), "{flag}: {}", text(&refused.stderr));
        assert!(!refused.status.success() && !dir.path().join("holdfast.toml").exists());
    }
}
