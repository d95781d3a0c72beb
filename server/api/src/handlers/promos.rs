//! Promotion codes of a partner: create, list, read, change, remove.
//!
//! A code belongs to one partner; admins choose the partner with `partner_id`.

use axum::extract::State;
use holdfast_api_types::page::Page;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::promo::{PromoBody, PromoView, PromosParams, WhosePromo};
use holdfast_engine::promo::{Promo, PromoCode};
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Resource;

fn resource(state: &AppState, promo: &Promo) -> Resource<PromoView> {
    let place = format!("/v1/promo-codes/{}", promo.code);
    Resource { view: state.promo_view(promo), version: promo.version, place }
}

/// Create a promotion code
///
/// Holds with this code get the discount, within its periods and limits. A hold reserves the use
/// and the amount, a booking commits them, and expiry, release or cancellation returns them.
#[utoipa::path(post, path = "/v1/promo-codes", request_body = PromoBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = PromoView)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    key: IdempotencyKey,
    Json(body): Json<PromoBody>,
) -> Result<Reply, Problem> {
    let fields = body.check()?;
    let caller = state.on_behalf_of(&principal);
    let partner = caller.promo_partner(body.partner_id.as_deref(), "/partner_id")?;
    let key = key.bind(state.sealer(), &principal, &(partner, fields.meaning()));
    let added = caller.add_promo(partner, &fields, key).await?;
    Ok(resource(&state, &added.made).created(&added))
}

/// List promotion codes
///
/// Sorted by code.
#[utoipa::path(get, path = "/v1/promo-codes", params(PromosParams),
    responses((status = 200, body = Page<PromoView>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<PromosParams>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.on_behalf_of(&principal).list_promos(&params)?))
}

/// Read a promotion code
///
/// Includes its reserved and committed uses.
#[utoipa::path(get, path = "/v1/promo-codes/{code}", params(WhosePromo),
    responses((status = 200, body = PromoView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
) -> Result<Reply, Problem> {
    let promo = state.on_behalf_of(&principal).own_promo(params.partner_id.as_deref(), &code)?;
    Ok(resource(&state, &promo).read())
}

/// Change a promotion code
///
/// Existing holds and bookings keep their discount. A limit below the current use is accepted; the
/// code then gives no more discounts.
#[utoipa::path(put, path = "/v1/promo-codes/{code}", request_body = PromoBody,
    params(WhosePromo, ("If-Match" = String, Header)), responses((status = 200, body = PromoView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
    IfMatch(version): IfMatch,
    Json(body): Json<PromoBody>,
) -> Result<Reply, Problem> {
    let promo = state.on_behalf_of(&principal).own_promo(params.partner_id.as_deref(), &code)?;
    let changed = state.on_behalf_of(&principal).replace_promo(&promo, version, &body).await?;
    Ok(resource(&state, &changed.made).changed(&changed))
}

/// Remove a promotion code
///
/// It gives no more discounts; existing holds and bookings keep theirs. The code can be used for a
/// new promotion.
#[utoipa::path(delete, path = "/v1/promo-codes/{code}", params(WhosePromo),
    responses((status = 200, body = PromoView)))]
pub async fn remove(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(Code(code)): Id<Code>,
    Query(params): Query<WhosePromo>,
    MaybeIfMatch(version): MaybeIfMatch,
) -> Result<Reply, Problem> {
    let promo = state.on_behalf_of(&principal).own_promo(params.partner_id.as_deref(), &code)?;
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
