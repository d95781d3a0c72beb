//! The `Idempotency-Key` header, and the 128-bit key and fingerprint in a command.
//!
//! **Invariant:** the fingerprint covers the validated request, with defaults filled in, normalised
//! texts, and unordered parts sorted. Two bodies with the same meaning are the same request.

use axum::extract::FromRequestParts;
use holdfast_api_types::digest::first_128;
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::codec::{self, Encode};
use holdfast_engine::cold::Name;
use holdfast_engine::{Idempotency, Reader};
use holdfast_marketplace::seal::Sealer;
use http::request::Parts;
use http::{HeaderName, HeaderValue};

use crate::auth::Principal;
use crate::limits::IDEMPOTENCY_KEY_CHARS_MAX;
use crate::state::AppState;

pub const HEADER: HeaderName = HeaderName::from_static("idempotency-key");
/// Set on a reply that repeats the first answer.
pub const REPLAYED: HeaderName = HeaderName::from_static("idempotent-replayed");

/// Version of the encoding of meanings: the same request may be encoded differently after an
/// upgrade. Raise it once per release with changes; a test checks the bytes.
pub const MEANINGS: u8 = 1;

/// The client's key with its scope. Required: without it the reply is 400.
#[derive(Debug, Clone)]
pub struct IdempotencyKey {
    key: HeaderValue,
    method: http::Method,
    uri: http::Uri,
    /// Finds the answers that the release `8da6aff` stored. That release had no forms.
    reader: Option<Reader>,
}

impl FromRequestParts<AppState> for IdempotencyKey {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let mut values = parts.headers.get_all(HEADER).iter();
        let value = values.next();
        let more = values.next();
        let value = value.ok_or_else(|| {
            Problem::bad_request(
                "idempotency.missing",
                "This operation requires an `Idempotency-Key` header: a unique value such \
                 as a UUID. Send the same value when you retry.",
            )
        })?;
        if more.is_some() || !is_valid(value.as_bytes()) {
            return Err(Problem::bad_request(
                "idempotency.invalid",
                message!(
                    "An Idempotency-Key is one header of 1 to {most} \
                     printable ASCII characters.",
                    most = IDEMPOTENCY_KEY_CHARS_MAX
                ),
            ));
        }
        Ok(Self {
            key: value.clone(),
            method: parts.method.clone(),
            uri: parts.uri.clone(),
            reader: Some(state.reader().clone()),
        })
    }
}

/// Whether a key is printable ASCII, and neither empty nor too long.
fn is_valid(key: &[u8]) -> bool {
    (1..=IDEMPOTENCY_KEY_CHARS_MAX).contains(&key.len())
        && key.iter().all(|byte| (b' '..=b'~').contains(byte))
}

/// The client's key, if there is one.
#[derive(Debug, Clone)]
pub struct MaybeIdempotencyKey(pub Option<IdempotencyKey>);

impl FromRequestParts<AppState> for MaybeIdempotencyKey {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        if !parts.headers.contains_key(HEADER) {
            return Ok(Self(None));
        }
        IdempotencyKey::from_request_parts(parts, state).await.map(|key| Self(Some(key)))
    }
}

impl IdempotencyKey {
    /// The key of a form that is posted to `uri`.
    pub fn of_form(key: u128, uri: http::Uri) -> Result<Self, Problem> {
        let key = HeaderValue::try_from(format!("{key:032x}")).map_err(|_| Problem::internal())?;
        Ok(Self { key, method: http::Method::POST, uri, reader: None })
    }

    /// The digests for a command, from this caller and the `meaning` of the request: the validated
    /// draft, never the body itself.
    pub fn bind(
        &self,
        sealer: &Sealer,
        principal: &Principal,
        meaning: &impl Encode,
    ) -> Idempotency {
        let key = ScopedKey::of(principal, &self.method, self.uri.path(), self.key.as_bytes());
        key.bind(self.reader.as_ref(), sealer, principal, meaning)
    }
}

/// The digest of a client's key with its caller and its route.
#[derive(Debug, Clone, Copy)]
pub struct ScopedKey(u128);

impl ScopedKey {
    fn of(principal: &Principal, method: &http::Method, path: &str, key: &[u8]) -> Self {
        // A clerk must not get the stored answers of other hotels.
        let org = principal.org.filter(|_| principal.assignment.is_none());
        let scope = org.map_or(principal.user.0, |org| org.0);
        let mut hasher = blake3::Hasher::new();
        hasher.update(&scope.to_be_bytes());
        let texts = [principal.role.name(), method.as_str(), path].map(str::as_bytes);
        for part in texts.into_iter().chain([key]) {
            hasher.update(&(part.len() as u64).to_be_bytes());
            hasher.update(part);
        }
        Self(first_128(&hasher.finalize()))
    }

    /// The key of an item in a batch, which is that of a single POST to `path`.
    pub(crate) fn of_item(
        key: Option<&str>,
        path: &str,
        principal: &Principal,
        reader: &Reader,
    ) -> Result<Self, Problem> {
        let refused = |code: &str| {
            let detail = message!(
                "Each item needs an `idempotency_key` of 1 to {most} printable ASCII characters.",
                most = IDEMPOTENCY_KEY_CHARS_MAX
            );
            Problem::bad_request(code, detail)
        };
        // A header has no spaces around its value.
        let key = key.ok_or_else(|| refused("idempotency.missing"))?.trim_matches(' ').as_bytes();
        if !is_valid(key) {
            return Err(refused("idempotency.invalid"));
        }
        let key = Self::of(principal, &http::Method::POST, path, key);
        if reader.may_have_legacy_keys() {
            reader.prefetch_answer(key.0);
        }
        Ok(key)
    }

    /// See [`IdempotencyKey::bind`].
    pub(crate) fn bind(
        self,
        reader: Option<&Reader>,
        sealer: &Sealer,
        principal: &Principal,
        meaning: &impl Encode,
    ) -> Idempotency {
        let key = self.0;
        let reader = reader.filter(|reader| reader.may_have_legacy_keys());
        // The release `8da6aff` stored answers under the whole digest. Its fingerprints cannot be
        // computed any more, so the key alone decides.
        if let Some(stored) = reader.and_then(|reader| reader.stored(key)) {
            return Idempotency { key, fingerprint: stored.fingerprint };
        }
        if reader.is_some_and(|reader| reader.cold_block(Name::Key(key)).is_some()) {
            return Idempotency { key, fingerprint: Idempotency::ANY_REQUEST };
        }
        // It is stored for a day, possibly after the guest's data was erased, so it is keyed:
        // nobody can guess personal data from it.
        let digest = sealer.digest(&codec::encode(meaning));
        let fingerprint = u128::from(MEANINGS) << (u128::BITS - 8) | digest >> 8;
        Idempotency::of(principal.acting(), key, fingerprint)
    }
}
