#!/usr/bin/env bash
# Subject:   openraft, `ensure_linearizable(ReadPolicy::ReadIndex)` with a pipelined `stream_append`
# Version:   0.10.0-alpha.37
# Expected:  a read is confirmed only when a quorum has answered a request that was sent after the read began.
# Actual:    answers are matched to requests by log id. A request that only carries a new commit index ends at the same
#            log id as the one before it, so the answer to the earlier request counts for both, with the later sending
#            time. Answers that were delayed on their way confirm a read that no follower has heard of.
# Output:    followers silent, their earlier answers lost:    confirmed = false
#            followers silent, their earlier answers delayed: confirmed = true
# The script fails if either line changes.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir src
cat >Cargo.toml <<'TOML'
[package]
name = "finding"
edition = "2024"

[dependencies]
futures-util = "=0.3.31"
openraft = "=0.10.0-alpha.37"
openraft-memstore = "=0.10.0-alpha.37"
tokio = { version = "=1.54.1", features = ["full"] }
TOML
cat >src/main.rs <<'RUST'
use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::{Stream, StreamExt, poll};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::*;
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use openraft::{Config, RaftNetworkFactory, RaftNetworkV2, ReadPolicy};
use openraft_memstore::{ClientRequest, IntoMemClientRequest, TypeConfig as C};
use tokio::sync::watch;

type Rpc<T> = Result<T, RPCError<C>>;
type Data = std::io::Cursor<Vec<u8>>;

/// The index of the one write. After it the followers answer no new request.
const WRITE: u64 = 2;

/// Nodes, by what has happened to them.
#[derive(Default)]
struct Seen {
    got_write: BTreeSet<u64>,
    got_commit: BTreeSet<u64>,
    answer_arrives: BTreeSet<u64>,
}

struct Follower(u64, watch::Sender<Seen>);

impl RaftNetworkFactory<C> for Follower {
    type Network = Self;
    async fn new_client(&mut self, node: u64, _: &()) -> Self {
        Self(node, self.1.clone())
    }
}

impl Follower {
    async fn answer(&self, request: AppendEntriesRequest<C>) -> Rpc<StreamAppendResult<C>> {
        let Self(node, seen) = self;
        if request.leader_commit.is_some_and(|id| id.index == WRITE) {
            seen.send_modify(|seen| seen.got_commit.extend([node]));
        }
        if seen.borrow().got_write.contains(node) {
            return std::future::pending().await;
        }
        let last = request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id);
        if last.is_some_and(|id| id.index == WRITE) {
            seen.send_modify(|seen| seen.got_write.extend([node]));
            seen.subscribe().wait_for(|seen| seen.answer_arrives.contains(node)).await.unwrap();
        }
        Ok(Ok(last))
    }
}

impl RaftNetworkV2<C> for Follower {
    type SnapshotData = Data;

    fn stream_append<'s, S>(&'s mut self, input: S, _: RPCOption)
    -> BoxFuture<'s, Rpc<BoxStream<'s, Rpc<StreamAppendResult<C>>>>>
    where S: Stream<Item = AppendEntriesRequest<C>> + Send + Unpin + 'static {
        let this = &*self;
        Box::pin(async move { Ok(input.map(move |request| this.answer(request)).buffered(8).boxed()) })
    }

    async fn vote(&mut self, request: VoteRequest<C>, _: RPCOption) -> Rpc<VoteResponse<C>> {
        Ok(VoteResponse::new(request.vote, None, true))
    }

    async fn append_entries(&mut self, _: AppendEntriesRequest<C>, _: RPCOption) -> Rpc<AppendEntriesResponse<C>> {
        unreachable!("entries go by stream")
    }

    async fn full_snapshot(
        &mut self, _: VoteOf<C>, _: SnapshotOf<C, Data>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static, _: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        unreachable!("the log is short")
    }
}

async fn is_confirmed(answers_arrive: bool) -> bool {
    let (seen, mut watching) = watch::channel(Seen::default());
    let config = Config { election_timeout_min: 1000, election_timeout_max: 2000, ..Config::default() };
    let (log, state) = openraft_memstore::new_mem_store();
    let raft = Raft::new(1, Arc::new(config), Follower(1, seen.clone()), log, state).await.unwrap();
    raft.initialize(BTreeSet::from([1, 2, 3])).await.unwrap();
    raft.wait(None).applied_index(Some(WRITE - 1), "leads").await.unwrap();
    let writer = raft.clone();
    tokio::spawn(async move { writer.client_write(ClientRequest::make_request("a", 1)).await });
    watching.wait_for(|seen| seen.got_write.len() == 2).await.unwrap();

    let mut read = Box::pin(raft.ensure_linearizable(ReadPolicy::ReadIndex));
    assert!(poll!(&mut read).is_pending());
    // Queued behind the read, so the read has begun when this returns.
    raft.with_raft_state(|_| ()).await.unwrap();
    if answers_arrive {
        seen.send_modify(|seen| seen.answer_arrives.extend([2]));
        watching.wait_for(|seen| seen.got_commit.contains(&3)).await.unwrap();
        seen.send_modify(|seen| seen.answer_arrives.extend([3]));
    }
    read.await.is_ok()
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let (lost, delayed) = (is_confirmed(false).await, is_confirmed(true).await);
    println!("followers silent, their earlier answers lost:    confirmed = {lost}");
    println!("followers silent, their earlier answers delayed: confirmed = {delayed}");
    assert!(!lost && delayed, "changed: openraft now confirms reads differently");
}
RUST
cargo run --quiet
