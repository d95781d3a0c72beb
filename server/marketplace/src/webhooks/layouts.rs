//! The bytes of stored records never change: a node must read what earlier builds have written.

use holdfast_engine::codec::{Encode, decode, encode};

use super::endpoint::{Endpoint, Listed, Reason};
use super::log::Page;
use super::progress::{Floor, Progress};
use crate::registry::Row;
use crate::webhooks::dial::Failure;

const POSITION: (u64, u32) = (20, 21);

#[track_caller]
fn read<R: Row>(table: u8, fields: impl Encode) -> R {
    assert_eq!(R::TABLE as u8, table);
    decode(&encode(&fields)).unwrap()
}

#[test]
fn a_stored_webhook_stays_readable() {
    let set_up = (1u128, 2u128, 3u32, ("key", "url"), vec!["hold.*"], Some(2u32), 4u32);
    let rest = (5u128, Some((6u128, 7u64)), 8u64, POSITION, vec![(9u64, 10u128, "hold.created")]);
    let it: Endpoint = read(19, (set_up, rest));
    assert_eq!([it.id, it.partner.0, it.salt, it.requests[0].delivery], [1, 2, 5, 10]);
    assert_eq!((it.version, it.epoch, it.disabled), (3, 4, Some(Reason::Gone)));
    assert_eq!(read::<Listed>(20, vec![1u128]).0, [1]);
}

#[test]
fn stored_progress_stays_readable() {
    let breaker = Some((1u64, 2u32, 3u64));
    let it: Progress = read(21, (POSITION, vec![POSITION], true, breaker, 4u32, 5u64, 6u64));
    assert_eq!([it.after.index, it.breaker.unwrap().retry_ms.0], [20, 3]);
    assert_eq!([it.requests, it.attempts], [5, 6]);
    let attempt = (1u64, 2u128, "hold.created", true, 3u64, 4u32, (1u32, 3u32));
    let page: Page = read(22, vec![attempt]);
    assert_eq!((page.0[0].at_ms.0, page.0[0].result), (3, Err(Failure::Forbidden)));
    assert_eq!(read::<Floor>(23, (1u128, POSITION)).position.ordinal, 21);
}
