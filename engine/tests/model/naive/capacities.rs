//! The bounds that differ between the rules, in the model: guests with a key, and an organisation's
//! share of idempotency keys. The engine runs with these low values, so that traffic reaches them.

use holdfast_engine::refusal::Cap;
use holdfast_engine::registry::{CAPACITIES, Key, Value};
use holdfast_engine::{Bounds, Code, codec};

use super::Model;
use crate::world::answer::{Answer, No};

const GUESTS: usize = 6;
const KEYS_PER_ORGANISATION: usize = 3;
const RAISED_GUESTS: Key = Key { table: CAPACITIES, id: 262 };

impl Model {
    /// The bounds of the engine that this model describes.
    pub fn bounds() -> Bounds {
        let mut bounds = Bounds { guests: GUESTS, ..Bounds::default() };
        bounds.shares.keys.organisation = KEYS_PER_ORGANISATION;
        bounds
    }

    pub(super) fn has_room_for_guest(&self, guest: u128) -> bool {
        let most = GUESTS.max(self.setting(RAISED_GUESTS).unwrap_or(0) as usize);
        !self.has_rules(2) || self.guest_keys.contains_key(&guest) || self.guest_keys.len() < most
    }

    /// Refuses a new key whose owner has its share in memory. The first 40 bits of a key are its
    /// owner, and the first two of those say what kind of owner it is.
    pub(super) fn over_key_share(&self, key: u128) -> Option<Answer> {
        let most = match key >> 126 {
            0b11 => 4_096,
            0b10 if self.has_rules(2) => 8 * KEYS_PER_ORGANISATION,
            0b10 => KEYS_PER_ORGANISATION,
            _ => return None,
        };
        let owned = self.keys.keys().filter(|&&other| other >> 88 == key >> 88).count();
        let refusal = No { cap: Some(Cap::KeysKept), ..Code::KeysShare.into() };
        (owned >= most).then_some(Answer::Refused(refusal))
    }

    /// A capacity is written alone, for ever, not below its last value and within its ceiling.
    pub(super) fn respects_capacities(&self, writes: &[(Key, Option<Value>)]) -> bool {
        if writes.iter().all(|(key, _)| key.table != CAPACITIES) {
            return true;
        }
        let [(key, Some(Value { bytes, expires_ms: None }))] = writes else { return false };
        let ceiling: u32 = match key.id {
            256 => 1 << 22,
            257 => 1 << 24,
            258 => 1 << 25,
            259 => u32::MAX,
            0..=255 | 260..=264 => 256_000_000,
            _ => return false,
        };
        let allowed = self.setting(*key).unwrap_or(0)..=ceiling;
        self.has_rules(2) && codec::decode::<u32>(bytes).is_ok_and(|to| allowed.contains(&to))
    }
}
