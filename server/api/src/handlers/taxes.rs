//! The tax table: admins read and write it by province.

use axum::extract::{Path, State};
use holdfast_api_types::page::Paging;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::tax::{TaxesBody, TaxesView, scope_named};
use holdfast_http::auth::Admin;
use holdfast_http::body::Json;
use holdfast_http::etag::MaybeIfMatch;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

/// Read a province's taxes
///
/// Today's rates, and all entries by page. `country` has the rates for provinces without their own.
#[utoipa::path(get, path = "/v1/admin/taxes/{province}", params(Paging),
    responses((status = 200, body = TaxesView)))]
pub async fn read(
    State(state): State<AppState>,
    _: Admin,
    Path(province): Path<String>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let taxes = state.read_taxes(scope_named(&province)?, &paging)?;
    Ok(Reply::ok(&taxes).etag(taxes.version))
}

/// Set a province's taxes
///
/// New rates apply from a given check-in date; existing holds and bookings keep their price.
/// `country` sets the rates for provinces without their own. `If-Match` is optional, and is checked
/// against the one table that all provinces share.
#[utoipa::path(put, path = "/v1/admin/taxes/{province}", request_body = TaxesBody,
    params(("If-Match" = Option<String>, Header)), responses((status = 200, body = TaxesView)))]
pub async fn set(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Path(province): Path<String>,
    MaybeIfMatch(version): MaybeIfMatch,
    Json(body): Json<TaxesBody>,
) -> Result<Reply, Problem> {
    let scope = scope_named(&province)?;
    let set = state.on_behalf_of(&principal).set_taxes(scope, version, &body).await?;
    Ok(Reply::ok(&set.made).etag(set.made.version).done(&set))
}
