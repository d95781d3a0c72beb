//! `holdfast admin --url`: commands from a directory that has none of the node's files.

use std::path::Path;
use std::process::{Command, Output};

use holdfast_testkit::nodes::free_ports;
use serde_json::Value;

use crate::cli::{HOLDFAST, Node, text};

const TOKEN: &str = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff";

fn admin(dir: &Path, line: &str) -> Command {
    let mut command = Command::new(HOLDFAST);
    command.env_clear().current_dir(dir).arg("admin").args(line.split(' '));
    command
}

#[track_caller]
fn answer(command: &mut Command) -> String {
    let Output { status, stdout, stderr } = command.output().unwrap();
    assert!(status.success(), "{command:?}: {}", text(&stderr));
    text(&stdout)
}

#[track_caller]
fn is_refused(dir: &Path, line: &str, reason: &str) {
    let Output { status, stdout, stderr } = admin(dir, line).output().unwrap();
    let said = text(&stdout) + &text(&stderr);
    assert!(status.code() == Some(1) && said.contains(reason), "{line}: {said}");
}

#[test]
fn commands_reach_a_node_by_its_url_on_loopback() {
    let (data, desk) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let desk = desk.path();
    let _node = Node::start(data.path());
    let read = |name: &str| std::fs::read_to_string(data.path().join(name)).unwrap();
    let addresses: Value = serde_json::from_str(&read("addresses.json")).unwrap();
    let url = format!("http://{}", addresses["ops"].as_str().unwrap());
    let token = read("keys/operator.token");
    std::fs::write(desk.join("token"), format!("\u{feff}{}\r\n", token.trim())).unwrap();
    let flags = format!("--url {url} --token-file token");

    assert!(answer(&mut admin(desk, &format!("{flags} status"))).contains("serving"));
    for (command, says) in
        [("member list", "leader"), ("verify", "no problems found"), ("snapshot", "up to entry")]
    {
        assert!(answer(&mut admin(desk, &format!("{command} {flags}"))).contains(says));
    }
    let variables = [("HOLDFAST_ADMIN_URL", &url), ("HOLDFAST_OPS_TOKEN", &token)];
    assert!(answer(admin(desk, "status").envs(variables)).contains("serving"));
    is_refused(desk, &format!("member safe-to-stop {flags}"), "node 1 is not safe to stop");
    is_refused(
        desk,
        &format!("member safe-to-stop --node 7 {flags}"),
        "node 7 is not safe to stop",
    );

    std::fs::write(desk.join("wrong"), TOKEN).unwrap();
    std::fs::write(desk.join("empty"), "\n").unwrap();
    // This node again, by an address that is not a loopback address.
    let exposed = flags.replace("127.0.0.1", "0.0.0.0");
    for (line, reason) in [
        (format!("status {exposed}"), "plain http would show the operator token"),
        (format!("status --url {url}"), "no operator token"),
        (format!("status --url {url} --token-file empty"), "empty is empty"),
        (format!("member safe-to-stop --wait 1h --url {url} --token-file wrong"), "auth.invalid"),
        ("status --token-file token".to_owned(), "need --url"),
        (format!("--data-dir data status {flags}"), "leave one out"),
        (format!("backup --to here {flags}"), "absolute path"),
        (format!("backup list --from here {flags}"), "leave out --url"),
        (format!("restore --from here --at latest {flags}"), "leave out --url"),
        (format!("snapshot verify file {flags}"), "leave out --url"),
    ] {
        is_refused(desk, &line, reason);
    }
}

#[test]
fn commands_reach_a_node_over_tls_only_if_they_trust_its_certificate() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let write = |name: &str, contents: &str| std::fs::write(dir.join(name), contents).unwrap();
    let certify = || rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let made = certify();
    write("ops.pem", &made.cert.pem());
    write("ops.key", &made.signing_key.serialize_pem());
    write("other.pem", &certify().cert.pem());
    write("token", &format!("{TOKEN}\n"));
    let address = free_ports(1)[0];
    let tls = format!("address = '{address}'\ncertificate = 'ops.pem'\nkey = 'ops.key'");
    write("node.toml", &format!("[ops]\ntoken = '{TOKEN}'\n[ops.tls]\n{tls}\n"));
    let mut serve = Command::new(HOLDFAST);
    serve.current_dir(dir).args(["serve", "--config", "node.toml", "--data-dir", "node"]);
    let _node = Node::run(&mut serve, "serving");

    let status = format!("status --url https://{address} --token-file token");
    assert!(answer(&mut admin(dir, &format!("{status} --ca-file ops.pem"))).contains("serving"));
    is_refused(dir, &format!("{status} --ca-file other.pem"), "certificate");
    is_refused(dir, &status, "certificate");
}
