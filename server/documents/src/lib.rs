//! Receipts and credit notes: numbered records in the registry, and their forms for people (`docs/guides/receipts.md`,
//! ADR 0050).
//!
//! **Invariant:** a hotel's documents are numbered from 1 without a gap, and what one says never
//! changes. It can only be voided, and lose its buyer when the guest is erased.

pub mod baht;
mod credit;
mod font;
mod html;
mod issue;
mod issued;
pub mod limits;
mod pdf;
mod receipts;
mod seller;
mod share;
mod sheet;
mod stored;
mod worker;

pub use self::receipts::Receipts;
pub use self::sheet::Sheet;
pub use self::worker::CreditNotes;
