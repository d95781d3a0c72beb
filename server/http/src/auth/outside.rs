//! Tokens of the external issuer: telling them from this deployment's own, caching, and waiting for
//! a new key.
//!
//! **Invariant:** a cached token counts only until it expires or the issuer's keys change.

use std::sync::Arc;

use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::accounts::cache::TokenCache;
use holdfast_marketplace::accounts::oidc::limits::FETCH_PAUSE_S;
use holdfast_marketplace::accounts::oidc::{Issuer, Person, Refused, Settings, Token};
use holdfast_marketplace::{clock, waits};
use http::StatusCode;

/// The algorithm of this deployment's own tokens, which no external issuer may use.
const OWN_ALGORITHM: &str = "EdDSA";

/// The external issuer, with the tokens that were verified.
pub struct OutsideIssuer {
    issuer: Issuer,
    cache: TokenCache<Person>,
}

impl OutsideIssuer {
    pub fn new(settings: Settings) -> Self {
        Self { issuer: Issuer::new(settings), cache: TokenCache::new() }
    }

    pub fn issuer(&self) -> &Issuer {
        &self.issuer
    }

    /// Whose token this is; `None` if it is not for the issuer to judge.
    pub fn verify(&self, bearer: &str) -> Option<Result<Arc<Person>, Problem>> {
        // Read first: if the keys change meanwhile, the new entry is never found.
        let generation = self.issuer.generation().to_le_bytes();
        let digest = blake3::Hasher::new().update(&generation).update(bearer.as_bytes()).finalize();
        let cached = self.cache.get(&digest);
        if let Some(person) = cached.filter(|it| clock::wall_clock_s() < it.principal.expires_s) {
            return Some(Ok(person));
        }
        let verified = self.issuer.verify(&outside(bearer)?).map(Arc::new).map_err(problem);
        Some(verified.inspect(|person| self.cache.put(digest, Arc::clone(person))))
    }

    /// Waits for a fetch if the token's key is new. Refuses a token of the issuer that is invalid.
    pub(super) async fn learn_key(&self, bearer: &str) -> Result<(), Problem> {
        let Some(token) = outside(bearer) else { return Ok(()) };
        waits::in_turn(self.issuer.verify_or_fetch(&token)).await.map(drop).map_err(problem)
    }
}

/// `None` for this deployment's own tokens, and for API keys.
fn outside(bearer: &str) -> Option<Token<'_>> {
    Token::parse(bearer).filter(|token| token.algorithm() != OWN_ALGORITHM)
}

fn problem(refused: Refused) -> Problem {
    let detail = Message::rendered(refused.to_string());
    let code = match refused {
        Refused::Unavailable => {
            return Problem::unavailable("auth.issuer_unavailable", detail, FETCH_PAUSE_S);
        }
        Refused::NoRole | Refused::NoOrganisation => {
            return Problem::new(StatusCode::FORBIDDEN, "auth.no_role", detail);
        }
        Refused::Algorithm | Refused::Invalid | Refused::Issuer | Refused::Use => "auth.invalid",
        Refused::Critical => "auth.critical",
        Refused::UnknownKey => "auth.unknown_key",
        Refused::Audience => "auth.audience",
        Refused::Expired => "auth.expired",
        Refused::NotYetValid => "auth.not_yet_valid",
    };
    Problem::unauthorized(code, detail)
}
