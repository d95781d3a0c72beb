//! A node whose feed is filled with the commands that doors would send.

use std::path::Path;

use anyhow::ensure;
use holdfast_engine::ari::{Change, Line};
use holdfast_engine::command::{Allot, BeginPayment, Origin};
use holdfast_engine::ids::{HoldId, PartnerId, RoomTypeIx, mint};
use holdfast_engine::{Command, Principal, Verb};
use holdfast_replication::{Node, Options};

use crate::engine_run::{Living, confirm};
use crate::figures::durable;
use crate::world::{Requests, World};

/// Bookings in one entry.
const TOGETHER: u64 = 80;

pub struct Source {
    pub node: Node,
    world: World,
    requests: Requests,
}

impl Source {
    pub async fn open(dir: &Path, hotels: u32) -> anyhow::Result<Self> {
        let node = Node::open(Options::alone(dir)).await?;
        let world = World::of(hotels, durable::tomorrow(node.now_ms()));
        durable::load(&node, world).await?;
        node.raise_versions().await;
        Ok(Self { node, world, requests: Requests::new(world, 1, 1_000_000) })
    }

    pub fn cells(&self) -> u64 {
        u64::from(self.world.room_types_count()) * u64::from(self.world.nights)
    }

    /// Gives every night another allotment, by a line of its own.
    pub async fn rewrite_cells(&self) -> anyhow::Result<()> {
        let World { partner, first, nights, rooms, .. } = self.world;
        for room_type in 0..self.world.room_types_count() {
            let line = |nth: u16| {
                let change = Change { allotment: Some(rooms + 1 + nth), ..Change::default() };
                let (seq, night) =
                    (u64::from(room_type) << 16 | u64::from(nth + 1), first.plus(nth));
                Line {
                    seq,
                    from: night,
                    to: night,
                    ..self.world.line(RoomTypeIx(room_type), None, change)
                }
            };
            let allot = Allot {
                principal: Principal::Partner(partner),
                partner: PartnerId(partner),
                source: "benches-mirror".into(),
                lines: (0..nights).map(line).collect(),
            };
            self.send(vec![Command::plain(Verb::Allot(allot))]).await?;
        }
        Ok(())
    }

    /// Returns the index of the last entry.
    pub async fn book(&mut self, count: u64) -> anyhow::Result<u64> {
        let mut index = 0;
        for done in (0..count).step_by(TOGETHER as usize) {
            let commands = (0..TOGETHER.min(count - done)).flat_map(|_| self.booking()).collect();
            index = self.send(commands).await?;
        }
        Ok(index)
    }

    fn booking(&mut self) -> [Command; 3] {
        let mut hold = self.requests.draw();
        hold.id = HoldId(mint(self.node.now_ms().0, 0, hold.id.0 >> 16));
        let (id, principal) = (hold.id, hold.principal);
        let mut confirmed = confirm(&mut self.requests, Living { id, principal });
        if let Verb::Confirm(confirm) = &mut confirmed.verb {
            confirm.intent = Some(id.0);
        }
        let key = confirmed.idempotency.map_or(0, |it| it.key);
        let pay = BeginPayment {
            hold: id,
            principal,
            intent: id.0,
            key,
            expected_total: None,
            revive: false,
        };
        let origin = Origin { door: 1, address: 1, trace: key.to_be_bytes(), span: 0, actor: 0 };
        [self.requests.keyed(Verb::Hold(hold)), Command::plain(Verb::BeginPayment(pay)), confirmed]
            .map(|command| Command { origin: Some(origin.into()), ..command })
    }

    async fn send(&self, commands: Vec<Command>) -> anyhow::Result<u64> {
        let applied = self.node.submit_many(commands).await?.await?;
        let refusal = applied.outcomes.iter().find_map(|outcome| outcome.refusal());
        ensure!(refusal.is_none(), "refused: {refusal:?}");
        Ok(applied.index)
    }
}
