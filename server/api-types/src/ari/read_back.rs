//! Reading stored ARI back: what to select, and the digests of a selection.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// The parameters that say which calendars and nights to read.
#[derive(Debug, Clone, Copy)]
pub struct Selected<'a> {
    pub hotel: Option<&'a str>,
    pub room_type: Option<&'a str>,
    pub from: Option<&'a str>,
    pub to: Option<&'a str>,
}

/// Parameters that begin with those of [`Selected`]. serde cannot both flatten a struct and refuse
/// unknown fields.
macro_rules! selecting {
    ($name:ident { $($own:tt)* }) => {
        #[derive(Debug, Deserialize, IntoParams)]
        #[serde(deny_unknown_fields)]
        #[into_params(parameter_in = Query)]
        pub struct $name {
            /// Ids of hotels, separated by commas. Default: all of your organisation; admins must
            /// name them.
            #[param(pattern = "^htl_[0-9a-zA-Z]{26}(,htl_[0-9a-zA-Z]{26})*$")]
            hotel: Option<String>,
            /// Only this room type and its rate plans.
            room_type: Option<String>,
            /// The first night. Default, and at the earliest: today at the hotels.
            #[param(example = "2027-04-01", format = Date)]
            from: Option<String>,
            /// The last night. Default, and at the latest: the last one that can be sold.
            #[param(example = "2027-04-30", format = Date)]
            to: Option<String>,
            $($own)*
        }

        impl $name {
            pub fn selected(&self) -> Selected<'_> {
                Selected {
                    hotel: self.hotel.as_deref(),
                    room_type: self.room_type.as_deref(),
                    from: self.from.as_deref(),
                    to: self.to.as_deref(),
                }
            }
        }
    };
}

selecting!(ExportParams {
    /// `csv` has `price_minor`; `spreadsheet` has `price`, `currency` and names; `xlsx` has the
    /// same as a workbook, of at most 50,000 rows. Default: `csv` for `Accept: text/csv`, otherwise
    /// `ndjson`.
    #[param(inline)]
    pub format: Option<ExportFormat>,
    /// A line for each night, instead of one for each run of equal nights.
    #[serde(default)]
    pub daily: bool,
    /// NDJSON lines are numbered after the last `seq` of this source. Default `default`.
    pub source: Option<String>,
    /// The values as they were at this moment of the last 35 days. `from` then defaults to that day,
    /// and may be a night that is over.
    #[param(format = DateTime)]
    pub as_of: Option<String>,
});

selecting!(DigestParams {
    /// The parts to list. Default `month`.
    #[param(inline)]
    pub by: Option<DigestParts>,
    /// Only these fields of a line, separated by commas. Default: all.
    #[param(example = "allotment,price", pattern = "^[a-z_]+(,[a-z_]+)*$")]
    pub fields: Option<String>,
});

/// The format of an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ExportFormat {
    Ndjson,
    Csv,
    Spreadsheet,
    Xlsx,
}

/// How a digest is divided.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DigestParts {
    #[default]
    Month,
    Hotel,
    RoomType,
    Night,
}

/// The digest of a selection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = AriDigest)]
pub struct DigestView {
    /// The first night that was included.
    pub from: String,
    /// The last night that was included; before `from` if there is none.
    pub to: String,
    /// The sum of all parts, modulo 2^64.
    #[schema(pattern = "^[0-9a-f]{16}$")]
    pub digest: String,
    /// The digest of each month (`2027-04`), hotel, room type or night. Parts without values are
    /// left out. Among room types, a hotel's id stands for the closures of the whole hotel.
    pub parts: BTreeMap<String, String>,
}
