//! Revive: renews an expired hold, under its own id and at today's price.
//!
//! This is not a command of its own: beginning a payment and confirming may request it. Everything
//! that is checked for a new hold is checked again, at log time. A transfer that arrives late renews
//! its hold at the price that was paid.

use std::sync::Arc;

use super::hold::{Priced, Taker};
use super::{Hold, Stop};
use crate::hold::{self, Links, Terms};
use crate::limits::HOLD_TTL_S_DEFAULT;
use crate::money::Amount;
use crate::refusal::{Code, Refusal};
use crate::state::Writer;

/// An expired hold that may be renewed.
pub(super) struct Revival {
    request: Hold,
    price: Price,
}

enum Price {
    Today(Priced),
    Frozen(Arc<Terms>),
}

impl Revival {
    /// Refusals in order: those of a new hold (dates, blockers, quota, duplicate reference,
    /// capacity), then price changed if it costs more than `expected_total`.
    pub(super) fn check(
        writer: &Writer,
        expired: &hold::Hold,
        expected_total: Amount,
    ) -> Result<Self, Stop<Refusal>> {
        let request = Hold::again(&expired.terms, HOLD_TTL_S_DEFAULT);
        let priced = request.check(writer, Taker::Anybody)?;
        if priced.total > expected_total {
            let total = Some(priced.total);
            return Err(Refusal { total, ..Code::PriceChanged.into() }.into());
        }
        Ok(Self { request, price: Price::Today(priced) })
    }

    /// At the hold's own price. Refusals in order: those of a new hold except the quotas, then a
    /// promotion that is gone or cannot give the same discount.
    pub(super) fn check_frozen(writer: &Writer, terms: &Terms) -> Result<Self, Stop<Refusal>> {
        let request = Hold { promo: None, ..Hold::again(terms, HOLD_TTL_S_DEFAULT) };
        if request.check(writer, Taker::Exempt)?.currency != terms.currency {
            return Err(Code::StateConflict.into());
        }
        if let Some(taken) = terms.promo() {
            let hotel = writer.shared.hotels.get_full(terms.hotel.0).ok_or(Code::NotFound)?;
            let promo = writer.shared.promo_named(hotel.partner, &taken.code);
            let promo = promo.filter(|promo| promo.id == taken.promo).ok_or(Code::StateConflict)?;
            writer.check_promo(&promo, terms.stay(), taken.off)?;
        }
        // The waitlist entry has ended with the offer.
        let links = Links { waitlist: None, ..terms.links.as_deref().cloned().unwrap_or_default() };
        let terms = Terms { links: links.boxed(), created_ms: writer.now_ms, ..terms.clone() };
        Ok(Self { request, price: Price::Frozen(Arc::new(terms)) })
    }

    /// Makes the hold active again. The caller continues with it in the same command.
    pub(super) fn take(self, writer: &mut Writer) -> hold::Hold {
        match self.price {
            Price::Today(priced) => self.request.take(writer, priced, None),
            Price::Frozen(terms) => self.request.take_on(writer, terms),
        }
    }
}

/// A command and the hold that it names, which is looked up only once: if all places for holds are
/// taken, settling may forget this very hold to make room for its revival.
pub(super) struct WithHold<'a, V> {
    pub verb: &'a V,
    pub hold: hold::Hold,
}
