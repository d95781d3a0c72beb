//! The encoding of requests for their fingerprints.
//!
//! A retry may reach a node with the next release, which must recognise the request.

use holdfast_api_types::agent_key::AgentKeyBody;
use holdfast_api_types::api_key::ApiKeyBody;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::block::BlockBody;
use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::cause::NoShowBody;
use holdfast_api_types::change::ChangeBody;
use holdfast_api_types::digest::first_128;
use holdfast_api_types::hold::{ExtendBody, HoldBody};
use holdfast_api_types::hotel::HotelBody;
use holdfast_api_types::import::UploadBody;
use holdfast_api_types::language::Language;
use holdfast_api_types::moderation::ReturnBody;
use holdfast_api_types::organisation::{InvitationBody, PartnerBody, TransferBody, partner_id};
use holdfast_api_types::payment::claim::ClaimBody;
use holdfast_api_types::payment::{AmountBody, CorrectionBody, ReversalBody};
use holdfast_api_types::photo::PhotoBody;
use holdfast_api_types::promo::PromoBody;
use holdfast_api_types::rate_plan::RatePlanBody;
use holdfast_api_types::receipt::{ReceiptBody, VoidBody};
use holdfast_api_types::room::RoomChangeBody;
use holdfast_api_types::room_type::RoomTypeBody;
use holdfast_api_types::saved_search::SavedSearchBody;
use holdfast_api_types::webhook::WebhookBody;
use holdfast_engine::codec::{Encode, encode};
use holdfast_engine::ids::{UploadId, UserId};
use holdfast_engine::money::Currency;
use holdfast_http::idempotency::{HEADER, MEANINGS};
use holdfast_marketplace::imports::Reading;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// For the example of each body with a key: the first 64 bits of the digest of its meaning.
const KNOWN: &[(&str, u64)] = &[
    ("patch /v1/bookings/{id}", 0xfc9c_67ae_0ec0_7591),
    ("patch /v1/bookings/{id}/rooms/{number}", 0x771c_dec4_22a1_b604),
    ("post /v1/admin/additions/{id}/take-down", 0xce57_1d46_2a59_79be),
    ("post /v1/admin/agent-keys", 0xcf84_494e_ec3c_64eb),
    ("post /v1/admin/changes/{id}/return", 0x1627_db8f_7ff4_8ffe),
    ("post /v1/admin/hotels/{id}/return", 0xce57_1d46_2a59_79be),
    ("post /v1/admin/hotels/{id}/transfer", 0xee5c_5f42_6025_047c),
    ("post /v1/bookings", 0xd2c9_6fca_15fc_d2cb),
    ("post /v1/bookings/{id}/no-show", 0x0a9a_4714_bdc5_9961),
    ("post /v1/bookings/{id}/payment/claim", 0x98ba_e31e_2b4c_dabe),
    ("post /v1/bookings/{id}/payment/received", 0x7c8a_c4d7_1826_7449),
    ("post /v1/bookings/{id}/payment/refunded", 0x7c8a_c4d7_1826_7449),
    ("post /v1/bookings/{id}/payment/steps/{n}/reverse", 0xcba5_252f_e929_eda3),
    ("post /v1/bookings/{id}/payment/write-off", 0xc544_cf16_af22_b3f7),
    ("post /v1/bookings/{id}/receipts", 0xd954_0475_7afb_66e3),
    ("post /v1/bookings/{id}/refunds", 0x4dd8_3ab5_b27e_31d6),
    ("post /v1/holds", 0x7b19_a10a_039e_47c6),
    ("post /v1/holds/{id}/extend", 0xe5dd_a423_dd03_6f77),
    ("post /v1/hotels", 0x070c_76b2_d35f_45d9),
    ("post /v1/hotels/{id}/blocks", 0x73c5_e902_c21e_f44f),
    ("post /v1/hotels/{id}/inventory/import", 0xbf29_f7e5_b5b0_64f1),
    ("post /v1/hotels/{id}/photos", 0xa7fc_6c49_c8c1_4d0c),
    ("post /v1/hotels/{id}/room-types", 0xcca0_86ec_932e_9b25),
    ("post /v1/imports/uploads", 0x96de_a9e8_fbd1_2aa8),
    ("post /v1/me/saved-searches", 0x9818_d562_1495_0557),
    ("post /v1/partner", 0xf1c4_9bf2_1bf4_e034),
    ("post /v1/partner/api-keys", 0x8e8a_55e0_3bd2_cd33),
    ("post /v1/partner/invitations", 0x0e61_6f82_8ce4_33c5),
    ("post /v1/promo-codes", 0xa15b_f883_6c7d_0f70),
    ("post /v1/receipts/{id}/void", 0xb18b_177d_8d4a_a482),
    ("post /v1/room-types/{id}/rate-plans", 0xe8d4_f31c_c3f1_8858),
    ("post /v1/waitlist", 0x7b19_a10a_039e_47c6),
    ("post /v1/webhooks", 0x378d_4bfc_83e1_ad76),
];

/// The meaning of the example of an operation's body; `None` without a body.
fn meaning(operation: &str, example: &Value) -> Option<Vec<u8>> {
    fn read<T: DeserializeOwned>(example: &Value) -> T {
        serde_json::from_value(example.clone()).unwrap()
    }
    fn bytes(meaning: &impl Encode) -> Option<Vec<u8>> {
        Some(encode(meaning))
    }
    match operation {
        "post /v1/hotels" => bytes(&read::<HotelBody>(example).meaning().unwrap()),
        "post /v1/hotels/{id}/room-types" => {
            bytes(&read::<RoomTypeBody>(example).meaning().unwrap())
        }
        "post /v1/room-types/{id}/rate-plans" => {
            bytes(&read::<RatePlanBody>(example).meaning().unwrap())
        }
        "post /v1/hotels/{id}/blocks" => {
            bytes(&read::<BlockBody>(example).check().unwrap().meaning())
        }
        "post /v1/promo-codes" => bytes(&read::<PromoBody>(example).check().unwrap().meaning()),
        "post /v1/holds" => bytes(&read::<HoldBody>(example).check().unwrap().meaning()),
        // Like a hold, but with another limit of its duration.
        "post /v1/waitlist" => {
            let body = HoldBody { ttl_s: None, ..read(example) };
            bytes(&body.check().unwrap().meaning())
        }
        "post /v1/holds/{id}/extend" => bytes(&read::<ExtendBody>(example).check().unwrap()),
        "post /v1/bookings" => bytes(&read::<BookingBody>(example).check().unwrap().meaning()),
        "patch /v1/bookings/{id}" => bytes(&read::<ChangeBody>(example).check().unwrap().meaning()),
        "patch /v1/bookings/{id}/rooms/{number}" => {
            bytes(&read::<RoomChangeBody>(example).check(1).unwrap().meaning())
        }
        "post /v1/bookings/{id}/no-show" => bytes(&read::<NoShowBody>(example).check().unwrap()),
        "post /v1/bookings/{id}/refunds" | "post /v1/bookings/{id}/payment/write-off" => {
            bytes(&read::<CorrectionBody>(example).check().unwrap())
        }
        "post /v1/bookings/{id}/payment/steps/{n}/reverse" => {
            bytes(&read::<ReversalBody>(example).check().unwrap())
        }
        "post /v1/bookings/{id}/payment/received" | "post /v1/bookings/{id}/payment/refunded" => {
            bytes(&read::<AmountBody>(example).check().unwrap().meaning())
        }
        "post /v1/bookings/{id}/payment/claim" => {
            bytes(&read::<ClaimBody>(example).check().unwrap())
        }
        "post /v1/bookings/{id}/receipts" => bytes(&read::<ReceiptBody>(example).check().unwrap()),
        "post /v1/receipts/{id}/void" => bytes(&read::<VoidBody>(example).reason),
        "post /v1/me/saved-searches" => {
            bytes(&(UserId(1), read::<SavedSearchBody>(example).check().unwrap().0))
        }
        "post /v1/partner" => bytes(&read::<PartnerBody>(example).check().unwrap()),
        "post /v1/admin/agent-keys" => bytes(&read::<AgentKeyBody>(example).check().unwrap()),
        "post /v1/partner/api-keys" => bytes(&read::<ApiKeyBody>(example).check().unwrap().0),
        "post /v1/partner/invitations" => {
            bytes(&read::<InvitationBody>(example).check(Language::En).unwrap().meaning())
        }
        "post /v1/admin/changes/{id}/return" => {
            bytes(&read::<ReturnBody>(example).check().unwrap())
        }
        "post /v1/admin/hotels/{id}/return" | "post /v1/admin/additions/{id}/take-down" => {
            bytes(&read::<ReturnBody>(example).reason().unwrap())
        }
        "post /v1/admin/hotels/{id}/transfer" => {
            bytes(&partner_id(&read::<TransferBody>(example).partner).unwrap())
        }
        "post /v1/hotels/{id}/inventory/import" => {
            let upload: UploadId = example["object"].as_str().unwrap().parse().unwrap();
            let reading = Reading::new("gzip", Some(Currency::THB), Some(DateOrder::Dmy)).unwrap();
            Some(holdfast_marketplace::imports::meaning(&upload, &reading, true))
        }
        "post /v1/hotels/{id}/photos" => bytes(&read::<PhotoBody>(example).check().unwrap()),
        "post /v1/imports/uploads" => bytes(&read::<UploadBody>(example).meaning()),
        "post /v1/webhooks" => {
            bytes(&read::<WebhookBody>(example).check(|_| true).unwrap().meaning())
        }
        _ => {
            assert_eq!(*example, json!({}), "{operation} takes a body and a key: add it here");
            None
        }
    }
}

fn takes_key(operation: &Value) -> bool {
    let parameters = operation["parameters"].as_array().into_iter().flatten();
    let mut names = parameters.filter_map(|parameter| parameter["name"].as_str());
    names.any(|name| name.eq_ignore_ascii_case(HEADER.as_str()))
}

#[test]
fn a_no_show_without_options_means_what_it_did_without_a_body() {
    assert_eq!(meaning("post /v1/bookings/{id}/no-show", &json!({})), Some(encode(&())));
}

#[test]
fn a_retry_during_an_upgrade_is_the_same_request() {
    let mut now = Vec::new();
    for (path, item) in crate::document()["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let example = &operation["requestBody"]["content"]["application/json"]["example"];
            if !takes_key(operation) || example.is_null() {
                continue;
            }
            let name = format!("{method} {path}");
            if let Some(bytes) = meaning(&name, example) {
                let digest = first_128(&blake3::hash(&bytes)) >> 64;
                now.push((name, u64::try_from(digest).unwrap()));
            }
        }
    }
    now.sort();
    let known: Vec<_> = KNOWN.iter().map(|(name, digest)| ((*name).to_owned(), *digest)).collect();
    assert!(
        now == known,
        "What requests mean is put into other bytes than before. If a release has them, raise `MEANINGS` (now \
         {MEANINGS}), so that its fingerprints are not compared with new ones. Then write these down:\n{now:#x?}",
    );
}
