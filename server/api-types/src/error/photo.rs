//! Why a request about photos failed, and the problem document for it.

use http::StatusCode;

use crate::error::import::ImportError;
use crate::limits::{PHOTO_BYTES_MAX, PHOTOS_PER_HOTEL_MAX};
use crate::message;
use crate::photo::{OTHER_ROOM_TYPE, Refusal};
use crate::problem::Problem;

#[derive(Debug, Clone, Copy)]
pub enum PhotoError {
    /// It does not exist, the caller may not see it, or its file is lost.
    NotFound,
    OtherRoomType,
    AlbumFull,
    /// The file of a form is no photo.
    Refused(Refusal),
    /// A `Range` names no byte of the file.
    BadRange,
    /// The file was not taken, for a reason that the file of an import can have too.
    Upload(ImportError),
}

impl From<PhotoError> for Problem {
    fn from(error: PhotoError) -> Self {
        match error {
            PhotoError::NotFound => Self::not_found("photo"),
            PhotoError::OtherRoomType => {
                Self::field("/room_type_id", "room_type.not_found", OTHER_ROOM_TYPE)
            }
            PhotoError::AlbumFull => Self::conflict(
                "photo.limit",
                message!(
                    "A hotel can have {most} photos; delete one first.",
                    most = PHOTOS_PER_HOTEL_MAX
                ),
            ),
            PhotoError::Refused(refusal) => of_refusal(refusal),
            PhotoError::BadRange => {
                let detail = "The range lies beyond the end of the file.";
                Self::new(StatusCode::RANGE_NOT_SATISFIABLE, "photo.range", detail)
            }
            PhotoError::Upload(fault) => fault.into(),
        }
    }
}

/// A fault of the form's field `file`.
fn of_refusal(refusal: Refusal) -> Problem {
    let most = PHOTO_BYTES_MAX / (1024 * 1024);
    let detail = match refusal {
        Refusal::Size => message!("must be a file of at most {most} MiB", most),
        other => other.detail(),
    };
    Problem::field("file", "field.invalid", detail).of_request()
}
