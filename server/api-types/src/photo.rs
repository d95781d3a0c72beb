//! Photos of hotels and room types: as guests see them, as partners manage them, and why a file
//! is refused.

use bincode::{Decode, Encode};
use holdfast_engine::catalogue::Text as EngineText;
use holdfast_engine::ids::RoomTypeId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::import::UploadTarget;
use crate::language::{Language, Message};
use crate::limits::{
    PHOTO_ALT_BYTES_MAX, PHOTO_ALT_GRAPHEMES_MAX, PHOTO_BYTES_MAX, PHOTO_UPLOAD_S_MAX,
};
use crate::message;
use crate::moderation::Review;
use crate::problem::Problem;
use crate::text::{Text, check_line};
pub use crate::webhook::ids::PhotoId;

/// A photo that is ready.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Photo {
    pub id: String,
    pub alt: Text,
    /// Smallest first; at least one.
    pub sizes: Vec<Size>,
}

impl Photo {
    /// The description in this language, or else in the other.
    pub fn alt_in(&self, language: Language) -> &str {
        let Text { th, en } = &self.alt;
        let (wanted, other) = if language == Language::Th { (th, en) } else { (en, th) };
        if wanted.is_empty() { other } else { wanted }
    }
}

/// One size of a photo. Its files never change, and need no token.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = PhotoSize)]
pub struct Size {
    /// In pixels.
    pub width: u32,
    /// In pixels.
    pub height: u32,
    /// The JPEG: a path on this server, or a URL of the deployment's CDN.
    pub url: String,
    /// The same as WebP, which is smaller.
    pub webp_url: String,
}

/// What a photo's file claims to be. Only its content counts, which must be JPEG, PNG or WebP, so
/// convert HEIC and AVIF to JPEG first.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[schema(as = PhotoFileType)]
pub enum FileType {
    #[serde(rename = "image/jpeg")]
    Jpeg,
    #[serde(rename = "image/png")]
    Png,
    #[serde(rename = "image/webp")]
    Webp,
    #[serde(rename = "image/heic")]
    Heic,
    #[serde(rename = "image/heif")]
    Heif,
    #[serde(rename = "image/avif")]
    Avif,
    #[serde(rename = "application/octet-stream")]
    Unknown,
}

impl FileType {
    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Jpeg => "image/jpeg",
            Self::Png => "image/png",
            Self::Webp => "image/webp",
            Self::Heic => "image/heic",
            Self::Heif => "image/heif",
            Self::Avif => "image/avif",
            Self::Unknown => "application/octet-stream",
        }
    }
}

/// A photo that will be uploaded.
#[derive(Debug, Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PhotoBody {
    /// The format of its file.
    pub content_type: FileType,
    pub bytes: u64,
    #[serde(default)]
    pub alt: Text,
    /// The room type that it shows; without one, it shows the hotel.
    pub room_type_id: Option<String>,
    pub ttl_s: Option<u32>,
}

/// What a partner says about a photo.
#[derive(Debug, Clone, Encode)]
pub struct Draft {
    pub alt: EngineText,
    pub room_type: Option<RoomTypeId>,
}

/// A checked [`PhotoBody`]; also what makes two such requests the same.
#[derive(Debug, Clone, Encode)]
pub struct Announced {
    pub draft: Draft,
    pub media_type: &'static str,
    pub bytes: u64,
    pub ttl_s: u32,
}

impl Draft {
    /// Faults are at `/alt/th`, `/alt/en` and `/room_type_id`.
    pub fn check(alt: &Text, room_type_id: Option<&str>) -> Result<Self, Problem> {
        Check::one(|check| Self::of(alt, room_type_id, check))
    }

    fn of(alt: &Text, room_type_id: Option<&str>, check: &mut Check) -> Self {
        let alt = check_alt(alt, check);
        Self { alt, room_type: room_type_id.and_then(|id| check_room_type(id, check)) }
    }
}

impl PhotoBody {
    pub fn check(&self) -> Result<Announced, Problem> {
        let ttl_s = self.ttl_s.unwrap_or(PHOTO_UPLOAD_S_MAX);
        Check::one(|check| Announced {
            media_type: self.content_type.media_type(),
            bytes: check.range("/bytes", self.bytes, 1..=PHOTO_BYTES_MAX),
            draft: Draft::of(&self.alt, self.room_type_id.as_deref(), check),
            ttl_s: check.range("/ttl_s", ttl_s, 1..=PHOTO_UPLOAD_S_MAX),
        })
    }
}

/// A change of a photo; what is left out stays.
#[derive(Debug, Clone, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PhotoPatch {
    pub alt: Option<Text>,
    /// Moves it to the end of this room type's photos; with `null`, of the hotel's.
    #[serde(default, deserialize_with = "super::nullable")]
    #[schema(value_type = Option<String>)]
    pub room_type_id: Option<Option<String>>,
    /// Its new place among the photos of the hotel, or of its room type, from 0. Past the end is
    /// the last.
    pub position: Option<u16>,
}

/// A checked [`PhotoPatch`].
#[derive(Debug)]
pub struct Amendment {
    pub alt: Option<EngineText>,
    pub room_type: Option<Option<RoomTypeId>>,
    pub position: Option<u16>,
}

impl PhotoPatch {
    pub fn check(&self) -> Result<Amendment, Problem> {
        Check::one(|check| Amendment {
            alt: self.alt.as_ref().map(|alt| check_alt(alt, check)),
            room_type: (self.room_type_id.as_ref())
                .map(|id| id.as_deref().and_then(|id| check_room_type(id, check))),
            position: self.position,
        })
    }
}

fn check_alt(alt: &Text, check: &mut Check) -> EngineText {
    let mut one = |pointer, text| {
        let faults = check.faults();
        let line = check_line(pointer, text, 0..=PHOTO_ALT_GRAPHEMES_MAX, check);
        if line.len() > PHOTO_ALT_BYTES_MAX && check.faults() == faults {
            let detail =
                message!("must fit in {most} bytes; shorten it", most = PHOTO_ALT_BYTES_MAX);
            check.fault(pointer, "text.too_long", detail);
        }
        line
    };
    EngineText { th: one("/alt/th", &alt.th), en: one("/alt/en", &alt.en) }
}

pub(crate) const OTHER_ROOM_TYPE: &str = "must be one of this hotel's room types";

fn check_room_type(id: &str, check: &mut Check) -> Option<RoomTypeId> {
    let unknown = |_: &_| check.fault("/room_type_id", "room_type.not_found", OTHER_ROOM_TYPE);
    id.parse().inspect_err(unknown).ok()
}

/// A photo that waits for its file.
#[derive(Debug, Serialize, ToSchema)]
pub struct PhotoUpload {
    pub id: String,
    /// The request that sends the file.
    pub upload: UploadTarget,
    /// Until when the file is surely taken. Begin to send it at once.
    pub expires_at: String,
}

/// How far a photo has come. It is `pending` until its file has arrived and is processed, and
/// `expired` if none came in time. Guests see it only when it is `ready`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = PhotoStatus)]
pub enum Status {
    Pending,
    Ready,
    Refused,
    Expired,
}

/// Why a file was refused. `size`: it has not the announced bytes. `format`: it is not JPEG, PNG or
/// a still WebP. `too_large`: it has too many pixels. `damaged`: it cannot be decoded.
/// `polyglot`: it is also an archive, a document or a script.
// Stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema, Encode, Decode)]
#[serde(rename_all = "snake_case")]
#[schema(as = PhotoRefusal)]
pub enum Refusal {
    Size,
    Format,
    TooLarge,
    Damaged,
    Polyglot,
}

impl Refusal {
    /// What is wrong with the file, and what to do about it.
    pub fn detail(self) -> Message {
        match self {
            Self::Size => message!("must have the size that was announced"),
            Self::Format => message!(
                "must be a still photo in JPEG, PNG or WebP. Convert HEIC or AVIF to JPEG: on an iPhone, upload from the photo library in Safari, or set Settings > Camera > Formats to Most Compatible for new photos; on a Mac, use File > Export in Preview; on Windows, use Save as in Photos; in a script, run `magick photo.heic photo.jpg`"
            ),
            Self::TooLarge => message!("has too many pixels; save it as a smaller JPEG"),
            Self::Damaged => message!("is damaged or incomplete; save the photo again"),
            Self::Polyglot => message!("contains more than a photo; save the photo again"),
        }
    }
}

/// A photo as its partner sees it.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PhotoView {
    #[schema(example = "pho_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub hotel_id: String,
    /// The room type that it shows; `null` if it shows the hotel.
    pub room_type_id: Option<String>,
    pub version: u32,
    /// Its place among the photos of the hotel, or of its room type, from 0.
    pub position: usize,
    pub status: Status,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refusal: Option<Refusal>,
    /// What is wrong with a refused file and what to do about it, in English.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refusal_detail: Option<String>,
    /// Present while it waits for an admin, or is kept from guests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub review: Option<Review>,
    pub alt: Text,
    /// Smallest first; none unless it is `ready`.
    pub sizes: Vec<Size>,
}
