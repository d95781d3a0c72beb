//! The key set with which others verify tokens (RFC 7517, RFC 8037).

use utoipa::ToSchema;

/// A JWK set.
#[derive(ToSchema)]
#[expect(dead_code, reason = "the schema of JSON that the keys write themselves")]
pub struct KeySet {
    /// The keys that tokens may be signed with.
    keys: Vec<Key>,
}

/// A public key.
#[derive(ToSchema)]
#[expect(dead_code, reason = "as above")]
struct Key {
    /// The key type: `OKP`.
    #[schema(example = "OKP")]
    kty: String,
    /// The curve: `Ed25519`.
    #[schema(example = "Ed25519")]
    crv: String,
    /// The key's use: `sig`, signatures.
    #[serde(rename = "use")]
    #[schema(example = "sig")]
    usage: String,
    /// The algorithm: `EdDSA`.
    #[schema(example = "EdDSA")]
    alg: String,
    /// The key's id, which tokens name in their header.
    kid: String,
    /// The public key, base64url.
    x: String,
}
