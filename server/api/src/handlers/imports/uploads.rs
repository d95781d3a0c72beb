//! Presigned uploads, and the URL that takes them where there is no object store.

use axum::extract::{FromRequestParts, Path, Request, State};
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::{UploadBody, UploadView};
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Partner;
use holdfast_http::body::Json;
use holdfast_http::file_body::FileBody;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::request::Parts;
use http::uri::Authority;
use http::{StatusCode, header};
use utoipa::ToSchema;

/// The start of a node's own upload URLs, by the scheme and host that the client has used. It goes
/// only to that client, so its headers can be believed.
pub struct OwnUrl(pub String);

impl FromRequestParts<AppState> for OwnUrl {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let text = |name| parts.headers.get(name)?.to_str().ok();
        let is_secure = state.settings.transport.tls.is_some()
            || text("x-forwarded-proto").is_some_and(|schemes| schemes.starts_with("https"));
        let scheme = if is_secure { "https" } else { "http" };
        let host = parts.uri.authority().map(Authority::as_str).or(text(header::HOST.as_str()));
        let origin = host.map(|host| format!("{scheme}://{host}")).unwrap_or_default();
        Ok(Self(origin + "/v1/uploads/"))
    }
}

/// The bytes of a file.
#[derive(ToSchema)]
#[schema(value_type = String, format = Binary)]
#[expect(dead_code, reason = "only described")]
struct UploadedFile(String);

/// Begin an upload
///
/// Send the file with the request in `upload`, then import it as `{"object": …}`, both within an
/// hour. A dry run leaves the upload in place; a real import uses it up.
#[utoipa::path(post, path = "/v1/imports/uploads", request_body = UploadBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = UploadView)))]
pub async fn presign(
    State(state): State<AppState>,
    Partner { principal, org }: Partner,
    key: IdempotencyKey,
    OwnUrl(url): OwnUrl,
    Json(body): Json<UploadBody>,
) -> Result<Reply, Problem> {
    let file = body.check()?;
    let key = key.bind(state.sealer(), &principal, &file.meaning());
    let done = state.imports.presign(&principal, org, file, &url, key).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// Send the file of an upload
///
/// This is `upload.url` in a deployment without an object store. The body must have exactly the
/// announced size. Sending again replaces the file of an import. A photo takes one file, and is
/// `ready` or `refused` when this returns.
#[utoipa::path(put, path = "/v1/uploads/{token}",
    params(("token" = String, Path, description = "The secret part of `upload.url`.",
        pattern = "^hfu_[0-9a-f]{96}$")),
    request_body(content = UploadedFile, content_type = "application/octet-stream"),
    responses((status = 204)))]
pub async fn put(
    State(state): State<AppState>,
    Path(token): Path<String>,
    request: Request,
) -> Result<Reply, Problem> {
    let imports = state.imports.clone();
    let body = FileBody::of(request)?;
    if body.is_compressed() {
        return Err(ImportError::Encoding.into());
    }
    if let Some(photo) = state.photos.photo_of(&token) {
        let media = state.photos.clone();
        let done = state.detached(async move { media.put(photo, body.content().pieces).await });
        return Ok(Reply::no_content(&done.await?));
    }
    let done = state.detached(async move { imports.put(&token, body.content()).await });
    Ok(Reply::no_content(&done.await?))
}
