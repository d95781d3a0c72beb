//! What a hold refers to besides its rooms: a client's name for it, a block, a waitlist entry, a
//! promotion.
//!
//! Most holds have none of them, so their terms have one empty pointer for all four.

use super::Terms;
use crate::ids::{BlockId, WaitId};
use crate::promo::Taken;

/// The optional parts of [`Terms`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Links {
    pub client_reference: Option<String>,
    pub block: Option<BlockId>,
    pub waitlist: Option<WaitId>,
    pub promo: Option<Box<Taken>>,
}

impl Links {
    /// As terms keep them: `None` if there are none, so that equal terms compare equal.
    #[must_use]
    #[inline]
    pub fn boxed(self) -> Option<Box<Self>> {
        match self {
            Self { client_reference: None, block: None, waitlist: None, promo: None } => None,
            links => Some(Box::new(links)),
        }
    }
}

impl Terms {
    /// The client's own name for the hold.
    #[must_use]
    pub fn client_reference(&self) -> Option<&str> {
        self.links.as_ref()?.client_reference.as_deref()
    }

    /// The block from which its rooms are picked up.
    #[must_use]
    pub fn block(&self) -> Option<BlockId> {
        self.links.as_ref()?.block
    }

    /// The waitlist entry that it is an offer for.
    #[must_use]
    pub fn waitlist(&self) -> Option<WaitId> {
        self.links.as_ref()?.waitlist
    }

    /// What it uses of a promotion.
    #[must_use]
    pub fn promo(&self) -> Option<&Taken> {
        self.links.as_ref()?.promo.as_deref()
    }

    pub(crate) fn set_promo(&mut self, promo: Option<Box<Taken>>) {
        let others = self.links.take().map(|links| *links).unwrap_or_default();
        self.links = Links { promo, ..others }.boxed();
    }
}
