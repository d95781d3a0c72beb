//! Tokens of an external OpenID Connect issuer: its keys, and the principal of a token (ADR 0032).
//!
//! It signs nobody in and stores nothing. **Invariant:** only the configuration decides which
//! algorithms count and where keys come from; a token never does.

mod claims;
mod fetch;
mod issuer;
mod keys;
pub mod limits;
mod refused;
pub mod settings;
mod token;

pub use self::issuer::Issuer;
pub use self::refused::Refused;
pub use self::settings::Settings;
pub use self::token::Token;
