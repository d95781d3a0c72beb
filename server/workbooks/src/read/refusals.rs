//! Why a workbook is refused, and what its sender can do about it.

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::message;

use crate::limits::{
    WORKBOOK_BYTES_MAX, WORKBOOK_CELLS_MAX, WORKBOOK_EXPANDED_BYTES_MAX, WORKBOOK_SHEETS_MAX,
    WORKBOOK_TEXT_BYTES_MAX,
};

pub fn damaged() -> Refusal {
    let detail = "The workbook is damaged or incomplete. Save it again as .xlsx, and send that.";
    Refusal::new("workbook.damaged", "", detail)
}

pub fn encrypted() -> Refusal {
    let detail = "The file is protected by a password. Save a copy without one, and send that.";
    Refusal::new("workbook.encrypted", "", detail)
}

pub fn unsupported(kind: &str) -> Refusal {
    let detail = message!(
        "Files of this kind ({kind}) cannot be read. Save or export the table as .xlsx or CSV.",
        kind = kind
    );
    Refusal::new("workbook.unsupported", "", detail)
}

/// A bound on something that the file decides.
#[derive(Clone, Copy)]
pub enum Limit {
    File,
    Expanded,
    Cells,
    Text,
    Sheets,
    /// At most this many of something that no ordinary workbook has much of.
    Structure(usize),
}

impl Limit {
    pub fn check(self, count: usize) -> Result<(), Refusal> {
        let most = match self {
            Self::File => WORKBOOK_BYTES_MAX,
            Self::Expanded => WORKBOOK_EXPANDED_BYTES_MAX,
            Self::Cells => WORKBOOK_CELLS_MAX,
            Self::Text => WORKBOOK_TEXT_BYTES_MAX,
            Self::Sheets => WORKBOOK_SHEETS_MAX,
            Self::Structure(most) => most,
        };
        if count <= most {
            return Ok(());
        }
        let mib = most / (1024 * 1024);
        let detail = match self {
            Self::File => {
                message!("A workbook may have {mib} MiB. Split it, or send CSV.", mib = mib)
            }
            Self::Expanded | Self::Text => message!(
                "The workbook expands to more than {mib} MiB. Split it, or send CSV.",
                mib = mib
            ),
            Self::Cells => {
                message!("A workbook may have {most} cells. Split it, or send CSV.", most = most)
            }
            Self::Sheets => {
                message!("A workbook may have {most} sheets. Split it, or send CSV.", most = most)
            }
            Self::Structure(_) => {
                "The workbook is too complex. Copy the table into a new workbook.".into()
            }
        };
        Err(Refusal::new("workbook.too_large", "", detail))
    }

    /// Adds to a count, which must stay within the limit.
    pub fn add(self, count: &mut usize, more: usize) -> Result<(), Refusal> {
        *count = count.saturating_add(more);
        self.check(*count)
    }
}
