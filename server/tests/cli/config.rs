//! The configuration as an operator meets it: a file, variables, flags, and what is said of them.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use holdfast_server::config::reference::{KEYS, Key, Kind, variable};
use holdfast_server::config::{Config, Flags};
use holdfast_server::limits::CONFIG_FILE_BYTES_MAX;
use serde_json::{Value, json};

use crate::cli::{HOLDFAST, Node, holdfast, text};

/// A directory with `node.toml` and the keys and certificates that the reference names.
struct Setup(tempfile::TempDir);

impl Setup {
    fn new() -> Self {
        let setup = Self(tempfile::tempdir().unwrap());
        let made = rcgen::generate_simple_self_signed(["a.example".to_owned()]).unwrap();
        let dir = setup.0.path().to_str().unwrap();
        assert!(
            holdfast(&["admin", "cluster", "new", "--dir", dir, "--nodes", "a:1"]).status.success()
        );
        setup.write("certs/api.pem", &made.cert.pem());
        setup.write("certs/api.key", &made.signing_key.serialize_pem());
        setup
    }

    fn write(&self, name: &str, contents: &str) -> String {
        let path = self.0.path().join(name);
        std::fs::write(&path, contents).unwrap();
        path.display().to_string()
    }

    fn load(&self, file: &str) -> Config {
        Config::load(Some(Path::new(&self.write("node.toml", file))), &Flags::default()).unwrap()
    }

    /// The output of `config check`, or its one line of refusal. Variables are `NAME=value`.
    fn check(&self, file: &str, variables: &str, flags: &[&str]) -> Result<String, String> {
        let mut command = Command::new(HOLDFAST);
        command.env_clear().envs(variables.lines().map(|it| it.split_once('=').unwrap()));
        command.args(["config", "check", &self.write("node.toml", file)]).args(flags);
        let done = command.output().unwrap();
        if done.status.success() {
            return Ok(text(&done.stdout));
        }
        let refusal = text(&done.stderr);
        assert_eq!((done.status.code(), refusal.lines().count()), (Some(1), 1), "{refusal}");
        Err(refusal)
    }

    /// `[value, source]` by key.
    fn settings(&self, file: &str, variables: &str, flags: &[&str]) -> Value {
        let shown = self.check(file, variables, &[flags, &["--json"]].concat()).unwrap();
        let shown: Value = serde_json::from_str(&shown).unwrap();
        let all = shown["settings"].as_array().unwrap().iter();
        all.map(|it| (it["key"].as_str().unwrap(), json!([it["value"], it["source"]]))).collect()
    }
}

/// The reference's value, with the mode and the providers that allow all keys.
fn value(key: &Key) -> toml::Value {
    match key.name.as_str() {
        "identity.mode" => "oidc".into(),
        "media.store" => "s3://bucket/prefix".into(),
        "payments.providers" => vec!["mock", "stripe", "promptpay"].into(),
        _ => key.value.clone(),
    }
}

/// The keys whose value in the reference works. The others exclude paths: see `secrets.rs`.
fn usable_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().filter(|key| !key.value.as_str().is_some_and(|text| text.ends_with('…')))
}

fn file_of(wanted: impl Fn(&Key) -> bool) -> String {
    let keys = usable_keys().filter(|key| wanted(key) || value(key) != key.value);
    keys.map(|key| format!("{} = {}\n", key.name, value(key))).collect()
}

#[test]
fn the_reference_is_the_documentation_and_states_the_real_defaults() {
    let (setup, printed) = (Setup::new(), text(&holdfast(&["config", "reference"]).stdout));
    assert!(
        include_str!("../../../docs/reference/configuration.md").contains(&printed),
        "run ./dev fix"
    );
    assert_eq!(setup.load(&printed), Config::default());
    let without_defaults = file_of(|key| matches!(key.kind, Kind::Example | Kind::Secret));
    assert_eq!(setup.load(&without_defaults), setup.load(&file_of(|_| true)));
    for (above, line) in printed.lines().zip(printed.lines().skip(1)) {
        let is_key = !line.starts_with("# ") && line.contains(" = ");
        assert!(!is_key || above.starts_with("# "), "{line} is not explained");
    }
}

/// The types name their fields when they refuse an unknown one.
#[test]
fn every_key_that_the_node_reads_is_in_the_reference() {
    let mut read = BTreeSet::new();
    for section in KEYS.iter().map(Key::section) {
        let prefix = if section.is_empty() { String::new() } else { format!("{section}.") };
        let table = format!("{prefix}nothing = 1").parse().unwrap();
        let refusal = Config::of_table(table, Path::new("")).unwrap_err().to_string();
        let fields = refusal.split_once("expected").unwrap().1.split('`').skip(1).step_by(2);
        read.extend(fields.map(|field| format!("{prefix}{field}")));
    }
    let listed = KEYS.iter().flat_map(|key| [&key.name, key.section()]).filter(|it| !it.is_empty());
    assert_eq!(read, listed.map(str::to_owned).collect());
}

#[test]
fn every_key_can_be_set_in_the_environment() {
    let variables = usable_keys().map(|key| match value(key) {
        toml::Value::String(text) => format!("{}={text}\n", variable(&key.name)),
        other => format!("{}={other}\n", variable(&key.name)),
    });
    let settings = Setup::new().settings("", &variables.collect::<String>(), &[]);
    for key in KEYS.iter().filter(|key| key.kind != Kind::Secret) {
        assert_eq!(settings[&key.name], json!([value(key), "environment"]), "{}", key.name);
    }
}

#[test]
fn flags_override_the_environment_which_overrides_the_file() {
    let file = "http = \"127.0.0.1:1\"\nops = \"127.0.0.1:2\"\nhorizon_nights = 40";
    let variables = "HOLDFAST_OPS=127.0.0.1:3\nHOLDFAST_HORIZON_NIGHTS=50\nHOLDFAST_HTTP_ADDRESS=\n\
        HOLDFAST_OPS_HOSTS=a, b\nHOLDFAST_CLUSTER_ID=11111111111111111111111111111111\n\
        HOLDFAST_CLUSTER_NODE=1\nHOLDFAST_CLUSTER_VOTERS=1=a:1\n\
        HOLDFAST_CLUSTER=x\nHOLDFAST_TOKEN_FILE=x\n\
        HOLDFAST_URL=x\nHOLDFAST_OPS_PORT=tcp://10.0.0.1:9090\nHOLDFAST_OPS_SERVICE_HOST=10.0.0.1";
    let setup = Setup::new();
    let settings = setup.settings(file, variables, &["--horizon", "60"]);
    for (key, expected) in [
        ("http.address", json!(["127.0.0.1:1", "file"])),
        ("ops.address", json!(["127.0.0.1:3", "environment"])),
        ("horizon_nights", json!([60, "flag"])),
        ("ops.hosts", json!([["a", "b"], "environment"])),
        ("cluster.voters", json!([{"1": "a:1"}, "environment"])),
        ("cluster.listen", json!(["127.0.0.1:7400", "default"])),
        ("cluster.address", Value::Null),
        ("backup.keep", Value::Null),
    ] {
        assert_eq!(settings[key], expected, "{key}");
    }
    // What is printed is a configuration itself.
    let config = setup.load(&setup.check(file, variables, &[]).unwrap());
    assert_eq!((config.http.port(), config.ops.port(), config.horizon_nights), (1, 3, Some(50)));
}

#[test]
fn the_node_and_the_commands_beside_it_follow_the_environment() {
    let setup = Setup::new();
    let file = setup.write("node.toml", &format!("data_dir = {:?}", setup.0.path().join("here")));
    let variables = [("HOLDFAST_CONFIG", &*file), ("HOLDFAST_HORIZON_NIGHTS", "45")];
    let _node = Node::run(Command::new(HOLDFAST).envs(variables).arg("serve"), "serving");
    let status = Command::new(HOLDFAST).envs(variables).args(["admin", "status"]).output().unwrap();
    assert!(text(&status.stdout).contains("45 nights"), "{status:?}");
    let health = Command::new(HOLDFAST).envs(variables).arg("health").output().unwrap();
    assert_eq!(text(&health.stdout), "serving\n", "{health:?}");
    let failed = holdfast(&["admin", "backup", "verify", "--from", "/nowhere", "--json"]);
    assert_eq!(serde_json::from_slice::<Value>(&failed.stdout).unwrap()["ok"], false);
}

#[test]
fn a_refusal_says_where_the_mistake_is_and_what_was_meant() {
    let setup = Setup::new();
    let cluster =
        format!("[cluster]\nid = {:?}\nnode = 1\nvoters = {{ 1 = \"a:1\" }}\n", "1".repeat(32));
    for (file, expected) in [
        ("\nhorizon = 1", "node.toml:2:1: `horizon` is unknown; did you mean `horizon_nights`?"),
        ("[limits]\nper_adress = 1", "mean `limits.per_address`"),
        ("[bakcup]\nto = 1", "mean `backup`"),
        ("[log]\ndata_dir = \"x\"", "mean `data_dir`"),
        ("horizon_nights = \"x\"", ":1:1: `horizon_nights` must be a whole number from 0 to 65535"),
        ("[quota]\ncell_share = 1", ":2:1: `quota.cell_share` must be true or false"),
        ("moderation.hold_back = 1", "`moderation.hold_back` must be true or false"),
        ("pages.terms_url = 'terms.html'", "pages.terms_url must be an http or https address"),
        ("pages.privacy_url = 'ftp://a'", "pages.privacy_url must be an http or https address"),
        ("pages.contact_email = 'help'", "pages.contact_email must be an e-mail address"),
        ("pages.contact_phone = 'call us'", "pages.contact_phone must be a telephone number"),
        ("quota = [true]", "must be a section"),
        ("[log]\nformat = \"xml\"", "must be one of `auto`, `human`, `json`"),
        ("[backup]", "`backup.to` is missing"),
        ("log.filter = \"inof\"", "`inof` is not a level"),
        ("memory_reserve_mib = 999999999", "999999999"),
        ("http = \"0.0.0.0:81\"\nops = \"127.0.0.1:81\"", ":81"),
        (&format!("{cluster}keys = \"nowhere\""), "cluster.keys: cannot read"),
        (
            &format!("{cluster}tls = {{ authority = \"a\", certificate = \"b\", key = \"c\" }}"),
            "cluster.tls: cannot read",
        ),
        ("events.sqs = 'events'", "events.sqs is `events`; it must be like https://sqs."),
        ("events.eventbridge = 'arn:aws:sqs:a:1:b'", "the name or the ARN of an event bus"),
        ("imports.queue = 'http://q/1/a'", "imports.queue needs a bucket"),
        ("media.store = 's3://b'\nimports.queue = 'http://q/1/a.fifo'", "use a standard queue"),
        ("http = \"here\"", "`http.address` must be an IP address and a port"),
        ("\n[feed", "node.toml:2:6"),
        ("backup.to = \"s3://me:pass@b\"", "`backup.to` must not contain a password"),
    ] {
        let refusal = setup.check(file, "", &[]).unwrap_err();
        assert!(refusal.contains(expected), "{refusal}");
    }
    for (variables, expected) in [
        ("HOLDFAST_FEED_MAX=1", "mean HOLDFAST_FEED_MAX_MIB?"),
        ("HOLDFAST_DATADIR=x", "mean HOLDFAST_DATA_DIR?"),
        ("HOLDFAST_MIROR_URL_FILE=x", "mean HOLDFAST_MIRROR_URL_FILE?"),
        ("HOLDFAST_CONFG=x", "mean HOLDFAST_CONFIG?"),
        ("HOLDFAST_DRAIN_MS=1", "mean HOLDFAST_HTTP_DRAIN_MS?"),
        ("HOLDFAST_FEED_MAX_MIB=much", "HOLDFAST_FEED_MAX_MIB: `feed.max_mib` must be a whole"),
        ("HOLDFAST_FEED_MAX_MIB=1", "HOLDFAST_FEED_MAX_MIB: feed.max_mib is 1;"),
        ("HOLDFAST_CLUSTER_VOTERS=1=a:1,1=b:1", "`cluster.voters` must be"),
        ("HOLDFAST_OPS=127.0.0.1:1\nHOLDFAST_OPS_ADDRESS=127.0.0.1:2", "are both set"),
    ] {
        let refusal = setup.check("", variables, &[]).unwrap_err();
        assert!(refusal.contains(expected), "{refusal}");
    }
}

#[test]
fn values_are_taken_at_their_bounds_and_refused_one_past_them() {
    type Field = fn(Config) -> u64;
    let setup = Setup::new();
    let horizon: Field = |it| it.horizon_nights.unwrap().into();
    for (key, good, bad, field) in [
        ("horizon_nights", 30, 29, horizon),
        ("horizon_nights", 1_100, 1_101, horizon),
        ("archive.after_days", 3, 2, |it| it.archive_after_days.into()),
        ("archive.after_days", 1_095, 1_096, |it| it.archive_after_days.into()),
        ("feed.max_mib", 64, 63, |it| it.feed_max_mib),
        ("audit.max_mib", 64, 63, |it| it.audit_max_mib),
        ("snapshots.log_kept", 0, -1, |it| it.log_kept),
    ] {
        assert_eq!(field(setup.load(&format!("{key} = {good}"))), good);
        assert!(setup.check(&format!("{key} = {bad}"), "", &[]).unwrap_err().contains(key));
    }
    assert_eq!(setup.load("privacy.purge_within = \"60s\"").purge_within.as_secs(), 60);
    for bad in ["59s", "a week"] {
        let refusal = setup.check(&format!("privacy.purge_within = {bad:?}"), "", &[]).unwrap_err();
        assert!(refusal.contains("privacy.purge_within"), "{refusal}");
    }
    assert_eq!(setup.load("quota.cell_share = true").cell_share, Some(true));
    let longest = "#".repeat(CONFIG_FILE_BYTES_MAX as usize);
    assert!(setup.check(&longest, "", &[]).is_ok());
    assert!(setup.check(&(longest + "#"), "", &[]).unwrap_err().contains("more than"));
}
