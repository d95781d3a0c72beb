//! The byte format of terms.
//!
//! Terms with a basis, deadlines or runs are in the later form: the tag of their promotion has its
//! second bit set, which was unused before, and the new fields follow the earlier ones: `basis`,
//! then for each line its `deadlines` and its quote's `runs`. Other terms are read and written as
//! ever. The third bit says that a sale follows the promotion.
//!
//! The tagged fields of a line stand before its deposit, and those of the links before the client's
//! reference.

use crate::catalogue::{DateChanges, Deposit};
use crate::codec::by_hand::{DecodeError, Decoder, EncodeError, Encoder, impl_borrow_decode};
use crate::codec::tagged::Tagged;
use crate::codec::{Decode, Encode};
use crate::few::Few;
use crate::hold::{Line, Links, Terms};

/// Bits of the tag: a promotion follows; the new fields follow at the end; a sale follows.
const PROMO: u8 = 1;
const LATER: u8 = 2;
const SALE: u8 = 4;

impl Encode for Line {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let Self { room_type, rate_plan, quantity, adults, children, .. } = self;
        let Self { quote, policy, deposit, deadlines: _, .. } = self;
        (room_type, rate_plan, quantity, adults, children).encode(encoder)?;
        (quote, policy).encode(encoder)?;
        self.encode_tagged(encoder)?;
        deposit.encode(encoder)
    }
}

impl<C> Decode<C> for Line {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (room_type, rate_plan, quantity, adults, children) = Decode::decode(decoder)?;
        let (quote, policy) = Decode::decode(decoder)?;
        let mut line = Self {
            room_type,
            rate_plan,
            quantity,
            adults,
            children,
            quote,
            policy,
            deposit: Deposit::Whole,
            deadlines: Few::default(),
            delay: 0,
            meals: None,
            date_changes: DateChanges::Always,
            is_agreed: false,
        };
        line.decode_tagged(decoder)?;
        line.deposit = Decode::decode(decoder)?;
        Ok(line)
    }
}

impl_borrow_decode!(Line);

impl Terms {
    /// Whether something in it does not fit into the earlier form.
    #[must_use]
    pub fn is_later_form(&self) -> bool {
        let is_later =
            |line: &Line| !(line.deadlines.is_empty() && line.quote.nightly.runs().is_empty());
        self.basis.is_some() || self.lines.iter().any(is_later)
    }
}

impl Encode for Terms {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let Self { id, hotel, principal, check_in, check_out, lines, total, currency, .. } = self;
        let Self { tax_version, links: _, created_ms, basis, .. } = self;
        (id, hotel, principal, check_in, check_out, &**lines, total, currency).encode(encoder)?;
        tax_version.encode(encoder)?;
        self.links.iter().try_for_each(|links| links.encode_tagged(encoder))?;
        (self.client_reference(), self.block(), self.waitlist()).encode(encoder)?;
        let (promo, sale) = (self.promo(), self.sale());
        let is_later = self.is_later_form();
        let tag = u8::from(promo.is_some()) * PROMO
            + u8::from(is_later) * LATER
            + u8::from(sale.is_some()) * SALE;
        tag.encode(encoder)?;
        if let Some(promo) = promo {
            promo.encode(encoder)?;
        }
        if let Some(sale) = sale {
            sale.encode(encoder)?;
        }
        created_ms.encode(encoder)?;
        if is_later {
            basis.encode(encoder)?;
            for line in lines {
                (&line.deadlines, line.quote.nightly.runs()).encode(encoder)?;
            }
        }
        Ok(())
    }
}

impl<C> Decode<C> for Terms {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (id, hotel, principal, check_in, check_out, lines, total, currency) =
            Decode::decode(decoder)?;
        let tax_version = Decode::decode(decoder)?;
        let mut links = Links::default();
        links.decode_tagged(decoder)?;
        let (client_reference, block, waitlist) = Decode::decode(decoder)?;
        let tag = u8::decode(decoder)?;
        if tag & !(PROMO | LATER | SALE) != 0 {
            return Err(DecodeError::Other("terms in a form unknown to this build"));
        }
        let promo = if tag & PROMO == 0 { None } else { Some(Decode::decode(decoder)?) };
        let sale = if tag & SALE == 0 { None } else { Some(Decode::decode(decoder)?) };
        let created_ms = Decode::decode(decoder)?;
        let mut terms = Self {
            id,
            hotel,
            principal,
            check_in,
            check_out,
            lines: Vec::<Line>::into(lines),
            total,
            currency,
            tax_version,
            links: Links { client_reference, block, waitlist, promo, sale, ..links }.boxed(),
            created_ms,
            basis: None,
        };
        if tag & LATER != 0 {
            terms.basis = Decode::decode(decoder)?;
            for line in terms.lines.iter_mut() {
                line.deadlines = Decode::decode(decoder)?;
                let runs: Box<[_]> = Decode::decode(decoder)?;
                if !runs.is_empty() {
                    line.quote.nightly.change(|full| full.runs = runs);
                }
            }
        }
        Ok(terms)
    }
}

impl_borrow_decode!(Terms);
