//! Ids in paths and searches.
//!
//! A path may contain a secret, such as the token of an invitation, or whatever a client typed.
//! **Invariant:** only the well-formed id of a known kind is taken from it.

use std::borrow::Cow;

use holdfast_engine::ids::{
    ApiKeyId, BlockId, BookingId, ChangeId, HoldId, HotelId, ImportId, InvitationId, PartnerId,
    RatePlanId, RoomTypeId, SessionId, UserId, WaitId,
};

/// The bits of an id such as `htl_…`, whatever its kind.
pub(crate) fn bits(text: &str) -> Option<u128> {
    let bits = match text.split_once('_')?.0 {
        BlockId::PREFIX => text.parse().map(|BlockId(bits)| bits),
        BookingId::PREFIX => text.parse().map(|BookingId(bits)| bits),
        HoldId::PREFIX => text.parse().map(|HoldId(bits)| bits),
        HotelId::PREFIX => text.parse().map(|HotelId(bits)| bits),
        PartnerId::PREFIX => text.parse().map(|PartnerId(bits)| bits),
        RatePlanId::PREFIX => text.parse().map(|RatePlanId(bits)| bits),
        RoomTypeId::PREFIX => text.parse().map(|RoomTypeId(bits)| bits),
        UserId::PREFIX => text.parse().map(|UserId(bits)| bits),
        WaitId::PREFIX => text.parse().map(|WaitId(bits)| bits),
        ApiKeyId::PREFIX => text.parse().map(|ApiKeyId(bits)| bits),
        ChangeId::PREFIX => text.parse().map(|ChangeId(bits)| bits),
        ImportId::PREFIX => text.parse().map(|ImportId(bits)| bits),
        InvitationId::PREFIX => text.parse().map(|InvitationId(bits)| bits),
        SessionId::PREFIX => text.parse().map(|SessionId(bits)| bits),
        _ => return None,
    };
    bits.ok()
}

/// The bits of what an operator searches for: an id, or a trace id.
pub fn searched(text: &str) -> Option<u128> {
    bits(text).or_else(|| u128::from_str_radix(text, 16).ok().filter(|_| text.len() == 32))
}

/// The path as it may be recorded: its `route`, with the id in the place of `{id}`.
pub fn safe_path<'a>(route: &'a str, path: &str) -> Cow<'a, str> {
    let mut parts = route.split('/').zip(path.split('/'));
    match parts.find(|(name, _)| *name == "{id}") {
        Some((name, id)) if bits(id).is_some() => route.replacen(name, id, 1).into(),
        _ => route.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_well_formed_id_in_the_place_of_an_id_is_taken_from_a_path() {
        let id = HoldId(7).to_string();
        let path = format!("/v1/holds/{id}/extend");
        assert_eq!(safe_path("/v1/holds/{id}/extend", &path), path);
        for (route, path) in [
            ("/v1/holds/{id}", "/v1/holds/hold_kanokwan".to_owned()),
            ("/v1/keys/{id}", format!("/v1/keys/{}", id.replace("hold", "hfk"))),
            ("/v1/auth/invitations/{token}/accept", format!("/v1/auth/invitations/{id}/accept")),
        ] {
            assert_eq!(safe_path(route, &path), route);
        }
    }
}
