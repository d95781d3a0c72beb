//! Why a file is not taken or not found, and the words for it.

use http::StatusCode;

use crate::limits::IMPORT_BYTES_MAX;
use crate::message;
use crate::problem::Problem;

const RETRY_AFTER_S: u32 = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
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
    FileLost,
    NotEnded,
    UploadUnknown,
    UploadMissing,
    UploadSize {
        bytes: u64,
    },
}

impl From<Fault> for Problem {
    fn from(fault: Fault) -> Self {
        match fault {
            Fault::MediaType => Self::new(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "request.media_type",
                "Send the file as `text/csv`, `application/json` or `application/x-ndjson`.",
            ),
            Fault::Encoding => Self::new(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "request.content_encoding",
                "Only a file that is the whole body of an import may be compressed, with `gzip` or \
                 `zstd`.",
            ),
            Fault::Form => Self::bad_request(
                "request.malformed",
                "The form must be complete and have exactly one part, the file.",
            ),
            Fault::TooLarge => Self::new(
                StatusCode::PAYLOAD_TOO_LARGE,
                "request.too_large",
                message!("The body is larger than {most} bytes.", most = IMPORT_BYTES_MAX),
            ),
            Fault::TooSlow => Self::new(
                StatusCode::REQUEST_TIMEOUT,
                "request.body_timeout",
                "The file did not arrive in time; send it again.",
            ),
            Fault::TooMany { most } => Self::new(
                StatusCode::TOO_MANY_REQUESTS,
                "import.too_many",
                message!(
                    "Your organisation has {most} files in progress; wait until one is done.",
                    most
                ),
            )
            .retry_after(RETRY_AFTER_S),
            Fault::Full => Self::unavailable(
                "import.capacity",
                "Too many files are in progress here; try again later.",
                RETRY_AFTER_S,
            ),
            Fault::Storage => Self::unavailable(
                "import.storage",
                "The storage for files cannot be reached; try again later.",
                RETRY_AFTER_S,
            ),
            Fault::FileLost => Self::new(
                StatusCode::GONE,
                "import.file_lost",
                "The stored file is gone, for example after a restore from a backup. The counts \
                 say how far the import came.",
            ),
            Fault::NotEnded => {
                Self::conflict("import.running", "The report is ready when the import has ended.")
                    .retry_after(1)
            }
            Fault::UploadUnknown => Self::not_found("upload"),
            Fault::UploadMissing => {
                Self::conflict("upload.missing", "Send the file to the upload's address first.")
            }
            Fault::UploadSize { bytes } => Self::new(
                StatusCode::UNPROCESSABLE_ENTITY,
                "upload.size",
                message!("The file must have the {bytes} bytes that were announced.", bytes),
            ),
        }
    }
}
