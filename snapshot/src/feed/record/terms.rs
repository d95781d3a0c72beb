//! The record of a hold's terms.
//!
//! The sale shares the tag of the promotion: its second bit says that a sale follows. **Invariant**:
//! terms that were sold in the usual way have the bytes that they had before there were channels.

use holdfast_engine::Night;
use holdfast_engine::ids::{BlockId, HoldId, WaitId};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::stay::Stay;

use super::super::change::{Owner, Role};
use super::super::fields::{Field, Value};
use super::{Line, Sale, Taken};
use crate::Malformed;
use crate::format::Fields;

const PROMO: u8 = 1;
const SALE: u8 = 2;

/// The terms of a hold, which its booking keeps.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Terms {
    pub hold: HoldId,
    /// To whom it belongs, whoever made it.
    pub owner: Owner,
    pub check_in: Night,
    pub check_out: Night,
    pub lines: Vec<Line>,
    /// For all rooms, with service charge and taxes.
    pub total: Amount,
    pub currency: Currency,
    pub tax_version: u32,
    pub client_reference: Option<String>,
    pub block: Option<BlockId>,
    pub waitlist: Option<WaitId>,
    pub promo: Option<Taken>,
    /// `None` if it is paid, overrides nothing, and came through its owner's usual channel.
    pub sale: Option<Sale>,
}

impl Terms {
    /// The way it was sold, such as `direct`.
    #[must_use]
    pub fn channel(&self) -> &str {
        let id = self.owner.id;
        let usual = holdfast_engine::hold::Sale::usual_channel(match self.owner.role {
            Role::Guest => holdfast_engine::Principal::Guest(id),
            Role::Agent => holdfast_engine::Principal::Agent(id),
            Role::System | Role::Partner | Role::Admin => holdfast_engine::Principal::Partner(id),
        });
        self.sale.as_ref().map_or(usual, |sale| &sale.channel)
    }

    /// The nights of one of its lines.
    #[must_use]
    pub fn stay_of(&self, line: &Line) -> Stay {
        Stay {
            check_in: line.check_in.unwrap_or(self.check_in),
            check_out: line.check_out.unwrap_or(self.check_out),
        }
    }

    /// Whether it is free of charge.
    #[must_use]
    pub fn is_complimentary(&self) -> bool {
        self.sale.as_ref().is_some_and(|sale| sale.complimentary)
    }
}

/// Writes these fields in order, then the promotion and the sale.
macro_rules! form {
    ($($field:ident),*) => {
        impl Field for Terms {
            fn put(&self, out: &mut Vec<u8>) {
                $(self.$field.put(out);)*
                out.push(u8::from(self.promo.is_some()) * PROMO + u8::from(self.sale.is_some()) * SALE);
                self.promo.iter().for_each(|promo| promo.put(out));
                self.sale.iter().for_each(|sale| sale.put(out));
            }

            fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
                $(let $field = Field::take(from)?;)*
                let tag = Some(u8::take(from)?).filter(|tag| *tag <= PROMO | SALE).ok_or(Malformed)?;
                let promo = (tag & PROMO != 0).then(|| Field::take(from)).transpose()?;
                let sale = (tag & SALE != 0).then(|| Field::take(from)).transpose()?;
                Ok(Self { $($field,)* promo, sale })
            }

            fn show(&self) -> Value {
                let mut shown = vec![
                    $((stringify!($field), self.$field.show()),)*
                    ("promo", self.promo.show()),
                    ("channel", Value::Text(self.channel().to_owned())),
                    ("complimentary", self.is_complimentary().show()),
                ];
                if self.sale.as_ref().is_some_and(|sale| sale.override_restrictions) {
                    shown.push(("override_restrictions", Value::Flag(true)));
                }
                Value::Record(shown)
            }
        }
    };
}

form!(
    hold,
    owner,
    check_in,
    check_out,
    lines,
    total,
    currency,
    tax_version,
    client_reference,
    block,
    waitlist
);
