//! Rules for dates: which stays a hotel accepts, whatever is available.

use super::Stay;
use crate::catalogue::Hotel;
use crate::civil::{LogTimeMs, Night};
use crate::limits::MAX_STAY_MAX;
use crate::refusal::{Code, Refusal};
use crate::state::Shared;

/// Checks the dates of a stay at a hotel. Refusals in order: too short, too long, in the past,
/// beyond the horizon.
pub fn check_dates(
    shared: &Shared,
    hotel: &Hotel,
    stay: Stay,
    now: LogTimeMs,
) -> Result<(), Refusal> {
    check_dates_of_sale(shared, hotel, stay, now, false)
}

/// The same for a caller who may override the hotel's longest stay.
pub fn check_dates_of_sale(
    shared: &Shared,
    hotel: &Hotel,
    stay: Stay,
    now: LogTimeMs,
    overrides: bool,
) -> Result<(), Refusal> {
    DateRules::of(hotel, hotel.zone.night_at(now), overrides).check(shared, stay, None)
}

/// Checks only what is the same at every hotel, without its longest stay and its today.
pub fn check_dates_anywhere(shared: &Shared, stay: Stay) -> Result<(), Refusal> {
    DateRules { nights_max: MAX_STAY_MAX, today: None }.check(shared, stay, None)
}

pub(crate) struct DateRules {
    nights_max: u16,
    /// `None` if the check is not for one hotel.
    today: Option<Night>,
}

impl DateRules {
    pub const fn of(hotel: &Hotel, today: Night, overrides: bool) -> Self {
        Self {
            nights_max: if overrides { MAX_STAY_MAX } else { hotel.draft.max_stay },
            today: Some(today),
        }
    }

    /// What stays as it was `before` is not checked again.
    pub fn check(&self, shared: &Shared, stay: Stay, before: Option<Stay>) -> Result<(), Refusal> {
        let Some((_, end)) = shared.window() else { return Err(Code::NotConfigured.into()) };
        let nights = stay.nights();
        if nights == 0 {
            return Err(Code::StayTooShort.into());
        }
        let is_longer = before.is_none_or(|before| nights > before.nights());
        if nights > self.nights_max.min(MAX_STAY_MAX) && is_longer {
            return Err(Code::StayTooLong.into());
        }
        let moves_in = before.is_none_or(|before| stay.check_in != before.check_in);
        let moves_out = before.is_none_or(|before| stay.check_out != before.check_out);
        let is_past = |night: Night| self.today.is_some_and(|today| night < today);
        // Nights in the past can be neither given back nor added.
        if (moves_in && is_past(stay.check_in)) || (moves_out && is_past(stay.check_out)) {
            return Err(Code::StayInPast.into());
        }
        if moves_out && stay.check_out > end {
            return Err(Code::StayBeyondHorizon.into());
        }
        Ok(())
    }
}
