//! The change feed of nodes: after restarts, from snapshots, and the same on every node.

use std::fs;

use holdfast_engine::Verb;
use holdfast_engine::command::AddPartner;
use holdfast_engine::ids::PartnerId;

use super::cluster::{Group, until};
use super::snapshots::{cut_behind, installed};
use super::*;
use crate::feed::{FeedError, Kind, Position, Wanted};
use crate::member::Change;

type Changes = Vec<(Position, Vec<u8>)>;

async fn changes(node: &Node, after: Position) -> Result<Changes, FeedError> {
    // The feed is written a moment after apply.
    node.0.change_feed.feed.sync().expect("written");
    let (mut after, mut found) = (after, Changes::new());
    loop {
        let batch = node.change_feed().after(Some(after), Wanted::default()).await?;
        for change in batch.iter() {
            let change = change?;
            // Depends on the time of day.
            if change.kind() != Some(Kind::NightsRetired) {
                found.push((change.position, change.bytes.to_vec()));
            }
        }
        after = batch.next_after;
        if batch.is_newest {
            return Ok(found);
        }
    }
}

async fn add_partners(node: &Node, numbers: std::ops::Range<u128>) {
    for number in numbers {
        node.submit(add_partner(number), None).await.expect("applied");
    }
}

async fn confirm(node: &Node, reader: &str, upto: Position) {
    node.change_feed().confirm(reader, Some(upto)).await.expect("confirmed");
}

#[tokio::test]
async fn the_feed_is_the_same_after_a_restart_and_when_rebuilt_from_a_snapshot() {
    let dir = directory();
    let node = Node::open(options(&dir)).await.expect("opened");
    for command in small_hotel() {
        node.submit(command, None).await.expect("applied");
    }
    let of_the_hotel = changes(&node, Position::START).await.expect("kept").len();
    add_partners(&node, 10..40).await;
    let taken = node.snapshots().take().await.expect("written");
    add_partners(&node, 40..60).await;
    let all = changes(&node, Position::START).await.expect("kept");
    assert_eq!(all.len(), of_the_hotel + 50);
    node.shutdown().await;
    drop(node);

    let node = Node::open(options(&dir)).await.expect("opened again");
    assert_eq!(changes(&node, Position::START).await.expect("kept"), all);
    node.shutdown().await;
    drop(node);

    // Everything was in the block that was not full, and the snapshot contains that.
    fs::remove_dir_all(dir.path().join("feed")).expect("removed");
    let node = Node::open(options(&dir)).await.expect("opened without");
    assert_eq!(changes(&node, Position::START).await.expect("kept"), all);
    assert!(all.iter().any(|(position, _)| position.index > taken.index));
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_joined_by_a_snapshot_serves_what_readers_need_and_never_calls_the_rest_gone() {
    let mut group = Group::begin_with(|options| Options { log_kept: 0, ..options }).await;
    let leader = group.leader().await;
    // Long names fill some blocks.
    let long = |number: u128| {
        let name = "n".repeat(1_000);
        let add = AddPartner { id: PartnerId(number), name };
        Command::plain(Verb::AddPartner(add))
    };
    for numbers in [1_000..1_100, 1_100..1_200, 1_200..1_300] {
        let many = group.nodes[&leader].submit_many(numbers.map(long).collect()).await;
        many.expect("queued").await.expect("applied");
    }
    let all = changes(&group.nodes[&leader], Position::START).await.expect("kept");
    let confirmed = all[all.len() / 2].0;
    confirm(&group.nodes[&leader], "mirror", confirmed).await;
    cut_behind(&group, leader, 100).await;
    group.start(4).await;
    let address = group.addresses[&4].clone();
    group.change(leader, Change::AddLearner { node: 4, address }).await;
    installed(&mut group, 4).await;
    let first = async |node: &Node, after| {
        let batch = node.change_feed().after(after, Wanted::default()).await;
        batch.map(|batch| batch.iter().next().map(|change| change.unwrap().position))
    };
    for after in [None, Some(Position::START)] {
        let expected = first(&group.nodes[&leader], after).await;
        until("the earlier changes are fetched", async || {
            let found = first(&group.nodes[&4], after).await;
            assert!(found == expected || found == Err(FeedError::Fetching), "{found:?}");
            found.is_ok()
        })
        .await;
    }
    let last = group.write(leader, add_partner(500)).await;
    group.applied_everywhere(last).await;
    let expected = changes(&group.nodes[&leader], confirmed).await.expect("kept");
    for node in group.nodes.values() {
        assert_eq!(changes(node, confirmed).await.expect("kept"), expected);
    }
    let joined = &group.nodes[&4];
    assert!(changes(joined, Position::START).await.expect("kept").starts_with(&all));
    let readers = joined.change_feed().status().readers;
    assert_eq!(
        readers.iter().map(|it| (&*it.name, it.confirmed)).collect::<Vec<_>>(),
        [("mirror", confirmed)]
    );
    group.stop().await;
}
