//! Receipts: numbered records in the registry, and their forms for people (`docs/receipts.md`,
//! ADR 0050).
//!
//! **Invariant:** a hotel's receipts are numbered from 1 without a gap, and what one says never
//! changes. It can only be voided, and lose its buyer when the guest is erased.

pub mod baht;
mod font;
mod html;
mod issue;
pub mod limits;
mod pdf;
mod receipts;
mod seller;
mod share;
mod sheet;
mod stored;

pub use self::receipts::Receipts;
pub use self::sheet::Sheet;
