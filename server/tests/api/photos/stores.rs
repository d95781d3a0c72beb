//! Where the files of photos lie: on the disks of three real processes, or in moto's S3.

use std::fs;
use std::path::Path;
use std::process::Command;

use holdfast_server::client::Limits;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::outside::Running;
use holdfast_testkit::server::{Server, binary};
use serde_json::json;

use super::files::{jpeg, pixels};
use super::{announce, path_of, put, read, settled, upload, url_of};
use crate::api::described;
use crate::api::test_server::{create, hotel_body};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_photo_outlives_its_node_and_every_node_gets_an_intact_copy() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let (leader, taker) = (nodes.leader().await, nodes.follower().await);
    let away = 6 - leader - taker;
    let partner = nodes.client(taker, "partner");
    let hotel = create(&partner, "/v1/hotels", &hotel_body()).await;
    let first = upload(&partner, &hotel, &jpeg(40, 30), json!({})).await;
    nodes.up.remove(&away).unwrap().kill();
    let photo = upload(&partner, &hotel, &jpeg(50, 30), json!({})).await;
    nodes.up.remove(&taker).unwrap().kill();

    let dir = nodes.data(away).join("photos/files");
    let file = |photo| dir.join(url_of(photo).rsplit('/').next().unwrap());
    // Its id says that it was written in 1970, and no record names it.
    let stray = dir.join(format!("{:040x}-320.jpg", 7));
    fs::write(&stray, "stray").unwrap();
    let intact = fs::read(file(&first)).unwrap();
    fs::write(file(&first), intact.repeat(2)).unwrap();
    nodes.start(away);
    nodes.ready(away).await;
    until("the node has swept and fetched", async || file(&photo).exists() && !stray.exists())
        .await;
    let guest = nodes.client(away, "guest");
    assert_eq!(pixels(&guest, url_of(&photo)).await.dimensions(), (50, 30));
    assert_eq!(guest.get(url_of(&first)).await.unwrap().body, intact);
    assert_eq!(fs::read(file(&first)).unwrap(), intact, "the damaged copy is replaced");
}

/// Runs `holdfast admin …` with these variables; returns what it says.
fn admin(words: &[&str], variables: &[(String, String)]) -> String {
    let mut command = Command::new(binary());
    command.arg("admin").args(words).envs(variables.iter().cloned());
    let done = command.output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8(done.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_photo_outlives_the_loss_of_everything_and_then_of_each_voter() {
    let dir = tempfile::tempdir().unwrap();
    let [data, old, new] =
        ["data", "old", "new"].map(|name| dir.path().join(name).display().to_string());
    let server = Server::start(Path::new(&data));
    let partner = server.client("partner", "chain", Limits::default());
    let hotel = create(&partner, "/v1/hotels", &hotel_body()).await;
    let photo = upload(&partner, &hotel, &jpeg(40, 30), json!({})).await;
    admin(&["backup", "--to", &old, "--data-dir", &data], &[]);
    server.kill();

    let mut nodes = Nodes::new(3);
    for name in ["keys/signing.key", "keys/deployment.key"] {
        fs::copy(Path::new(&data).join(name), nodes.file(1).with_file_name(name)).unwrap();
    }
    for node in 1..=3 {
        // Its certificate names one id, and autopilot gives others.
        let text = fs::read_to_string(nodes.file(node)).unwrap();
        let [tls, voters] = ["[cluster.tls]", "[cluster.voters]"].map(|it| text.find(it).unwrap());
        fs::write(nodes.file(node), [&text[..tls], &text[voters..]].concat()).unwrap();
        let variables = [
            ("HOLDFAST_CONFIG", nodes.file(node).display().to_string()),
            ("HOLDFAST_CLUSTER_AUTOPILOT", "true".to_owned()),
            ("HOLDFAST_CLUSTER_STABLE_AFTER_MS", "0".to_owned()),
            ("HOLDFAST_BACKUP_TO", format!("file://{new}")),
        ];
        let variables = variables.map(|(name, value)| (name.to_owned(), value));
        nodes.environment.insert(node, variables.to_vec());
    }
    let restores = |nodes: &Nodes, node: u64| {
        let said = admin(&["restore", "--from", &old, "--if-empty"], &nodes.environment[&node]);
        said.contains("restored up to")
    };
    let (mut order, others): (Vec<u64>, Vec<u64>) = (1..=3).partition(|it| restores(&nodes, *it));
    assert_eq!(order.len(), 1, "only the first seed restores");
    assert!(!restores(&nodes, order[0]), "it has data now");
    order.extend(others);
    for &node in &order {
        nodes.start(node);
        nodes.ready(node).await;
    }
    until("the new backup has begun", async || Path::new(&new).join("log").exists()).await;

    let name = url_of(&photo).rsplit('/').next().unwrap();
    for &node in &order {
        // The last change of the voters has then reached every node.
        nodes.digests_agree().await;
        nodes.up.remove(&node).unwrap().kill();
        fs::remove_dir_all(nodes.data(node)).unwrap();
        assert!(!restores(&nodes, node), "a node of a cluster that has run joins it");
        nodes.start(node);
        nodes.ready(node).await;
        assert!(nodes.data(node).join("photos/files").join(name).exists(), "a voter has a copy");
    }
    let guest = nodes.anonymous(order[0], Limits::default());
    assert_eq!(pixels(&guest, url_of(&photo)).await.dimensions(), (40, 30));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn with_a_store_the_leader_checks_time_and_length_and_goes_on_after_a_crash() {
    const CDN: &str = "https://cdn.example.com/p";
    let (s3, dir) = (Running::start("s3"), tempfile::tempdir().unwrap());
    let (config, data) = (dir.path().join("node.toml"), dir.path().join("data"));
    fs::write(&config, format!("[media]\nstore = 's3://media/test'\npublic_url = '{CDN}/'\n"))
        .unwrap();
    let start = || {
        let mut command = Command::new(binary());
        command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--config"]);
        command.arg(&config).env_clear().envs(&s3.said);
        Server::run(command, &data).unwrap()
    };
    let store = described::client(&s3.said["AWS_ENDPOINT"], Limits::default());
    let listed = async || {
        String::from_utf8(store.get("/media?list-type=2").await.unwrap().body.into()).unwrap()
    };
    let (server, file) = (start(), jpeg(40, 30));
    let partner = server.client("partner", "chain", Limits::default());
    let hotel = create(&partner, "/v1/hotels", &hotel_body()).await;
    let late = announce(&partner, &hotel, file.len(), json!({"ttl_s": 1})).await;
    let long = announce(&partner, &hotel, file.len() - 1, json!({})).await;
    let good = announce(&partner, &hotel, file.len(), json!({})).await;
    assert_eq!(settled(&partner, &late).await["status"], "expired");
    server.kill();
    for opened in [&late, &long, &good] {
        assert!(put(opened, &file).await.is_success(), "moto takes anything");
    }

    let server = start();
    let partner = server.client("partner", "chain", Limits::default());
    let photo = settled(&partner, &good).await;
    assert_eq!(settled(&partner, &long).await["refusal"], "size");
    until("the uploads are deleted", async || !listed().await.contains("photos/uploads/")).await;
    assert_eq!(read(&partner, &path_of(&late)).await["status"], "expired");
    let name = url_of(&photo).strip_prefix(CDN).unwrap();
    let listed = listed().await;
    assert!(listed.contains(&format!("<Key>test/photos/files{name}</Key>")), "{listed}");
    assert_eq!(listed.matches("<Key>").count(), 2, "{listed}");
    assert_eq!(pixels(&partner, &format!("/media{name}")).await.dimensions(), (40, 30));
    assert!(!data.join("photos/files").exists());
}
