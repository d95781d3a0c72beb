//! Why a token of the external issuer is not accepted, in words for its sender.

/// In the order of the checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    #[error("The token's algorithm (`alg`) is not allowed here.")]
    Algorithm,
    #[error("The token has critical extensions (`crit`), which are not supported.")]
    Critical,
    #[error("The token's key (`kid`) is unknown; get a new token.")]
    UnknownKey,
    /// The token may be valid; nobody can tell at the moment.
    #[error("The token's key is not known yet, and its issuer cannot be reached; try again.")]
    Unavailable,
    #[error("The token is malformed, or its signature is wrong.")]
    Invalid,
    #[error("The token is from another issuer (`iss`).")]
    Issuer,
    #[error("The token is of the wrong kind (`token_use`).")]
    Use,
    #[error("The token is for another audience or client; get one for this deployment.")]
    Audience,
    #[error("The token has expired; get a new one.")]
    Expired,
    #[error("The token is not valid yet (`nbf`); wait, or correct your issuer's clock.")]
    NotYetValid,
    #[error("None of the token's groups has a role here.")]
    NoRole,
    #[error("The token has no partner organisation.")]
    NoOrganisation,
}
