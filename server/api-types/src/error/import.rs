//! Why a file is not taken, not found or not imported, and the HTTP status of each reason.

use http::StatusCode;

use crate::error::Error;
use crate::limits::IMPORT_BYTES_MAX;
use crate::message;
use crate::problem::Problem;

const RETRY_AFTER_S: u32 = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ImportError {
    MediaType,
    Encoding,
    /// A form is malformed, or has not exactly one file.
    Form,
    TooLarge,
    TooSlow,
    /// A quota of the partner.
    TooMany {
        most: usize,
    },
    /// A quota of the deployment.
    Full,
    /// Neither the object store nor a quorum of disks can be reached.
    Storage,
    /// The organisation is suspended.
    Suspended,
    FileLost,
    /// A job that writes all rows or none has written none, because of some rows.
    RowsRejected,
    /// The same, because of their number.
    TooManyRows,
    NotEnded,
    UploadUnknown,
    UploadMissing,
    UploadSize {
        bytes: u64,
    },
}

/// Whether the request was refused, so that it has certainly changed nothing.
pub fn is_refusal(error: &Error) -> bool {
    Problem::from(error.clone()).status.is_client_error()
}

/// Whether the same request may succeed later.
pub fn is_temporary(error: &Error) -> bool {
    matches!(Problem::from(error.clone()).status.as_u16(), 408 | 429 | 500..)
}

impl From<ImportError> for Problem {
    fn from(error: ImportError) -> Self {
        match error {
            ImportError::MediaType => Self::new(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "request.media_type",
                "Send a workbook, or text as `text/csv`, `application/json` or \
                 `application/x-ndjson`.",
            ),
            ImportError::Encoding => Self::new(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "request.content_encoding",
                "Only a file that is the whole body of an import may be compressed, with `gzip` or \
                 `zstd`.",
            ),
            ImportError::Form => Self::bad_request(
                "request.malformed",
                "The form must be complete and have exactly one part, the file.",
            ),
            ImportError::TooLarge => Self::new(
                StatusCode::PAYLOAD_TOO_LARGE,
                "request.too_large",
                message!("The body is larger than {most} bytes.", most = IMPORT_BYTES_MAX),
            ),
            ImportError::TooSlow => Self::new(
                StatusCode::REQUEST_TIMEOUT,
                "request.body_timeout",
                "The file did not arrive in time; send it again.",
            ),
            ImportError::TooMany { most } => Self::new(
                StatusCode::TOO_MANY_REQUESTS,
                "import.too_many",
                message!(
                    "Your organisation has {most} files in progress; wait until one is done.",
                    most
                ),
            )
            .retry_after(RETRY_AFTER_S),
            ImportError::Full => Self::unavailable(
                "import.capacity",
                "Too many files are in progress here; try again later.",
                RETRY_AFTER_S,
            ),
            ImportError::Storage => Self::unavailable(
                "import.storage",
                "The storage for files cannot be reached; try again later.",
                RETRY_AFTER_S,
            ),
            ImportError::FileLost => Self::new(
                StatusCode::GONE,
                "import.file_lost",
                "The stored file is gone, for example after a restore from a backup. The counts \
                 say how far the import came.",
            ),
            ImportError::RowsRejected => Self::new(
                StatusCode::UNPROCESSABLE_ENTITY,
                "import.rows_rejected",
                "Nothing is written, because some rows are rejected. Correct them, and import the \
                 file again.",
            ),
            ImportError::TooManyRows => Self::new(
                StatusCode::UNPROCESSABLE_ENTITY,
                "import.too_many_rows",
                "Nothing is written, because the file has too many rows or nights to write all at \
                 once. Split it, for example by year or by room type.",
            ),
            ImportError::Suspended => Self::suspended(),
            ImportError::NotEnded => {
                Self::conflict("import.running", "The report is ready when the import has ended.")
                    .retry_after(1)
            }
            ImportError::UploadUnknown => Self::not_found("upload"),
            ImportError::UploadMissing => {
                Self::conflict("upload.missing", "Send the file to the upload's address first.")
            }
            ImportError::UploadSize { bytes } => Self::new(
                StatusCode::UNPROCESSABLE_ENTITY,
                "upload.size",
                message!("The file must have the {bytes} bytes that were announced.", bytes),
            ),
        }
    }
}
