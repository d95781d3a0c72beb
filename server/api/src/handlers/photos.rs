//! Photos of a partner's hotel: announce, list, read, change, delete.

pub mod files;

use axum::extract::State;
use holdfast_api_types::page::{Page, Paging, of_ids};
use holdfast_api_types::photo::{PhotoBody, PhotoId, PhotoPatch, PhotoUpload, PhotoView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::StatusCode;

use super::imports::uploads::OwnUrl;

/// Add a photo
///
/// Send its file with the request in `upload`, then read the photo until it is `ready` or `refused`.
/// It is turned upright, loses its metadata, and gets up to four sizes as JPEG and WebP. It may have
/// 200 megapixels as a baseline JPEG, 64 as a progressive one, and about 50 as a PNG or WebP. Convert
/// HEIC and AVIF first, such as with `magick photo.heic photo.jpg`. Several photos may be sent at once.
#[utoipa::path(post, path = "/v1/hotels/{id}/photos", request_body = PhotoBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = PhotoUpload)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(hotel): Id<HotelId>,
    key: IdempotencyKey,
    OwnUrl(url): OwnUrl,
    Json(body): Json<PhotoBody>,
) -> Result<Reply, Problem> {
    let photo = body.check()?;
    let key = key.bind(state.sealer(), &caller, &photo);
    let done = state.photos.announce(&caller, hotel, &photo, &url, key).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// List a hotel's photos
///
/// Oldest first, with those of its room types and those that are not ready. `position` says in which
/// order guests see them.
#[utoipa::path(get, path = "/v1/hotels/{id}/photos", params(Paging),
    responses((status = 200, body = Page<PhotoView>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(hotel): Id<HotelId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let photos = state.photos.list(&caller, hotel)?;
    let by_id = photos.into_iter().filter_map(|it| Some((it.id.parse::<PhotoId>().ok()?.0, it)));
    Ok(Reply::ok(&of_ids(&paging, by_id)?))
}

/// Read a photo
///
/// It says what became of the upload. Returns the `ETag` for changes.
#[utoipa::path(get, path = "/v1/photos/{id}", responses((status = 200, body = PhotoView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<PhotoId>,
) -> Result<Reply, Problem> {
    let photo = state.photos.read(&caller, id)?;
    Ok(Reply::ok(&photo).etag(photo.version))
}

/// Change a photo
///
/// Its description, its room type or its place. The first photo of the hotel itself is its cover.
#[utoipa::path(patch, path = "/v1/photos/{id}", request_body = PhotoPatch,
    params(("If-Match" = String, Header)), responses((status = 200, body = PhotoView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<PhotoId>,
    IfMatch(version): IfMatch,
    Json(body): Json<PhotoPatch>,
) -> Result<Reply, Problem> {
    let done = state.photos.change(&caller, id, version, &body.check()?).await?;
    Ok(Reply::ok(&done.made).etag(done.made.version).done(&done))
}

/// Delete a photo
///
/// It leaves every page at once. Caches may still have its files.
#[utoipa::path(delete, path = "/v1/photos/{id}", responses((status = 204)))]
pub async fn delete(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<PhotoId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.photos.delete(&caller, id).await?))
}
