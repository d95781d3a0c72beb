//! The bytes of stored records never change: a node must read what earlier builds have written.

use holdfast_engine::booking::ledger::State;
use holdfast_engine::codec::{decode, encode};
use holdfast_engine::ids::{HotelId, RoomTypeId, UserId};

use super::decisions::Decision;
use super::letter::{Content, Dead, Event, Fault, Followed, Letter};
use super::notes::Action;
use crate::accounts::Written;
use crate::registry::Row;

#[test]
fn stored_mails_stay_readable() {
    assert_eq!([Letter::TABLE, Dead::TABLE, Followed::TABLE].map(|it| it as u8), [24, 25, 26]);
    let letter = ((1u32, 2u128, 2u32, Some(3u128)), 4u64, Some((5u64, 6u32, 7u64)));
    let dead: Dead = decode(&encode(&(letter, (0u32, 550u16), 8u64))).unwrap();
    assert!(matches!(dead.letter.content, Content::Booking { event: Event::Cancelled, .. }));
    assert_eq!((dead.letter.queued_ms.0, dead.fault, dead.at_ms.0), (4, Fault::Refused(550), 8));
    let offer = decode(&encode(&(2u32, 1u128, 2u128))).unwrap();
    assert!(matches!(offer, Content::Offer { hold, .. } if { hold.0 } == 1));
    let texts = ("to", 0u32, "subject", "text", "token", "closing");
    let written: Written = decode(&encode(&texts)).unwrap();
    assert_eq!([written.to, written.subject, written.token], ["to", "subject", "token"]);
    assert_eq!(decode::<Followed>(&encode(&(1u64, 2u32))).unwrap().0.ordinal, 2);
}

#[test]
fn mails_that_the_first_rules_lack_have_their_tags_and_say_so() {
    let step: Content = decode(&encode(&(6u32, 1u128, 2u8, 2u32, Some(3u128)))).unwrap();
    assert!(matches!(step, Content::Step { number: 2, state: State::Failed, .. }));
    let note: Content = decode(&encode(&(7u32, 1u128, 2u128, 2u32, "5", Some(3u128)))).unwrap();
    assert!(matches!(note, Content::Note { action: Action::Disputed, .. }));
    let booking =
        |event: u32| -> Content { decode(&encode(&(1u32, 2u128, event, Some(3u128)))).unwrap() };
    let known = [step, note, booking(3), booking(2)].map(|it| it.is_of_first_rules());
    assert_eq!(known, [false, false, false, true]);
}

#[test]
fn decisions_keep_their_layout() {
    let mail =
        Content::Decision { hotel: HotelId(1), decision: Decision::Approved, owner: UserId(2) };
    assert_eq!(encode(&mail), encode(&(8u32, 1u128, 0u32, 2u128)));
    assert!(!mail.is_of_first_rules());
    assert_eq!(encode(&Decision::Suspended), encode(&1u32));
    assert_eq!(encode(&Decision::Returned { reason: "a".into() }), encode(&(2u32, "a")));
    let taken_down = Decision::TakenDown { room_type: Some(RoomTypeId(1)), reason: "a".into() };
    assert_eq!(encode(&taken_down), encode(&(3u32, Some(1u128), "a")));
}
