//! Configuration files that a release accepted: with every key, with only the required ones, and
//! with values at their bounds.

use std::fs;

use holdfast_server::config::{Config, Flags};

use super::assert_no_breaks;

/// Loads each table of `frozen` as a configuration file, beside the files that it names.
fn refusals(frozen: &str) -> Vec<String> {
    let dir = tempfile::tempdir().unwrap();
    let tls = rcgen::generate_simple_self_signed(["a.example".to_owned()]).unwrap();
    fs::create_dir(dir.path().join("certs")).unwrap();
    fs::write(dir.path().join("certs/api.pem"), tls.cert.pem()).unwrap();
    fs::write(dir.path().join("certs/authority.pem"), tls.cert.pem()).unwrap();
    fs::write(dir.path().join("certs/api.key"), tls.signing_key.serialize_pem()).unwrap();
    for (name, secret) in [
        ("password", "password"),
        ("stripe-key", "sk_test_example"),
        ("webhook-secret", "whsec_ZXhhbXBsZS1vZi1hLWJhbmtzLXNlY3JldA=="),
        ("mirror-url", "postgres://holdfast@127.0.0.1/holdfast"),
    ] {
        fs::write(dir.path().join(name), secret).unwrap();
    }
    let file = dir.path().join("node.toml");
    let mut refusals = Vec::new();
    for (name, keys) in frozen.parse::<toml::Table>().unwrap() {
        fs::write(&file, keys.as_table().unwrap().to_string()).unwrap();
        if let Err(error) = Config::load(Some(file.as_path()), &Flags::default()) {
            refusals.push(format!("[{name}] is refused: {error}"));
        }
    }
    refusals
}

#[test]
fn every_released_configuration_is_accepted() {
    assert_no_breaks("configuration.toml", refusals);
}

#[test]
fn an_unknown_key_a_required_key_and_a_narrower_range_are_breaks() {
    for (keys, named) in [
        ("log.colour = true", "log.colour"),
        ("backup.every = '30s'", "backup.to"),
        ("horizon_nights = 29", "horizon_nights"),
    ] {
        let refusal = refusals(&format!("[old]\n{keys}")).concat();
        assert!(refusal.starts_with("[old] is refused") && refusal.contains(named), "{refusal}");
    }
}
