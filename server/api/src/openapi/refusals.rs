//! The error codes of each operation: those of all requests of its kind, and its own.
//!
//! The table of codes has their statuses and meanings. A test checks every error that the suite
//! sees against this list.

use std::collections::BTreeSet;

use holdfast_api_types::principal::Role;
use holdfast_api_types::problem::codes::{self, Known};
use holdfast_marketplace::permissions::{Access, Flag, Operation};
use serde_json::Value;

use super::has_parameter;
use super::operations::Resource;

type Codes = &'static [&'static str];

/// For every request.
const ALWAYS: Codes = &[
    "engine.age",
    "engine.behind",
    "engine.busy",
    "engine.no_leader",
    "engine.position",
    "engine.read",
    "internal.invariant",
    "rate.exceeded",
    "request.framing",
    "request.head_timeout",
    "request.head_too_large",
    "request.host",
    "request.malformed",
    "request.path",
    "request.timeout",
];
/// For requests that require authentication.
const CALLER: Codes = &[
    "auth.audience",
    "auth.critical",
    "auth.expired",
    "auth.forbidden",
    "auth.invalid",
    "auth.issuer_unavailable",
    "auth.missing",
    "auth.no_role",
    "auth.not_yet_valid",
    "auth.revoked",
    "auth.totp_not_set_up",
    "auth.unknown_key",
];
/// For requests that change something.
const WRITING: Codes = &[
    "capacity.reached",
    "capacity.share_reached",
    "engine.disk_full",
    "engine.not_configured",
    "engine.outcome_unknown",
    "engine.stopping",
    "request.too_large",
];
/// For requests with a body.
const BODY: Codes = &[
    "field.missing",
    "field.range",
    "request.body_timeout",
    "request.content_encoding",
    "request.media_type",
];
/// For requests with an idempotency key.
const KEY: Codes = &[
    "idempotency.capacity",
    "idempotency.in_flight",
    "idempotency.in_progress",
    "idempotency.invalid",
    "idempotency.key_reused",
    "idempotency.missing",
    "idempotency.share_reached",
];
/// For texts in bodies.
const TEXT: Codes = &[
    "text.forbidden_character",
    "text.invisible",
    "text.too_long",
    "text.too_many_marks",
    "text.too_short",
];
/// Why a stay cannot be booked.
const STAY: Codes = &[
    "inventory.insufficient",
    "inventory.too_large",
    "occupancy.too_many",
    "price.changed",
    "price.out_of_range",
    "promo.exhausted",
    "promo.not_valid",
    "promo.unknown",
    "rate.missing",
    "stay.closed",
    "stay.restricted",
    "currency.mismatch",
];
/// Errors in dates.
const DATES: Codes =
    &["date.invalid", "stay.beyond_horizon", "stay.in_past", "stay.too_long", "stay.too_short"];
/// Errors in a party.
const PARTY: Codes = &["field.unexpected", "list.too_long", "occupancy.too_few"];
/// Errors in the body of a hotel.
const HOTEL: Codes = &[
    "age_bands.invalid",
    "currency.unknown",
    "field.time",
    "hotel.currency_locked",
    "hotel.outside_province",
    "hotel.zone_locked",
    "list.too_long",
    "province.unknown",
    "state.conflict",
    "word.unknown",
    "zone.unknown",
];
/// Errors in the body of a rate plan.
const RATE_PLAN: Codes = &[
    "field.one_of",
    "field.required",
    "field.time",
    "list.too_long",
    "occupancy.invalid",
    "policy.order",
    "price.out_of_range",
    "rate_plan.cycle",
    "rate_plan.parent_unknown",
    "rate_plan.too_deep",
];
/// Errors in the body of a room type.
const ROOM_TYPE: Codes = &["list.too_long", "occupancy.contradiction", "word.unknown"];
/// For the code of a room type or a rate plan.
const CODE: Codes = &["code.taken", "engine.upgrading"];
/// Errors in the body of a promotion.
const PROMO: Codes = &[
    "currency.mismatch",
    "currency.unknown",
    "date.invalid",
    "date.order",
    "field.required",
    "hotel.not_found",
    "list.too_long",
    "partner.not_found",
    "promo.code_invalid",
];
/// Errors in the body of a block.
const BLOCK: Codes = &[
    "block.state",
    "date.invalid",
    "inventory.insufficient",
    "inventory.too_large",
    "list.duplicate",
    "list.length",
    "room_type.not_found",
    "stay.beyond_horizon",
    "stay.in_past",
    "stay.too_long",
    "stay.too_short",
    "state.conflict",
];
/// Errors in a guest's data.
const GUEST: Codes = &["email.invalid", "field.required", "field.time", "phone.invalid"];
/// For requests that say who pays.
const CAUSE: Codes = &["booking.state", "engine.upgrading", "payment.fee"];
const CHANGE: Codes = &["auth.forbidden", "booking.dates_fixed", "booking.too_large"];
/// Errors in the body of a hold.
const HOLD: Codes = &[
    "auth.forbidden",
    "block.not_found",
    "block.state",
    "engine.upgrading",
    "field.unexpected",
    "hotel.not_found",
    "list.length",
    "list.too_long",
    "payment.too_many_failures",
    "promo.code_invalid",
    "rate_plan.not_found",
    "reference.duplicate",
    "reference.limit",
    "room_type.not_found",
];
/// States of a hold that prevent an operation.
const HOLD_STATE: Codes = &[
    "hold.already_confirmed",
    "hold.confirming",
    "hold.expired",
    "hold.extension_limit",
    "hold.not_confirming",
    "hold.not_found",
    "hold.released",
    "hold.waitlist_waiting",
];
/// Errors in a search, besides those in its dates and its party.
const SEARCH: Codes = &[
    "currency.unknown",
    "destination.unknown",
    "hotel.not_found",
    "search.no_centre",
    "search.place",
    "word.unknown",
];
/// Why a booking cannot be paid.
const PAYMENT: Codes = &[
    "payment.declined",
    "payment.method_not_taken",
    "payment.method_unknown",
    "payment.requires_action",
    "payment.token_unknown",
    "payment.too_many_codes",
    "payment.unavailable",
    "payment.unknown",
];
/// Errors in a range of dates.
const SELECTION: &[&str] = &[
    "ari.too_many_streams",
    "field.required",
    "word.unknown",
    "hotel.not_found",
    "room_type.not_found",
];
const HISTORY: &[&str] = &["calendar.history_gone", "engine.upgrading", "instant.invalid"];
const RANGE: Codes = &["date.invalid", "date.order"];
/// For operations that check a password.
const PASSWORD: Codes = &["auth.disabled", "auth.invalid_credentials", "auth.locked"];
/// Errors in a role and its hotels.
const ASSIGNMENT: Codes =
    &["engine.upgrading", "field.unexpected", "hotel.not_found", "list.length"];

/// For operations that store or send a file.
const FILES: Codes = &["import.capacity", "import.storage", "import.too_many"];
const UPLOAD: Codes = &["upload.not_found", "upload.size"];
/// For operations that change the status of a hotel.
const HOTEL_STATE: Codes = &["hotel.incomplete", "hotel.state"];

/// The codes of one operation, in addition to those of its kind.
fn own(operation: Operation) -> &'static [Codes] {
    use Operation::*;
    match operation {
        SuggestDestinations => &[&["text.too_long"]],
        Search => &[DATES, PARTY, SEARCH],
        GetAvailability => {
            &[DATES, &["list.length", "list.too_long", "occupancy.too_few", "request.too_large"]]
        }
        CreateSavedSearch => &[DATES, PARTY, SEARCH, TEXT],
        GetOffers | ExplainStay => &[
            DATES,
            PARTY,
            RANGE,
            &["promo.code_invalid", "room_type.not_found", "rate_plan.not_found"],
        ],
        GetCalendar => &[RANGE],
        GetInventory => &[RANGE, HISTORY],
        FollowAvailability => &[RANGE, &["events.too_many"]],

        CreateHold => &[DATES, STAY, TEXT, HOLD, &["hold.not_found", "hold.quota_exceeded"]],
        CreateHolds | CreateBookings => &[&["list.length"]],
        ExtendHold | ReleaseHold => &[HOLD_STATE],
        JoinWaitlist => &[
            DATES,
            STAY,
            TEXT,
            HOLD,
            &["hold.quota_exceeded", "waitlist.limit", "waitlist.not_needed"],
        ],
        LeaveWaitlist => &[&["waitlist.state"]],
        CreateBooking => &[
            GUEST,
            TEXT,
            STAY,
            HOLD,
            HOLD_STATE,
            DATES,
            PAYMENT,
            &["booking.not_found", "hold.quota_exceeded", "reference.duplicate"],
        ],
        ChangeBooking => &[
            &["payment.method_not_taken"],
            CHANGE,
            GUEST,
            TEXT,
            STAY,
            DATES,
            CAUSE,
            &["hold.quota_exceeded"],
            &["list.length", "list.too_long", "rate_plan.not_found", "room_type.not_found"],
        ],
        ChangeRoom => &[
            &["payment.method_not_taken"],
            CHANGE,
            TEXT,
            STAY,
            DATES,
            CAUSE,
            &["field.required", "field.unexpected", "hold.quota_exceeded", "list.too_long"],
            &["rate_plan.not_found", "room.not_found", "room_type.not_found"],
        ],
        ResendConfirmation => &[&["auth.too_often", "booking.state", "field.missing"]],
        GiveUpRoom => &[CAUSE, TEXT, &["booking.too_large", "price.changed", "room.not_found"]],
        CancelBooking => &[CAUSE, TEXT, &["price.changed"]],
        ReportNoShow => &[CAUSE, TEXT],
        CheckIn | CheckOut | ConfirmTransfer | RejectClaim => &[&["booking.state"]],
        ClaimTransfer => {
            &[&["auth.too_often", "booking.state", "engine.upgrading", "field.required"]]
        }
        UndoDeskStep => &[&["booking.state", "engine.upgrading", "inventory.insufficient"]],
        EraseGuest => &[&[
            "booking.has_address",
            "user.has_bookings",
            "user.has_open_money",
            "user.not_found",
        ]],
        FindBookings => &[&["text.too_long"]],
        BeginVisit | ApproveAddition => &[&["engine.upgrading"]],
        LookUpBooking => &[&["email.invalid", "engine.upgrading"]],
        ReturnHotel => &[TEXT, &["engine.upgrading", "hotel.state"]],
        TakeDownAddition => &[TEXT, &["engine.upgrading"]],
        BeginTotp => &[PASSWORD, &["auth.totp_state", "user.not_found", "user.unverified"]],
        EnableTotp => &[&["auth.totp_invalid", "auth.totp_state", "user.not_found"]],
        DisableTotp => &[&["auth.too_often", "auth.totp_invalid", "user.not_found"]],
        UpdateMember => &[ASSIGNMENT, &["partner.last_owner"]],
        ListHotelBookings => {
            &[RANGE, WRITING, &["instant.invalid", "ari.too_many_streams", "text.too_long"]]
        }
        GetRatePlanHistory => &[RANGE, &["instant.invalid"]],
        GetDailyReport | GetPaceReport | GetSummaryReport => {
            &[RANGE, &["instant.invalid", "ari.too_many_streams"]]
        }

        RecordPayment | RecordRefund => &[&["booking.state", "payment.amount"]],
        GrantRefund | WriteOff => &[TEXT, &["booking.state", "engine.upgrading", "payment.amount"]],
        ReversePaymentStep => {
            &[TEXT, &["booking.state", "engine.upgrading", "payment.not_reversible"]]
        }
        EndPaymentStep => &[&["booking.state", "payment.unavailable", "payment.unknown"]],
        SetPaymentSettings => &[&["engine.upgrading", "payment.payee_invalid"]],
        ReceiveProviderWebhook => &[
            &["booking.not_found", "booking.state", "engine.upgrading", "request.body_timeout"],
            &["payment.provider_unknown", "payment.signature", "payment.unknown"],
        ],
        IssueReceipt => &[
            TEXT,
            &["engine.upgrading", "field.required", "field.unexpected"],
            &[
                "receipt.limit",
                "receipt.no_rate",
                "receipt.not_found",
                "receipt.nothing_new",
                "receipt.voided",
            ],
        ],
        VoidReceipt => &[&["receipt.limit"]],
        SetSeller | ReturnChange => &[TEXT],

        CreateHotel | UpdateHotel => {
            &[HOTEL, TEXT, &["email.invalid", "engine.upgrading", "phone.invalid"]]
        }
        ListAllHotels => &[&["partner.not_found", "text.too_long"]],
        SubmitHotel | SuspendHotel => &[HOTEL_STATE],
        ApproveHotel => &[HOTEL_STATE, &["partner.state", "precondition.failed"]],
        TransferHotel => &[HOTEL_STATE, &["partner.not_found", "partner.state"]],
        CreateRoomType | UpdateRoomType => &[ROOM_TYPE, TEXT, CODE, &["state.conflict"]],
        CreateRatePlan | UpdateRatePlan => &[RATE_PLAN, TEXT, CODE, &["state.conflict"]],
        DeleteRoomType | DeleteRatePlan => &[&["state.in_use", "hotel.incomplete"]],
        CreatePhoto => &[TEXT, &["import.storage", "photo.limit", "room_type.not_found"]],
        UpdatePhoto => &[TEXT, &["room_type.not_found"]],
        CreateBlock | UpdateBlock | ReleaseBlock => &[BLOCK, TEXT],
        CreatePromoCode => &[PROMO, &["promo.code_taken"]],
        ListPromoCodes => &[&["field.required", "partner.not_found"]],
        GetPromoCode | UpdatePromoCode | DeletePromoCode => {
            &[PROMO, &["field.immutable", "promo_code.not_found", "state.conflict"]]
        }
        GetTaxes => &[&["province.not_found"]],
        SetTaxes => &[&["date.invalid", "province.not_found", "taxes.empty"]],
        SetFxRates => &[
            TEXT,
            &["currency.unknown", "date.invalid", "fx.file", "fx.rate"],
            &["list.duplicate", "list.too_long"],
        ],

        WriteAri => {
            &[&["ari.too_many_streams", "currency.unknown", "hotel.not_found", "word.unknown"]]
        }
        ReadAri => &[RANGE, SELECTION, HISTORY],
        GetAriDigest => &[RANGE, SELECTION],
        RestoreCalendar => &[RANGE, HISTORY, &["calendar.refused", "precondition.failed"]],
        UndoImport => &[
            HISTORY,
            &[
                "calendar.refused",
                "field.range",
                "hotel.not_found",
                "import.running",
                "precondition.failed",
            ],
        ],
        GetAriSource => &[&["not_found"]],
        EditCalendar => &[
            RANGE,
            &[
                "calendar.refused",
                "calendar.row_unknown",
                "calendar.warning",
                "precondition.failed",
            ],
        ],
        UndoCalendarEdit => {
            &[&["calendar.refused", "calendar.undo_invalid", "precondition.failed"]]
        }
        CreateImport => &[
            FILES,
            UPLOAD,
            &["currency.unknown", "engine.upgrading", "precondition.failed", "upload.missing"],
        ],
        GetImportReport => &[FILES, &["import.file_lost", "import.running"]],
        CreateUpload => &[FILES],
        SendUpload => &[FILES, UPLOAD],

        Register => {
            &[&["password.common"], TEXT, &["auth.email_taken", "auth.too_often", "email.invalid"]]
        }
        SignIn => &[
            PASSWORD,
            &["auth.too_often", "auth.totp_invalid", "auth.totp_required", "email.invalid"],
        ],
        RefreshTokens => &[&["auth.refresh_reused", "auth.revoked", "auth.too_often"]],
        SignOut => &[&["auth.too_often", "session.not_found"]],
        ChangePassword => &[&["password.common"], PASSWORD, TEXT, &["user.not_found"]],
        RequestPasswordReset => &[&["email.invalid"]],
        ResetPassword => &[&["password.common"], TEXT, &["auth.disabled", "token.invalid"]],
        VerifyEmail => {
            &[PASSWORD, &["auth.email_taken", "auth.revoked", "field.required", "token.invalid"]]
        }
        ChangeEmail => &[
            PASSWORD,
            TEXT,
            &["auth.email_taken", "auth.too_often", "auth.totp_invalid", "auth.totp_required"],
            &["email.invalid", "user.not_found"],
        ],
        ResendVerification => &[&["auth.too_often", "user.not_found"]],
        Unsubscribe => &[&["token.invalid"]],
        GetProfile | ListSessions => &[&["user.not_found"]],
        UpdateProfile => &[TEXT, &["user.not_found"]],
        EraseAccount => &[
            &["partner.last_owner", "user.has_bookings", "user.has_open_money"],
            &["user.not_found", "user.unverified"],
        ],
        CreatePartner => {
            &[TEXT, &["auth.too_often", "user.has_role", "user.not_found", "user.unverified"]]
        }
        ListPartners => &[&["text.too_long"]],
        GetPartner => &[&["partner.not_found"]],
        RemoveMember => &[&["partner.last_owner"]],
        CreateInvitation => &[ASSIGNMENT, &["email.invalid", "auth.too_often"]],
        AcceptInvitation => &[
            &["password.common"],
            PASSWORD,
            TEXT,
            &["auth.totp_required"],
            &["auth.email_taken", "field.required", "invitation.not_found", "user.has_role"],
        ],
        CreateAgentKey => &[TEXT, &["engine.upgrading", "instant.invalid"]],
        CreateApiKey => &[ASSIGNMENT, TEXT, &["instant.invalid", "list.length"]],
        ListUsers => &[&["email.invalid", "partner.not_found"]],

        ListEvents => &[&["events.gone", "events.too_many", "hotel.not_found", "word.unknown"]],
        SearchAudit => &[RANGE, &["instant.invalid", "word.unknown"]],
        CreateWebhook | UpdateWebhook => {
            &[&["engine.upgrading", "list.length", "url.forbidden", "url.invalid", "word.unknown"]]
        }
        TestWebhook => &[&["webhook.busy"]],
        Redeliver => &[&["delivery.not_found", "webhook.busy"]],
        _ => &[],
    }
}

/// The rows of all codes that an operation can return, sorted by code.
pub fn codes_of(operation: Operation, described: &Value) -> Vec<&'static Known> {
    let mut parameters = described["parameters"].as_array().into_iter().flatten();
    let has_query = parameters.any(|it| it["in"] == "query" && it["name"] != "lang");
    let is_for_partners = operation.access().roles().is_some_and(|it| it.contains(&Role::Partner));
    let of_kind: &[(bool, Codes)] = &[
        (true, ALWAYS),
        // Every operation refuses unknown query parameters, and an invalid `lang`.
        (true, &["field.duplicate", "field.invalid", "field.unknown", "request.invalid"]),
        (has_query, &["field.missing", "field.range"]),
        (operation.access() != Access::Open, CALLER),
        (operation.has(Flag::OwnAccounts) || operation.has(Flag::Visitors), &["auth.external"]),
        // Releases before 0.3.0 refuse them with an external issuer.
        (operation.path().contains("/invitations"), &["auth.external"]),
        (operation.needs_approval() && is_for_partners, &["partner.pending", "partner.suspended"]),
        (!operation.is_read(), WRITING),
        (operation.has(Flag::Sensitive), &["auth.sign_in_again"]),
        (operation.is_write_of_agents(), &["engine.upgrading"]),
        (described.get("requestBody").is_some(), BODY),
        (has_parameter(described, "cursor"), &["cursor.invalid"]),
        (has_parameter(described, "Idempotency-Key"), KEY),
        (has_parameter(described, "If-Match"), &["precondition.failed", "precondition.required"]),
    ];
    let of_kind = of_kind.iter().filter(|(applies, _)| *applies).map(|(_, group)| group);
    let mut all: BTreeSet<&str> =
        of_kind.chain(own(operation)).copied().flatten().copied().collect();
    all.extend(Resource::of(operation.path()).map(|resource| resource.not_found));
    let row = |code: &str| codes::problem(code).unwrap_or_else(|| panic!("no row for {code}"));
    all.into_iter().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_code_has_a_row_with_a_status() {
        let document = crate::document();
        for operation in Operation::ALL {
            let method = operation.method().as_str().to_lowercase();
            for row in codes_of(*operation, &document["paths"][operation.path()][method]) {
                assert!(!row.statuses.is_empty(), "{}", row.code);
            }
        }
    }
}
