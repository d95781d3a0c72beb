//! The tax table: admins read and write it by province.

use axum::extract::{Path, State};
use holdfast_api_types::check::Check;
use holdfast_api_types::hotel::check_province;
use holdfast_api_types::page::Paging;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_api_types::tax::{TaxesBody, TaxesView};
use holdfast_engine::command::SetTaxes;
use holdfast_engine::quote::tax::Scope;
use holdfast_http::auth::Admin;
use holdfast_http::body::Json;
use holdfast_http::etag::MaybeIfMatch;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::catalogue::set_taxes;

/// `country`, or a province by its code or name.
pub fn scope_of(text: &str) -> Result<Scope, Problem> {
    if text == "country" {
        return Ok(Scope::Country);
    }
    let mut check = Check::new();
    let province = check_province(text, &mut check);
    check.finish().map_err(|_| Problem::not_found("province"))?;
    Ok(Scope::Province(province))
}

/// Today in Thailand.
pub fn today(state: &AppState) -> holdfast_engine::Night {
    holdfast_engine::zone::Zone::find(holdfast_engine::zone::DEFAULT)
        .map_or(holdfast_engine::Night(0), |zone| zone.night_at(state.now_ms()))
}

/// Read a province's taxes
///
/// Today's rates, and all entries by page. `country` has the rates for provinces without their own.
#[utoipa::path(get, path = "/v1/admin/taxes/{province}", tag = "admins",
    params(("province" = String, Path), Paging), security(("bearer" = ["admin"])),
    responses((status = 200, body = TaxesView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    _: Admin,
    Path(province): Path<String>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let scope = scope_of(&province)?;
    let table = state.reader().taxes();
    let view = TaxesView::of(&table, scope, today(&state), &paging)?;
    Ok(Reply::ok(&view).etag(table.version()))
}

/// Set a province's taxes
///
/// New rates apply from a given check-in date; existing holds and bookings keep their price.
/// `country` sets the rates for provinces without their own. `If-Match` is optional, and is checked
/// against the one table that all provinces share.
#[utoipa::path(put, path = "/v1/admin/taxes/{province}", tag = "admins",
    request_body = TaxesBody,
    params(("province" = String, Path), ("If-Match" = Option<String>, Header)),
    security(("bearer" = ["admin"])),
    responses((status = 200, body = TaxesView), (status = "default", body = Document)))]
pub async fn set(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Path(province): Path<String>,
    MaybeIfMatch(version): MaybeIfMatch,
    Json(body): Json<TaxesBody>,
) -> Result<Reply, Problem> {
    let scope = scope_of(&province)?;
    let (from, rates) = body.check()?;
    let principal = principal.acting();
    let taxes = SetTaxes { principal, version, scope, from, rates };
    let set = set_taxes(&state.app, taxes).await?;
    let view = TaxesView::of(&set.made, scope, today(&state), &Paging::default())?;
    Ok(Reply::ok(&view).etag(set.made.version()).done(&set))
}
