//! Promotion codes of a partner: create, list, read, change, remove.
//!
//! A code belongs to one partner; admins choose the partner with `partner_id`.

use axum::extract::State;
use holdfast_api_types::page::{self, Page};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_api_types::promo::{PromoBody, PromoView, PromosParams, WhosePromo};
use holdfast_engine::Principal as EnginePrincipal;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::promo::{Promo, PromoCode};
use holdfast_http::auth::{Manager, Principal};
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::catalogue::promos::{self, NewPromo};

use super::Resource;

pub fn view(state: &AppState, promo: &Promo) -> PromoView {
    let reader = state.reader();
    let hotels = promo.draft.hotels.iter().filter_map(|ix| reader.hotel(*ix));
    PromoView::of(promo, hotels.map(|hotel| hotel.id.to_string()).collect())
}

fn resource(state: &AppState, promo: &Promo) -> Resource<PromoView> {
    let place = format!("/v1/promo-codes/{}", promo.code);
    Resource { view: view(state, promo), version: promo.version, place }
}

/// The partner whose promotions are meant: the caller itself, or the one that an admin names.
pub fn whose(
    principal: &Principal,
    named: Option<&str>,
    pointer: &str,
) -> Result<PartnerId, Problem> {
    let named = named.map(str::parse::<PartnerId>);
    let partner = match (principal.acting(), named) {
        (_, Some(named)) => named.map_err(|_| Problem::not_found("partner"))?,
        (EnginePrincipal::Partner(own), None) => PartnerId(own),
        _ => {
            let detail = "required for admins: the promotion's partner";
            return Err(Problem::field(pointer, "field.required", detail));
        }
    };
    if principal.acting().acts_for(partner) {
        Ok(partner)
    } else {
        Err(Problem::not_found("partner"))
    }
}

/// The promotion with the code in the path.
pub fn own_promo(
    state: &AppState,
    principal: &Principal,
    code: &PromoCode,
    params: &WhosePromo,
) -> Result<Promo, Problem> {
    let partner = whose(principal, params.partner_id.as_deref(), "?partner_id")?;
    Ok(promos::named(&state.app, partner, code)?)
}

/// Create a promotion code
///
/// Holds with this code get the discount, within its periods and limits. A hold reserves the use
/// and the amount, a booking commits them, and expiry, release or cancellation returns them.
#[utoipa::path(post, path = "/v1/promo-codes", tag = "partners", request_body = PromoBody,
    params(("Idempotency-Key" = String, Header)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 201, body = PromoView), (status = "default", body = Document)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    key: IdempotencyKey,
    Json(body): Json<PromoBody>,
) -> Result<Reply, Problem> {
    let fields = body.check()?;
    let partner = whose(&principal, body.partner_id.as_deref(), "/partner_id")?;
    let Some(code) = fields.code.clone() else {
        return Err(Problem::field("/code", "field.missing", "a promotion requires a code"));
    };
    let key = key.bind(state.sealer(), &principal, &(partner, fields.meaning()));
    let new = NewPromo { partner, code, fields: &fields };
    let added = state.on_behalf_of(&principal).add_promo(new, key).await?;
    Ok(resource(&state, &added.made).created(&added))
}

/// List promotion codes
///
/// Sorted by code.
#[utoipa::path(get, path = "/v1/promo-codes", tag = "partners", params(PromosParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = Page<PromoView>), (status = "default", body = Document)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<PromosParams>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&listed(&state, &principal, &params)?))
}

/// A page of promotions, for a caller whose permission was checked.
pub fn listed(
    state: &AppState,
    principal: &Principal,
    params: &PromosParams,
) -> Result<Page<PromoView>, Problem> {
    let partner = whose(principal, params.partner_id.as_deref(), "?partner_id")?;
    let most = page::limit(params.limit)?;
    let after = match &params.cursor {
        None => None,
        Some(cursor) => Some(
            page::decode_named::<0>(cursor)
                .and_then(|([], text)| PromoCode::new(&text).ok())
                .ok_or_else(page::bad_cursor)?,
        ),
    };
    let mut found = state.reader().promos_of(partner, after.as_ref(), most + 1);
    let more = found.len() > most;
    found.truncate(most);
    let last = found.last().filter(|_| more);
    let next_cursor = last.map(|last| page::encode_cursor(last.code.as_str().as_bytes()));
    let items = found.iter().map(|promo| view(state, promo)).collect();
    Ok(Page { items, next_cursor })
}

/// Read a promotion code
///
/// Includes its reserved and committed uses.
#[utoipa::path(get, path = "/v1/promo-codes/{code}", tag = "partners",
    params(("code" = String, Path), WhosePromo),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = PromoView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
) -> Result<Reply, Problem> {
    let promo = own_promo(&state, &principal, &code, &params)?;
    Ok(resource(&state, &promo).read())
}

/// Change a promotion code
///
/// Existing holds and bookings keep their discount. A limit below the current use is accepted; the
/// code then gives no more discounts.
#[utoipa::path(put, path = "/v1/promo-codes/{code}", tag = "partners", request_body = PromoBody,
    params(("code" = String, Path), WhosePromo, ("If-Match" = String, Header)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = PromoView), (status = "default", body = Document)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
    IfMatch(version): IfMatch,
    Json(body): Json<PromoBody>,
) -> Result<Reply, Problem> {
    let promo = own_promo(&state, &principal, &code, &params)?;
    if version.is_some_and(|version| version != promo.version) {
        return Err(Problem::version_mismatch());
    }
    let fields = body.check()?;
    let partner = promo.partner;
    if fields.code.as_ref().is_some_and(|named| *named != code) {
        return Err(Problem::field("/code", "field.immutable", "the code cannot be changed"));
    }
    let named = body.partner_id.as_deref();
    if named.is_some() && whose(&principal, named, "/partner_id")? != partner {
        let detail = "the partner cannot be changed";
        return Err(Problem::field("/partner_id", "field.immutable", detail));
    }
    let changed = state.on_behalf_of(&principal).change_promo(&promo, version, &fields).await?;
    Ok(resource(&state, &changed.made).changed(&changed))
}

/// Remove a promotion code
///
/// It gives no more discounts; existing holds and bookings keep theirs. The code can be used for a
/// new promotion.
#[utoipa::path(delete, path = "/v1/promo-codes/{code}", tag = "partners",
    params(("code" = String, Path), WhosePromo),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = PromoView), (status = "default", body = Document)))]
pub async fn remove(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
    MaybeIfMatch(version): MaybeIfMatch,
) -> Result<Reply, Problem> {
    let promo = own_promo(&state, &principal, &code, &params)?;
    let removed = state.on_behalf_of(&principal).remove_promo(&promo, version).await?;
    Ok(resource(&state, &removed.made).changed(&removed))
}

/// A code in the path. An invalid code is treated as an unknown one.
#[derive(Debug)]
pub struct Code(pub PromoCode);

impl std::str::FromStr for Code {
    type Err = holdfast_engine::promo::BadCode;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        PromoCode::new(text).map(Self)
    }
}

impl holdfast_http::query::IdKind for Code {
    const NAME: &'static str = "promo_code";
}
