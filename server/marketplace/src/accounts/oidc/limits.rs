//! The bounds on an external issuer, its keys and its tokens.

use std::time::Duration;

/// Longest token of an external issuer, in bytes; lists of groups make them long.
pub const OUTSIDE_TOKEN_BYTES_MAX: usize = 16 * 1024;

/// Longest subject or organisation in such a token, in bytes.
pub const CLAIM_BYTES_MAX: usize = 255;

/// Largest discovery document or key set, in bytes.
pub const DOCUMENT_BYTES_MAX: usize = 256 * 1024;

/// Keys that are tried for one token, if it names none or several have its key id.
pub const KEYS_TRIED_MAX: usize = 3;

/// Timeout of one fetch of the keys, discovery included, and of a request's wait for it.
pub const FETCH_TIMEOUT: Duration = Duration::from_secs(5);

/// Seconds without a fetch after one that failed or that an unknown key caused.
pub const FETCH_PAUSE_S: u32 = 5;

/// Seconds between regular fetches of the keys, unless configured.
pub const REFRESH_S_DEFAULT: u32 = 300;

/// Most seconds between regular fetches of the keys.
pub const REFRESH_S_MAX: u32 = 86_400;

/// Seconds by which the issuer's clock may differ from a node's, unless configured.
pub const LEEWAY_S_DEFAULT: u32 = 30;

/// Largest leeway for the issuer's clock, in seconds.
pub const LEEWAY_S_MAX: u32 = 300;

/// Seconds that a person may take to sign in or register at the issuer.
pub const SIGN_IN_S_MAX: u64 = 3_600;

/// Longest address that a sign-in at the issuer leads back to, in bytes; otherwise it leads home.
pub const RETURN_PATH_BYTES_MAX: usize = 1_024;
