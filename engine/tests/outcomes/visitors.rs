//! Guests without an account share the quota of their network, and nothing else.

use holdfast_engine::command::{Hold, Release};
use holdfast_engine::ids::HoldId;
use holdfast_engine::limits::QUOTA_HOLDS;
use holdfast_engine::{Code, Principal, Verb, visitor};

use super::decisions::second_rules;
use super::ledgers::verified;
use super::{Is::*, play};
use crate::world::{MINUTE, World, stay};

fn guest(network: u64, session: u32) -> Principal {
    Principal::Guest(visitor::id(network, u128::from(session) << 80))
}

#[test]
fn visitors_of_one_network_share_a_quota_but_not_their_holds() {
    verified(|| {
        let (mut world, product) = World::open(50);
        world.run(second_rules());
        let mut hold = |network, session: u32| {
            let wish = world.wish(product, stay(3, 1), 1);
            Verb::Hold(Hold {
                id: HoldId(session.into()),
                principal: guest(network, session),
                ..wish
            })
        };
        let release = |principal| Verb::Release(Release { hold: HoldId(1), principal });
        let mut rows: Vec<_> =
            (1..=QUOTA_HOLDS).map(|session| (0, hold(1, session), Held)).collect();
        rows.extend([
            (0, hold(1, 101), No(Code::QuotaExceeded)),
            (0, hold(2, 102), Held),
            (0, release(guest(1, 2)), No(Code::NotFound)),
            (0, release(guest(1, 1)), Changed),
            (0, hold(1, 103), Held),
            (15 * MINUTE - 1, hold(1, 104), No(Code::QuotaExceeded)),
            (1, hold(1, 105), Held),
        ]);
        play(&mut world, rows);
    });
}

#[test]
fn the_id_of_a_visitor_keeps_its_layout() {
    let id = visitor::id(0xF123_4567, u128::MAX);
    assert_eq!(id, 0xFFFF_FFFF_FFFF_8123_4567_7669_735F_0000);
    assert_eq!(visitor::quota_holder(id), 0x8123_4567_7669_735F_0000);
    for other in [id ^ (1 << 76), id ^ (1 << 16)] {
        assert_eq!(visitor::quota_holder(other), other);
    }
}
