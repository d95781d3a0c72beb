//! Tokens of an external OpenID Connect issuer: its keys, and the principal of a token (ADR 0032).
//!
//! It also signs browsers in there (ADR 0062). **Invariant:** only the
//! configuration decides which algorithms count and where keys come from; a token never does.

mod claims;
mod endpoints;
mod fetch;
mod grant;
mod issuer;
mod keys;
pub mod limits;
mod refused;
pub mod settings;
pub mod sign_in;
mod token;

pub use self::claims::Person;
pub use self::issuer::Issuer;
pub use self::refused::Refused;
pub use self::settings::Settings;
pub use self::token::Token;
