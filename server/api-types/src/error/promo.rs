//! Why a change of a promotion was refused, and the problem document for it.

use crate::problem::Problem;

#[derive(Debug, Clone, Copy)]
pub enum PromoError {
    CodeChanged,
    PartnerChanged,
}

impl From<PromoError> for Problem {
    fn from(error: PromoError) -> Self {
        match error {
            PromoError::CodeChanged => {
                Self::field("/code", "field.immutable", "the code cannot be changed")
            }
            PromoError::PartnerChanged => {
                Self::field("/partner_id", "field.immutable", "the partner cannot be changed")
            }
        }
    }
}
