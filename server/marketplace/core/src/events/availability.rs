//! The availability stream of a hotel: its parameters, and the data of its events (docs/guides/events.md).

use std::time::Duration;

use holdfast_api_types::check::Check;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::shown::Shown;
use holdfast_api_types::stay::check_night;
use holdfast_engine::Night;
use holdfast_engine::ids::{HotelId, RoomTypeId};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::events::view::check_position;
use crate::events::{End, Interest, Update};

/// Which nights to follow, and from where.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct AvailabilityParams {
    /// The first night. Default: the first that is kept.
    from: Option<String>,
    /// The last night, inclusive. Default: the last of the horizon.
    to: Option<String>,
    /// As `Last-Event-ID`, which takes precedence; a new `EventSource` cannot send headers.
    after: Option<String>,
    /// End the stream after this many seconds; with 0, as soon as it is up to date.
    duration_s: Option<u32>,
}

impl AvailabilityParams {
    pub fn check(&self, hotel: HotelId, last_event_id: Option<&str>) -> Result<Interest, Problem> {
        let mut check = Check::new();
        let mut night = |pointer, text: &Option<String>, default| {
            text.as_deref().map_or(Night(default), |text| check_night(pointer, text, &mut check))
        };
        let from = night("?from", &self.from, 0);
        let to = night("?to", &self.to, u16::MAX);
        if check.faults() == 0 && to < from {
            check.fault("?to", "date.order", "must not be before `from`");
        }
        let mut position = |pointer, text| check_position(pointer, text, &mut check);
        let after = self.after.as_deref().map(|text| position("?after", text));
        let last = last_event_id.filter(|text| !text.is_empty());
        let after = last.map(|text| position("Last-Event-ID", text)).or(after);
        check.finish()?;
        Ok(Interest { hotel, from, to, after })
    }

    pub fn duration(&self) -> Duration {
        self.duration_s.map_or(Duration::MAX, |seconds| Duration::from_secs(seconds.into()))
    }
}

/// The `data` of an event of the availability stream.
#[derive(Debug, Serialize, ToSchema)]
#[serde(untagged)]
pub enum AvailabilityData {
    /// For `snapshot` and `change`.
    Rooms {
        /// The available rooms. A room type may appear twice, with other nights.
        room_types: Vec<AvailableRooms>,
        /// Prices or restrictions of these nights may have changed: read the offers again.
        rates_changed: bool,
    },
    /// For `end`.
    End {
        /// `too_slow`, `unavailable` or `expired`: connect again. `withdrawn`: the hotel is no
        /// longer on sale.
        reason: &'static str,
    },
}

/// The available rooms of a type on consecutive nights.
#[derive(Debug, Serialize, ToSchema)]
pub struct AvailableRooms {
    #[schema(value_type = String)]
    room_type_id: Shown<RoomTypeId>,
    #[schema(value_type = String)]
    from: Shown<Night>,
    /// One number for each night from `from` on; 0 if the night is closed or has no price.
    available: Vec<u32>,
}

impl From<Update> for AvailabilityData {
    fn from(update: Update) -> Self {
        let room_types = update.rooms.into_iter().map(|rooms| AvailableRooms {
            room_type_id: Shown(rooms.room_type),
            from: Shown(rooms.from),
            available: rooms.available,
        });
        Self::Rooms { room_types: room_types.collect(), rates_changed: update.rates }
    }
}

/// The `reason` of the last event.
pub fn reason(end: End) -> &'static str {
    match end {
        End::TooSlow => "too_slow",
        End::Withdrawn => "withdrawn",
        End::Unavailable => "unavailable",
        End::Expired => "expired",
    }
}
