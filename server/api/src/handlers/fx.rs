//! Reference rates: admins read them, and replace them with JSON or with the ECB's file.

use axum::extract::State;
use holdfast_api_types::fx::{FxBody, FxView, ecb};
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Admin;
use holdfast_http::body::JsonOrCsv;
use holdfast_http::etag::IfMatch;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

/// Read the reference rates
///
/// The rates by which searches compare prices in different currencies.
#[utoipa::path(get, path = "/v1/admin/fx", responses((status = 200, body = FxView)))]
pub async fn read(State(state): State<AppState>, _: Admin) -> Result<Reply, Problem> {
    let rates = state.app.fx_rates()?;
    Ok(Reply::ok(&FxView::of(&rates)).etag(rates.version))
}

/// Replace the reference rates
///
/// Send JSON, or the European Central Bank's `eurofxref.csv` as `text/csv`. Currencies that are left
/// out have no rate afterwards. Only searches use the rates: guests pay in the hotel's currency.
#[utoipa::path(put, path = "/v1/admin/fx",
    request_body(content((FxBody = "application/json"), (String = "text/csv"))),
    params(("If-Match" = String, Header)), responses((status = 200, body = FxView)))]
pub async fn set(
    State(state): State<AppState>,
    Admin(principal): Admin,
    IfMatch(version): IfMatch,
    body: JsonOrCsv<FxBody>,
) -> Result<Reply, Problem> {
    let rates = match body {
        JsonOrCsv::Json(body) => body.check()?,
        JsonOrCsv::Csv(file) => ecb::read(&file)?,
    };
    let set = state.app.on_behalf_of(&principal).set_fx_rates(&rates, version).await?;
    Ok(Reply::ok(&FxView::of(&set.made)).etag(set.made.version).done(&set))
}
