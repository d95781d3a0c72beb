//! A guest's claim to have paid a PromptPay code, and the bank's slip that shows it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::limits::SLIP_BYTES_MAX;
use crate::message;
use crate::problem::Problem;

/// The guest has made the transfer.
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ClaimBody {
    /// The bank's slip: a JPEG, PNG or WebP of at most 3,000,000 bytes, in base64. Required unless
    /// the caller has an account with a verified address.
    #[schema(max_length = 4_000_000, content_encoding = "base64")]
    pub slip: Option<String>,
}

impl ClaimBody {
    /// The slip's file.
    pub fn check(&self) -> Result<Option<Vec<u8>>, Problem> {
        let Some(text) = &self.slip else { return Ok(None) };
        // Programs such as `base64` break their lines.
        let text = Vec::from_iter(text.bytes().filter(|byte| !byte.is_ascii_whitespace()));
        let file = STANDARD.decode(text);
        let file = file.map_err(|_| Problem::field("/slip", "field.invalid", "must be base64"))?;
        check_slip_size(file.len()).map(|()| Some(file))
    }
}

pub fn check_slip_size(bytes: usize) -> Result<(), Problem> {
    if bytes <= SLIP_BYTES_MAX {
        return Ok(());
    }
    let detail = message!(
        "must have at most {most} MB; send a screenshot of the slip",
        most = SLIP_BYTES_MAX / 1_000_000
    );
    Err(Problem::field("/slip", "field.range", detail))
}

/// A guest's claim to have paid.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ClaimView {
    /// When the guest made it.
    #[schema(format = DateTime)]
    pub claimed_at: String,
    /// Whether the hotel has answered that it has not got the money.
    pub rejected: bool,
    /// Whether a slip can be read.
    pub has_slip: bool,
}

/// A smaller copy of a bank's slip, without its metadata.
#[derive(Clone, Serialize, ToSchema)]
pub struct SlipView {
    /// A `data:` URL, which an `img` element can show.
    pub image: String,
}

impl SlipView {
    pub fn of_webp(file: &[u8]) -> Self {
        Self { image: format!("data:image/webp;base64,{}", STANDARD.encode(file)) }
    }
}
