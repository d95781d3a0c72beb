//! The JSON bodies of the doors. The input is the name of a body's type, a space, and the body.
//!
//! A refusal is a documented and bounded problem in both languages, and a 400 exactly if the body is
//! not JSON. A catalogue entry that passes its check is well-formed for the engine, and means the
//! same when a client reads it and sends it back.

use holdfast_api_types::account::{
    EmailBody, ForgotBody, PasswordBody, ProfileBody, RefreshBody, RegisterBody, ResetBody,
    SignInBody, SignOutBody, UnsubscribeBody, VerifyBody, check_email, check_name, check_password,
};
use holdfast_api_types::agent_key::AgentKeyBody;
use holdfast_api_types::api_key::ApiKeyBody;
use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::batch::parse_batch;
use holdfast_api_types::block::{BlockBody, BlockPatch};
use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::calendar::edit::{CalendarEditBody, CalendarUndoBody};
use holdfast_api_types::calendar::restore::{CalendarRestoreBody, RestoreParams};
use holdfast_api_types::cause::NoShowBody;
use holdfast_api_types::change::ChangeBody;
use holdfast_api_types::check::Check;
use holdfast_api_types::contact::Contact;
use holdfast_api_types::fx::{FxBody, ecb};
use holdfast_api_types::hold::{ExtendBody, HoldBody};
use holdfast_api_types::hotel::HotelBody;
use holdfast_api_types::import::{ObjectBody, UploadBody};
use holdfast_api_types::json::parse;
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::{PROBLEM_ERRORS_MAX, PROBLEM_TEXT_CHARS_MAX};
use holdfast_api_types::moderation::{ApprovalBody, ReturnBody};
use holdfast_api_types::organisation::{
    AcceptBody, InvitationBody, MemberBody, PartnerBody, TransferBody, partner_id,
};
use holdfast_api_types::payment::claim::ClaimBody;
use holdfast_api_types::payment::{AmountBody, CorrectionBody, PaymentSettings, ReversalBody};
use holdfast_api_types::photo::{PhotoBody, PhotoPatch};
use holdfast_api_types::problem::{Problem, codes};
use holdfast_api_types::promo::PromoBody;
use holdfast_api_types::rate_plan::RatePlanBody;
use holdfast_api_types::receipt::{ReceiptBody, SellerBody, VoidBody};
use holdfast_api_types::room::RoomChangeBody;
use holdfast_api_types::room_type::RoomTypeBody;
use holdfast_api_types::saved_search::SavedSearchBody;
use holdfast_api_types::search::availability::AvailabilityBody;
use holdfast_api_types::tax::TaxesBody;
use holdfast_api_types::totp::{TotpBody, TotpCodeBody};
use holdfast_api_types::visitor::LookupBody;
use holdfast_api_types::webhook::{WebhookBody, WebhookPatch};
use holdfast_engine::command::{AddHotel, AddRatePlan, AddRoomType};
use holdfast_engine::ids::{HotelId, RatePlanId, RatePlanIx, RoomTypeId};
use holdfast_engine::{Code, Verb};
use serde::Serialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use crate::target::{MIB, Target};
use crate::world::{OWNER, PARTNER, Product, World};

/// Most of the memory is for the numbering plans of telephones, which are loaded once.
pub const TARGET: Target = Target { name: "bodies", seeds, check, memory_max: 64 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    include_str!("../../seeds/bodies.txt").lines().map(Vec::from).collect()
}

fn check(input: &[u8]) -> bool {
    let Some(space) = input.iter().position(|byte| *byte == b' ') else { return false };
    let (name, body) = (&input[..space], &input[space + 1..]);
    if name == b"EcbFile" {
        // A seed is one line, so `|` stands for a line break.
        let file: Vec<u8> = body.iter().map(|&it| if it == b'|' { b'\n' } else { it }).collect();
        return ecb::read(&file).map_err(check_problem).is_ok();
    }
    let is_json =
        str::from_utf8(body).is_ok_and(|text| serde_json::from_str::<IgnoredAny>(text).is_ok());
    match read(name, body) {
        Ok(is_known) => {
            assert!(is_json || !is_known, "invalid JSON is accepted");
            is_known
        }
        Err(problem) => {
            assert_eq!(problem.status == 400, !is_json, "{problem:?}");
            check_problem(problem);
            false
        }
    }
}

/// Parses a batch, and checks each of its items.
fn batch<T: DeserializeOwned>(
    body: &[u8],
    check_item: impl Fn(&T) -> Result<(), Problem>,
) -> Result<(), Problem> {
    for item in parse_batch::<T>(body)? {
        if let Err(problem) = item.and_then(|item| check_item(&item.body)) {
            check_problem(problem);
        }
    }
    Ok(())
}

/// Parses and checks a body as its door does. Returns false if no type has this name.
fn read(name: &[u8], body: &[u8]) -> Result<bool, Problem> {
    let email = |text: &str| Check::one(|check| check_email(text, check));
    let password = |text: &str| Check::one(|check| check_password("/password", text, check));
    match name {
        b"AcceptBody" => {
            let body = parse::<AcceptBody>(body)?;
            body.password.as_deref().map(password).transpose()?;
            Check::one(|check| body.name.map(|name| check_name(&name, check)))?;
        }
        b"AgentKeyBody" => _ = parse::<AgentKeyBody>(body)?.check()?,
        b"ApiKeyBody" => _ = parse::<ApiKeyBody>(body)?.check()?,
        b"AmountBody" => _ = parse::<AmountBody>(body)?.check()?,
        b"CorrectionBody" => _ = parse::<CorrectionBody>(body)?.check()?,
        b"NoShowBody" => _ = parse::<NoShowBody>(body)?.check()?,
        b"ReversalBody" => _ = parse::<ReversalBody>(body)?.check()?,
        b"ClaimBody" => _ = parse::<ClaimBody>(body)?.check()?,
        b"PaymentSettings" => _ = parse::<PaymentSettings>(body)?.check()?,
        b"ApprovalBody" => _ = parse::<ApprovalBody>(body)?,
        b"AvailabilityBody" => _ = parse::<AvailabilityBody>(body)?.check()?,
        b"BlockBody" => _ = parse::<BlockBody>(body)?.check()?,
        b"BlockPatch" => _ = parse::<BlockPatch>(body)?,
        b"BookingBody" => _ = parse::<BookingBody>(body)?.check()?,
        b"BookingBatchBody" => batch::<BookingBody>(body, |item| item.check().map(drop))?,
        b"CalendarEditBody" => _ = parse::<CalendarEditBody>(body)?.check()?,
        b"CalendarRestoreBody" => {
            parse::<CalendarRestoreBody>(body)?.check(RestoreParams { dry_run: false })?;
        }
        b"RestoreParams" => _ = parse::<RestoreParams>(body)?,
        b"CalendarUndoBody" => _ = parse::<CalendarUndoBody>(body)?,
        b"ChangeBody" => _ = parse::<ChangeBody>(body)?.check()?,
        b"ExtendBody" => _ = parse::<ExtendBody>(body)?.check()?,
        b"EmailBody" => _ = parse::<EmailBody>(body)?.check()?,
        b"ForgotBody" => _ = email(&parse::<ForgotBody>(body)?.email)?,
        b"FxBody" => _ = parse::<FxBody>(body)?.check()?,
        b"HoldBody" => _ = parse::<HoldBody>(body)?.check()?,
        b"HoldBatchBody" => batch::<HoldBody>(body, |item| item.check().map(drop))?,
        b"HotelBody" => hotel(&parse(body)?)?,
        b"InvitationBody" => _ = parse::<InvitationBody>(body)?.check(Language::En)?,
        b"LookupBody" => _ = parse::<LookupBody>(body)?.check()?,
        b"MemberBody" => {
            let MemberBody { role, hotels } = parse(body)?;
            Check::one(|check| Assignment::check(role?, hotels.as_deref(), check))?;
        }
        b"ObjectBody" => _ = parse::<ObjectBody>(body)?,
        b"PartnerBody" => _ = parse::<PartnerBody>(body)?.check()?,
        b"PasswordBody" => _ = password(&parse::<PasswordBody>(body)?.new)?,
        b"PhotoBody" => _ = parse::<PhotoBody>(body)?.check()?,
        b"PhotoPatch" => _ = parse::<PhotoPatch>(body)?.check()?,
        b"ProfileBody" => _ = parse::<ProfileBody>(body)?.check()?,
        b"PromoBody" => _ = parse::<PromoBody>(body)?.check()?,
        b"RatePlanBody" => rate_plan(parse(body)?)?,
        b"RefreshBody" => _ = parse::<RefreshBody>(body)?,
        b"RegisterBody" => _ = parse::<RegisterBody>(body)?.check(Language::En)?,
        b"ResetBody" => _ = password(&parse::<ResetBody>(body)?.password)?,
        b"ReturnBody" => _ = parse::<ReturnBody>(body)?.check()?,
        b"RoomChangeBody" => _ = parse::<RoomChangeBody>(body)?.check(1)?,
        b"RoomTypeBody" => room_type(&parse(body)?)?,
        b"SavedSearchBody" => _ = parse::<SavedSearchBody>(body)?.check()?,
        b"SignInBody" => _ = email(&parse::<SignInBody>(body)?.email)?,
        b"SignOutBody" => _ = parse::<SignOutBody>(body)?,
        b"TaxesBody" => _ = parse::<TaxesBody>(body)?.check()?,
        b"TotpBody" => _ = parse::<TotpBody>(body)?,
        b"TotpCodeBody" => _ = parse::<TotpCodeBody>(body)?,
        b"TransferBody" => _ = partner_id(&parse::<TransferBody>(body)?.partner)?,
        b"UploadBody" => _ = parse::<UploadBody>(body)?.check()?,
        b"UnsubscribeBody" => _ = parse::<UnsubscribeBody>(body)?,
        b"VerifyBody" => _ = parse::<VerifyBody>(body)?,
        b"ReceiptBody" => _ = parse::<ReceiptBody>(body)?.check()?,
        b"SellerBody" => _ = parse::<SellerBody>(body)?.check()?,
        b"VoidBody" => _ = parse::<VoidBody>(body)?,
        b"WebhookBody" => _ = parse::<WebhookBody>(body)?.check(|name| name.contains('.'))?,
        b"WebhookPatch" => _ = parse::<WebhookPatch>(body)?.check(|name| name.contains('.'))?,
        _ => return Ok(false),
    }
    Ok(true)
}

fn hotel(body: &HotelBody) -> Result<(), Problem> {
    let draft = body.check()?;
    let contact = body.contact(Contact::default())?;
    let shown = sent_back(&contact.clone().put_into(HotelBody::of(&draft)));
    assert_eq!(shown.check().expect("still valid"), draft);
    assert_eq!(shown.contact(Contact::default()).expect("still valid"), contact);
    assert_well_formed(|_| Verb::AddHotel(AddHotel { id: HotelId(1), partner: PARTNER, draft }));
    Ok(())
}

fn room_type(body: &RoomTypeBody) -> Result<(), Problem> {
    let draft = body.check()?;
    assert_eq!(sent_back(&RoomTypeBody::of(&draft)).check().expect("still valid"), draft);
    assert_well_formed(|Product { hotel, .. }| {
        Verb::AddRoomType(AddRoomType { id: RoomTypeId(1), hotel, principal: OWNER, draft })
    });
    Ok(())
}

fn rate_plan(body: RatePlanBody) -> Result<(), Problem> {
    let parent = |_: &str| Some(RatePlanIx(0));
    let draft = body.check(parent)?;
    let shown = RatePlanBody::of(&draft, body.derived_from.map(|from| from.rate_plan));
    assert_eq!(sent_back(&shown).check(parent).expect("still valid"), draft);
    assert_well_formed(|Product { room_type, .. }| {
        Verb::AddRatePlan(AddRatePlan { id: RatePlanId(1), room_type, principal: OWNER, draft })
    });
    Ok(())
}

fn sent_back<T: Serialize + DeserializeOwned>(shown: &T) -> T {
    parse(&serde_json::to_vec(shown).expect("written")).expect("what a door shows, it can parse")
}

fn assert_well_formed(verb: impl FnOnce(Product) -> Verb) {
    let mut world = World::new();
    let product = world.product();
    let refused = world.run(verb(product)).refusal().map(|refusal| refusal.code);
    assert_ne!(refused, Some(Code::Malformed), "the door's check is weaker than the engine's");
}

fn check_problem(problem: Problem) {
    let statuses = codes::problem(&problem.code).map_or(&[][..], |known| known.statuses);
    assert!(statuses.contains(&problem.status.as_u16()), "undocumented: {problem:?}");
    assert!(problem.status.is_client_error(), "{problem:?}");
    assert!(problem.errors.len() <= PROBLEM_ERRORS_MAX);
    for error in &problem.errors {
        assert!(codes::problem(&error.code).is_some(), "undocumented: {error:?}");
        assert!(error.pointer.is_empty() || error.pointer.starts_with('/'), "{error:?}");
    }
    let texts = problem.errors.iter().flat_map(|error| [&error.pointer, &error.detail]);
    for text in texts.chain([&problem.detail]) {
        // One more for the ellipsis.
        assert!(text.chars().count() <= PROBLEM_TEXT_CHARS_MAX + 1, "unbounded: {text}");
    }
    let thai = problem.in_language(Language::Th);
    assert!(!thai.detail.is_ascii(), "not translated: {thai:?}");
}
