//! Resolves the ids of a line, and converts it to the engine's types.
//!
//! **Invariant:** what belongs to another partner is refused like what does not exist.

mod written;

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_engine::Reader;
use holdfast_engine::ari::{self, LineRefusal, Target};
use holdfast_engine::catalogue::{Hotel, RoomType};
use holdfast_engine::ids::{HotelId, PartnerId, RatePlanIx};
use holdfast_engine::money::{Amount, Currency};

use self::written::WrittenNames;
pub(crate) use self::written::check_not_widened;
use crate::ari::format::decoder::Parsed;
use crate::ari::{Line, PriceChange, Refusal};
use crate::message;

/// What a partner's lines may name.
#[derive(Debug, Clone)]
pub struct Names {
    reader: Reader,
    partner: PartnerId,
    hotel: Option<HotelId>,
    /// The next line most likely has the same ids.
    last: Option<Last>,
    written: WrittenNames,
    /// The last price that each plan got for a night that had none.
    first_prices: HashMap<RatePlanIx, Amount>,
}

/// What ids, and the names beside them, meant at a log index.
#[derive(Debug, Clone)]
struct Last {
    index: u64,
    ids: [Option<String>; 6],
    found: ResolvedNames,
}

#[derive(Debug, Clone, Copy)]
struct ResolvedNames {
    target: Target,
    rate_plan: Option<RatePlanIx>,
    currency: Currency,
}

/// A line that is ready for the log, or refused without it.
#[derive(Debug, Clone)]
pub struct Row {
    /// As in [`Parsed`].
    pub number: u64,
    pub seq: Option<u64>,
    pub line: Result<Resolved, Refusal>,
}

#[derive(Debug, Clone, Copy)]
pub struct Resolved {
    /// Without a `seq` of its own, it has its number as one.
    pub line: ari::Line,
    /// The hotel's currency.
    pub currency: Currency,
    /// The nights that it writes, in all calendars.
    pub nights: u32,
    pub suspect: Option<PriceChange>,
}

impl Names {
    /// `hotel` is the only hotel that lines may write; `None` for all of the partner's.
    pub fn new(reader: Reader, partner: PartnerId, hotel: Option<HotelId>) -> Self {
        Self {
            reader,
            partner,
            hotel,
            last: None,
            written: WrittenNames::default(),
            first_prices: HashMap::new(),
        }
    }

    /// Resolves a line against this node's current catalogue.
    pub fn row(&mut self, parsed: &Parsed<'_>) -> Row {
        let Parsed { number, seq, ref line } = *parsed;
        let line = line.as_ref().map_err(Refusal::clone);
        Row { number, seq, line: line.and_then(|line| self.resolve(line, seq.unwrap_or(number))) }
    }

    fn resolve(&mut self, line: &Line<'_>, seq: u64) -> Result<Resolved, Refusal> {
        let ResolvedNames { target, rate_plan, currency } = self.find(line)?;
        if line.currency.as_deref().is_some_and(|code| code.as_bytes() != currency.0) {
            let detail =
                message!("The hotel's prices are in {currency}.", currency = currency.code());
            return Err(Refusal::new("currency.mismatch", "/currency", detail));
        }
        let (from, to, days) = line.nights()?;
        let change = line.change()?;
        let on_conflict = line.on_conflict.unwrap_or_default().into();
        let line = ari::Line { seq, target, rate_plan, from, to, days, change, on_conflict };
        Ok(Resolved {
            line,
            currency,
            nights: self.reader.nights_written(&line),
            suspect: self.suspect(&line),
        })
    }

    /// In an empty calendar, a price is compared with the one before it.
    fn suspect(&mut self, line: &ari::Line) -> Option<PriceChange> {
        let plan = line.rate_plan?;
        let mut is_first = false;
        let suspect = PriceChange::first_suspect(&self.reader, line, || {
            is_first = true;
            self.first_prices.get(&plan).copied()
        });
        if is_first && suspect.is_none() {
            self.first_prices.extend(line.change.price.map(|price| (plan, price)));
        }
        suspect
    }

    fn find(&mut self, line: &Line<'_>) -> Result<ResolvedNames, Refusal> {
        let ids = [
            line.hotel.as_deref(),
            line.room_type.as_deref(),
            line.rate_plan.as_deref(),
            line.hotel_name.as_deref(),
            line.room_type_name.as_deref(),
            line.rate_plan_name.as_deref(),
        ];
        let index = self.reader.applied_index();
        if let Some(last) = &self.last
            && last.index == index
            && last.ids.iter().map(Option::as_deref).eq(ids)
        {
            return Ok(last.found);
        }
        let found = self.look_up(line)?;
        self.last = Some(Last { index, ids: ids.map(|id| id.map(str::to_owned)), found });
        Ok(found)
    }

    fn look_up(&mut self, line: &Line<'_>) -> Result<ResolvedNames, Refusal> {
        let (hotel, room_type) = match line.room_type.as_deref() {
            Some(id) => self.room_type(id).ok_or(LineRefusal::UnknownRoomType)?,
            None => (self.whole_hotel(line)?, None),
        };
        if line.hotel.as_deref().is_some_and(|id| id.parse() != Ok(hotel.id)) {
            return Err(LineRefusal::UnknownHotel.into());
        }
        let named = room_type.as_deref().zip(line.rate_plan.as_deref());
        let rate_plan = named.map(|(room_type, id)| self.rate_plan(room_type, id)).transpose()?;
        self.written.check(&self.reader, line, &hotel, room_type.as_deref(), rate_plan)?;
        let target = room_type.map_or(Target::Hotel(hotel.ix), |it| Target::RoomType(it.ix));
        Ok(ResolvedNames { target, rate_plan, currency: hotel.draft.currency })
    }

    fn room_type(&self, id: &str) -> Option<(Arc<Hotel>, Option<Arc<RoomType>>)> {
        let room_type = self.reader.room_type_by_id(id.parse().ok()?).filter(|it| !it.removed)?;
        let hotel = self.reader.hotel(room_type.hotel).filter(|hotel| self.may_write(hotel))?;
        Some((hotel, Some(room_type)))
    }

    fn rate_plan(&self, room_type: &RoomType, id: &str) -> Result<RatePlanIx, LineRefusal> {
        let found = id.parse().ok().and_then(|id| self.reader.rate_plan_by_id(id));
        let own = found.filter(|plan| plan.room_type == room_type.ix && !plan.removed);
        own.map(|plan| plan.ix).ok_or(LineRefusal::UnknownRatePlan)
    }

    fn whole_hotel(&self, line: &Line<'_>) -> Result<Arc<Hotel>, Refusal> {
        let needs =
            |detail| Refusal::new(LineRefusal::HotelTakesClosedOnly.name(), "/room_type", detail);
        if line.rate_plan.is_some() {
            return Err(needs("A line with a rate plan needs a room type."));
        }
        let id = line.hotel.as_deref();
        let id = id.ok_or_else(|| needs("Name a room type, or a hotel to open or close."))?;
        let found = id.parse().ok().and_then(|id| self.reader.hotel_by_id(id));
        Ok(found.filter(|hotel| self.may_write(hotel)).ok_or(LineRefusal::UnknownHotel)?)
    }

    fn may_write(&self, hotel: &Hotel) -> bool {
        hotel.partner == self.partner && self.hotel.is_none_or(|only| only == hotel.id)
    }
}
