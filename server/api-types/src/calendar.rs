//! A hotel's calendar as guests read it, with one object per day. Partners [`edit`] its [`rows`].

pub mod edit;
pub mod past;
pub mod restore;
pub mod rows;

use holdfast_engine::Night;
use holdfast_engine::calendar::{Day, DayBlocker};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::limits::CALENDAR_DAYS_MAX;
use holdfast_engine::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::check::Check;
use super::language::Language;
use super::money::Money;
use super::offer::OfferState;
use super::stay::check_night;
use crate::message;
use crate::problem::{Problem, translate};

/// Adults if the request does not say.
const ADULTS_DEFAULT: u8 = 2;

/// The days, and for how many guests.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct CalendarParams {
    #[param(example = "2027-04-01", format = Date)]
    pub from: String,
    /// The last day, inclusive; at most 366 days.
    #[param(example = "2027-04-30", format = Date)]
    pub to: String,
    /// Adults in one room. Default 2.
    pub adults: Option<u8>,
    #[param(inline)]
    pub lang: Option<Language>,
}

impl CalendarParams {
    /// First and last day, and the adults.
    pub fn check(&self) -> Result<(Night, Night, u8), Problem> {
        let mut check = Check::new();
        let from = check_night("?from", &self.from, &mut check);
        let to = check_night("?to", &self.to, &mut check);
        let adults = check.range("?adults", self.adults.unwrap_or(ADULTS_DEFAULT), 1..=u8::MAX);
        check.finish()?;
        let mut check = Check::new();
        if to < from {
            check.fault("?to", "date.order", "must not be before `from`");
        } else if to.0 - from.0 >= CALENDAR_DAYS_MAX {
            let detail = message!("at most {most} days per request", most = CALENDAR_DAYS_MAX);
            check.fault("?to", "field.range", detail);
        }
        check.finish()?;
        Ok((from, to, adults))
    }
}

/// One day on its own. Use offers or explain to check a stay of several nights.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct DayView {
    #[schema(example = "2027-04-13", format = Date)]
    pub date: String,
    pub state: OfferState,
    /// `state` for people, in the requested language.
    pub state_label: &'static str,
    /// The cheapest room for this night alone, including taxes; `null` if none is available.
    pub price: Option<Money>,
    /// Available rooms on this night, in all room types that accept the guests.
    pub available: u32,
    pub can_arrive: bool,
    pub can_depart: bool,
    /// Minimum nights of a stay that starts on this day; `null` if none can.
    pub min_stay: Option<u16>,
    /// Maximum nights of a stay that starts on this day; `null` if none can.
    pub max_stay: Option<u16>,
    /// Why no stay can start on this day: the mildest reason among all offers; `null` if one can.
    #[schema(example = "stay.closed_to_arrival")]
    pub reason: Option<&'static str>,
    /// `reason` for people, in the requested language.
    pub reason_label: Option<String>,
}

/// The calendar of a hotel.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct CalendarView {
    pub hotel_id: String,
    pub currency: String,
    pub adults: u8,
    pub days: Vec<DayView>,
}

impl CalendarView {
    pub fn of(hotel: &Hotel, adults: u8, days: &[Day], language: Language) -> Self {
        let currency = hotel.draft.currency;
        Self {
            hotel_id: hotel.id.to_string(),
            currency: currency.code().to_owned(),
            adults,
            days: days.iter().map(|day| DayView::of(day, currency, language)).collect(),
        }
    }
}

impl DayView {
    fn of(day: &Day, currency: Currency, language: Language) -> Self {
        let state = match day.reason {
            _ if day.available > 0 => OfferState::Available,
            Some(DayBlocker::HeldOut) => OfferState::HeldOut,
            Some(DayBlocker::SoldOut) => OfferState::SoldOut,
            _ => OfferState::Closed,
        };
        Self {
            date: day.night.to_string(),
            state,
            state_label: state.label(language),
            price: day.price.map(|price| Money::new(price, currency)),
            available: day.available,
            can_arrive: day.can_arrive,
            can_depart: day.can_depart,
            min_stay: day.can_arrive.then_some(day.min_stay),
            max_stay: day.can_arrive.then_some(day.max_stay),
            reason: day.reason.map(DayBlocker::name),
            reason_label: day.reason.map(|reason| translate::title(language, reason.name())),
        }
    }
}
