//! What an operator sees when files are damaged, or nobody reads a node's output.

use std::fs;

use super::*;

fn admin(dir: &Path, call: &str) -> String {
    let output = holdfast(&["admin", "--data-dir", dir.to_str().unwrap(), call]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    text(&output.stdout)
}

#[test]
fn a_node_works_and_stops_in_order_when_the_reader_of_its_log_has_gone() {
    let dir = tempfile::tempdir().unwrap();
    let mut serve = Command::new(HOLDFAST);
    serve.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--data-dir"]);
    let mut node = Node(serve.arg(dir.path()).stderr(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(node.0.stderr.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().contains("\"serving\"")));
    drop(lines);
    assert!(admin(dir.path(), "snapshot").starts_with("snapshot up to"));
    assert_eq!(node.terminate(), Some(0));
}

#[test]
fn a_scrub_replaces_a_snapshot_and_a_refused_start_says_what_would_be_lost() {
    let dir = tempfile::tempdir().unwrap();
    let node = Node::start(dir.path());
    admin(dir.path(), "snapshot");
    let file = fs::read_dir(dir.path().join("log/snapshots/0")).unwrap().next().unwrap().unwrap();
    fs::write(file.path(), "cut").unwrap();
    let replaced = format!("replaced {}\n", file.file_name().display());
    assert!(admin(dir.path(), "scrub").starts_with(&replaced));
    assert!(!admin(dir.path(), "scrub").contains("replaced"));
    assert_eq!(node.terminate(), Some(0));

    fs::remove_file(dir.path().join("log/raft-log.guard")).unwrap();
    let path = dir.path().to_str().unwrap();
    let refused =
        holdfast(&["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--data-dir", path]);
    let said = text(&refused.stderr);
    assert!(said.contains(r#""with_accept_loss":"any entries from"#), "{said}");
}
