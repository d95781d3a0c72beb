//! Keys and certificates as values: a node that has only variables, and what is said of them.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Output};

use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::config::{Config, Flags, reference};
use holdfast_server::data_dir;
use holdfast_testkit::nodes::{free_ports, until};

use crate::cli::{HOLDFAST, Node, holdfast, text};

const TOKEN: &str = "the-operators-token-of-every-node";

/// The configuration of a seed with autopilot, by key, without a path to any key or certificate.
#[derive(Clone)]
struct Values(BTreeMap<&'static str, String>);

impl Values {
    /// Leaves `certs/` and `listener.pem`, the certificate of both HTTP listeners, in `dir`.
    fn new(dir: &Path) -> Self {
        let certs = dir.join("certs");
        let made = holdfast(&[
            "admin",
            "certs",
            "dev",
            "--wildcard",
            "--nodes",
            "1",
            "--dir",
            certs.to_str().unwrap(),
        ]);
        assert!(made.status.success(), "{made:?}");
        let read = |name: &str| std::fs::read_to_string(certs.join(name)).unwrap();
        let listener = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        std::fs::write(dir.join("listener.pem"), listener.cert.pem()).unwrap();
        let address = free_ports(1)[0].to_string();
        Self(BTreeMap::from([
            ("data_dir", dir.join("data").display().to_string()),
            ("http.tls.certificate_pem", listener.cert.pem()),
            ("http.tls.key_pem", listener.signing_key.serialize_pem()),
            ("ops.token", TOKEN.to_owned()),
            ("ops.tls.address", "127.0.0.1:0".to_owned()),
            ("ops.tls.certificate_pem", listener.cert.pem()),
            ("ops.tls.key_pem", listener.signing_key.serialize_pem()),
            ("cluster.id", "7".repeat(32)),
            ("cluster.autopilot", "true".to_owned()),
            ("cluster.listen", address.clone()),
            ("cluster.seeds", address),
            ("cluster.signing_key", "5a".repeat(32)),
            ("cluster.deployment_key", "d3".repeat(32)),
            ("cluster.tls.authority_pem", read("authority.pem")),
            ("cluster.tls.certificate_pem", read("wildcard.pem").replace('\n', "\r\n")),
            ("cluster.tls.key_pem", read("wildcard.key").replace('\n', "\\n")),
        ]))
    }

    fn command(&self) -> Command {
        let mut command = Command::new(HOLDFAST);
        command.envs(self.0.iter().map(|(key, value)| (reference::variable(key), value)));
        command
    }

    fn run(&self, arguments: &[&str]) -> Output {
        self.command().args(arguments).output().unwrap()
    }

    fn assert_no_secret_in(&self, said: &str) {
        for key in ["ops.token", "cluster.signing_key", "cluster.deployment_key"] {
            assert!(!said.contains(&self.0[key]), "{key}: {said}");
        }
        assert!(!said.contains("-----"), "{said}");
    }
}

#[tokio::test]
async fn a_node_runs_on_variables_alone_and_answers_operators_over_tls() {
    let dir = tempfile::tempdir().unwrap();
    let values = Values::new(dir.path());
    let _node = Node::run(values.command().arg("serve"), "serving");
    until("it is ready", async || values.run(&["health"]).status.success()).await;
    for beside in [&["admin", "status"][..], &["token", "--role", "guest", "--sub", "g"]] {
        let done = values.run(beside);
        assert!(done.status.success(), "{done:?}");
    }
    let data = dir.path().join("data");
    assert_eq!(*data_dir::SharedKeys::read(&data.join("keys")).unwrap().signing, [0x5a; 32]);

    let (addresses, _) = data_dir::peek_operator(&data).unwrap();
    let url = format!("https://{}", addresses.ops_tls.unwrap());
    let authority = dir.path().join("listener.pem");
    let anyone = Client::trusting(&url, Limits::default(), Some(authority.as_path())).unwrap();
    let status = Request::get("/v1/ops/status");
    assert_eq!(anyone.send(&status).await.unwrap().status, 401);
    assert_eq!(anyone.with_token(TOKEN).unwrap().send(&status).await.unwrap().status, 200);
}

#[test]
fn values_are_never_printed_and_may_come_from_files() {
    let dir = tempfile::tempdir().unwrap();
    let values = Values::new(dir.path());
    let checked = values.run(&["config", "check"]);
    assert!(checked.status.success(), "{checked:?}");
    values.assert_no_secret_in(&text(&checked.stdout));

    let mut toml = format!(
        "cluster.id = '{}'\ncluster.autopilot = true\ncluster.seeds = ['{}']\n",
        values.0["cluster.id"], values.0["cluster.seeds"]
    );
    for key in reference::KEYS.iter().filter(|key| key.kind == reference::Kind::Secret) {
        if let Some(value) = values.0.get(key.name.as_str()) {
            std::fs::write(dir.path().join(&key.name), value).unwrap();
            toml += &format!("{0}_file = '{0}'\n", key.name);
        }
    }
    let file = dir.path().join("node.toml");
    std::fs::write(&file, toml).unwrap();
    let config = Config::load(Some(file.as_path()), &Flags::default()).unwrap();
    let debug = format!("{config:?}");
    values.assert_no_secret_in(&debug);
    assert!(!debug.contains("211, 211"), "the bytes of a key: {debug}");
    let cluster = config.cluster.unwrap();
    assert_eq!(*cluster.shared_keys().unwrap().unwrap().deployment, [0xd3; 32]);
    cluster.tls.unwrap().check(cluster.node).unwrap();
}

#[test]
fn wrong_values_are_refused_by_the_name_of_their_key() {
    let dir = tempfile::tempdir().unwrap();
    let values = Values::new(dir.path());
    let private_key = values.0["http.tls.key_pem"].as_str();
    let of_one_node = std::fs::read_to_string(dir.path().join("certs/node-1.pem")).unwrap();
    for (key, value, says) in [
        ("cluster.keys", "keys", "cluster.signing_key or cluster.deployment_key are both set"),
        ("cluster.signing_key", "", "cluster.signing_key is missing"),
        ("cluster.deployment_key", "beef", "cluster.deployment_key must be 64 hexadecimal"),
        ("cluster.tls.key", "a.key", "cluster.tls.key and cluster.tls.key_pem are both set"),
        ("cluster.tls.secret", "beef", "cluster.tls.secret replaces the other keys"),
        ("cluster.tls.authority_pem", "", "cluster.tls.authority is missing"),
        ("cluster.tls.key_pem", &private_key[..80], "cluster.tls.key_pem: it holds no complete"),
        ("cluster.tls.certificate_pem", of_one_node.as_str(), "made out to *.holdfast.internal"),
        ("http.tls.certificate", "a.pem", "http.tls.certificate_pem are both set"),
        ("http.tls.key", private_key, "`http.tls.key` must not contain PEM"),
        (
            "ops.tls.certificate_pem",
            private_key,
            "ops.tls.certificate_pem: it holds no certificate",
        ),
        ("ops.tls.address", "127.0.0.1:9090", "which http or ops uses"),
        ("ops.token", "short", "ops.token must be at least 32"),
    ] {
        let mut wrong = values.clone();
        wrong.0.insert(key, value.to_owned());
        let refusal = text(&wrong.run(&["config", "check"]).stderr);
        assert!(refusal.contains(says), "{key}: {refusal}");
        values.assert_no_secret_in(&refusal);
    }
}
