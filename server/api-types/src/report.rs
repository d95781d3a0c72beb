//! A hotel's reports as clients read them (docs/guides/reports.md).
//!
//! **Invariant:** every ratio is made from sums, by the formula in [`Basis`], and is `null` if it has
//! nothing to divide by.

use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::{Amount, Currency, ratio};
use holdfast_engine::report::{Cohort, Earnings, Figures, Report, Sales};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::check::Check;
use crate::desk::check_instant;
use crate::inventory::Range;
use crate::limits::PACE_DAYS_DEFAULT;
use crate::money::Money;
use crate::position::position_text;
use crate::problem::Problem;
use crate::sheet::Format;
use crate::stay::check_night;

/// The nights of a daily report.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct DailyParams {
    #[param(example = "2027-04-01", format = Date)]
    from: String,
    /// Inclusive.
    #[param(example = "2027-04-30", format = Date)]
    to: String,
    /// Page size, 1 to 200. Default: the whole range, up to 20,000 items.
    limit: Option<usize>,
    /// `next_cursor` of the previous page.
    cursor: Option<String>,
    /// `csv` or `xlsx` gives all pages as one file, with amounts in major units. Default: `json`.
    #[param(inline)]
    pub format: Option<Format>,
}

impl From<DailyParams> for Range {
    fn from(DailyParams { from, to, limit, cursor, .. }: DailyParams) -> Self {
        Self { as_of: None, from, to, limit, cursor, lang: None }
    }
}

/// The nights of a summary.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct SummaryParams {
    #[param(example = "2027-04-01", format = Date)]
    pub from: String,
    /// Inclusive.
    #[param(example = "2027-04-30", format = Date)]
    pub to: String,
    /// `csv` or `xlsx` gives all pages as one file, with amounts in major units. Default: `json`.
    #[param(inline)]
    pub format: Option<Format>,
}

/// The nights of a pace report, and the earlier time.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct PaceParams {
    #[param(example = "2027-04-01", format = Date)]
    pub from: String,
    /// Inclusive.
    #[param(example = "2027-04-30", format = Date)]
    pub to: String,
    /// `csv` or `xlsx` gives all pages as one file, with amounts in major units. Default: `json`.
    #[param(inline)]
    pub format: Option<Format>,
    /// A date, for the end of that day at the hotel, or an instant. Default: seven days ago.
    #[param(example = "2026-11-01")]
    as_of: Option<String>,
}

impl PaceParams {
    /// The first instant that no longer counts as earlier.
    pub fn until(&self, hotel: &Hotel, now_ms: LogTimeMs) -> Result<LogTimeMs, Problem> {
        let end_of = |day: Night| hotel.zone.instant(day.plus(1), 0);
        Check::one(|check| match self.as_of.as_deref() {
            None => end_of(hotel.zone.night_at(now_ms).minus(PACE_DAYS_DEFAULT)),
            Some(text) if text.contains(':') => check_instant("?as_of", text, check) + 1,
            Some(text) => end_of(check_night("?as_of", text, check)),
        })
    }
}

/// What a report covers, and what it was made from.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ReportBasis)]
pub struct Basis {
    hotel_id: String,
    from: String,
    /// Inclusive.
    to: String,
    /// The position of the log: the report has every change up to it, and may have later ones.
    engine_index: String,
    /// The formula of `occupancy`.
    occupancy: &'static str,
    /// The formula of `occupancy_sellable`.
    occupancy_sellable: &'static str,
    /// The formula of `adr`.
    adr: &'static str,
    /// The formula of `revpar`.
    revpar: &'static str,
}

impl Basis {
    /// To be called before the report is read.
    pub fn of(report: &Report) -> Self {
        Self {
            hotel_id: report.hotel.id.to_string(),
            from: report.from.to_string(),
            to: report.to.to_string(),
            engine_index: position_text(report.reader.applied_index()),
            occupancy: "sold/rooms",
            occupancy_sellable: "sold/(rooms-out_of_order-blocked)",
            adr: "room_revenue/(sold-complimentary-no_show_nights)",
            revpar: "room_revenue/rooms",
        }
    }
}

/// Room-nights that are sold, and what they earn.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ReportSales)]
pub struct SalesView {
    /// Room-nights in bookings.
    sold: u64,
    /// The part of `sold` that is free of charge.
    complimentary: u64,
    /// The part of `sold` that was kept for no-shows and is not complimentary. Their fees are not
    /// room revenue.
    no_show_nights: u64,
    /// After discounts, without service charge and taxes.
    room_revenue: Money,
    adr: Option<Money>,
}

impl SalesView {
    pub fn of(sales: Sales, currency: Currency) -> Self {
        let Sales { sold, complimentary, no_show_nights, revenue } = sales;
        let adr = adr(sales).map(|it| Money::new(it, currency));
        let room_revenue = Money::new(revenue, currency);
        Self { sold, complimentary, no_show_nights, room_revenue, adr }
    }
}

/// Rooms, occupancy and revenue.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ReportFigures)]
pub struct FiguresView {
    /// Room-nights, including those out of order, without overbooking.
    rooms: u64,
    /// The part of `rooms` that cannot be let.
    out_of_order: u64,
    /// In blocks, and not picked up yet.
    blocked: u64,
    /// Can still be sold; for a past night, were left.
    available: u64,
    /// Sold as a share of all rooms: 1 is full.
    #[schema(minimum = 0, maximum = 4_294_967_295_i64)]
    occupancy: Option<f64>,
    /// Sold as a share of the rooms that are neither out of order nor blocked.
    #[schema(minimum = 0, maximum = 4_294_967_295_i64)]
    occupancy_sellable: Option<f64>,
    revpar: Option<Money>,
    #[serde(flatten)]
    sales: SalesView,
}

impl FiguresView {
    pub fn of(figures: Figures, currency: Currency) -> Self {
        let Figures { rooms, out_of_order, blocked, available, sales } = figures;
        Self {
            rooms,
            out_of_order,
            blocked,
            available,
            occupancy: share(sales.sold, rooms),
            occupancy_sellable: share(sales.sold, sellable(figures)),
            revpar: revpar(figures).map(|it| Money::new(it, currency)),
            sales: SalesView::of(sales, currency),
        }
    }
}

/// One room type on one night.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ReportNight)]
pub struct DailyView {
    pub room_type_id: String,
    pub night: String,
    #[serde(flatten)]
    pub figures: FiguresView,
}

/// Occupancy and revenue by room type and night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct DailyReport {
    /// What the report covers.
    pub basis: Basis,
    #[schema(max_items = 20_000)]
    pub items: Vec<DailyView>,
    pub next_cursor: Option<String>,
}

/// What is on the books now, and what was at the earlier time.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Pace {
    /// Room-nights on the books now.
    sold: u64,
    /// Room-nights on the books at `as_of`.
    sold_earlier: u64,
    /// The difference; negative if more were cancelled than booked.
    pickup: i64,
    /// Now: after discounts, without service charge and taxes.
    room_revenue: Money,
    /// The same at `as_of`.
    room_revenue_earlier: Money,
    /// The difference.
    room_revenue_pickup: Money,
}

impl Pace {
    pub fn of(earlier: Sales, now: Sales, currency: Currency) -> Self {
        Self {
            sold: now.sold,
            sold_earlier: earlier.sold,
            pickup: now.sold.cast_signed() - earlier.sold.cast_signed(),
            room_revenue: Money::new(now.revenue, currency),
            room_revenue_earlier: Money::new(earlier.revenue, currency),
            room_revenue_pickup: Money::new(now.revenue.saturating_sub(earlier.revenue), currency),
        }
    }
}

/// The pace of one night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaceNight {
    pub night: String,
    #[serde(flatten)]
    pub pace: Pace,
}

/// What is on the books, against an earlier time.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PaceReport {
    /// What the report covers.
    pub basis: Basis,
    /// The last instant that counts as earlier.
    #[schema(format = DateTime)]
    pub as_of: String,
    /// All nights together.
    pub total: Pace,
    /// Every night, in order.
    #[schema(max_items = 1_100)]
    pub items: Vec<PaceNight>,
}

/// What one channel has sold.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ChannelSales {
    pub channel: String,
    #[serde(flatten)]
    pub sales: SalesView,
}

/// Bookings, whatever has become of them.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Arrivals {
    /// All bookings, cancelled ones included.
    bookings: u64,
    /// Those that were cancelled.
    cancelled: u64,
    /// Those whose guest did not come.
    no_shows: u64,
    /// `cancelled` as a share of `bookings`.
    #[schema(minimum = 0, maximum = 1)]
    cancellation_rate: Option<f64>,
    /// Mean days from booking to check-in, without cancelled bookings.
    #[schema(minimum = 0, maximum = 65_535)]
    lead_time_days: Option<f64>,
    /// Mean booked nights, without cancelled bookings.
    #[schema(minimum = 0, maximum = 65_535)]
    length_of_stay_nights: Option<f64>,
}

impl From<Cohort> for Arrivals {
    fn from(Cohort { bookings, cancelled, no_shows, lead_days, nights }: Cohort) -> Self {
        Self {
            bookings,
            cancelled,
            no_shows,
            cancellation_rate: share(cancelled, bookings),
            lead_time_days: share(lead_days, bookings - cancelled),
            length_of_stay_nights: share(nights, bookings - cancelled),
        }
    }
}

/// The arrivals that were booked in one month.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct BookingCohort {
    /// The first day of that month, at the hotel.
    #[schema(format = Date)]
    pub booked_in: String,
    #[serde(flatten)]
    pub arrivals: Arrivals,
}

/// The ledgers of bookings, added up.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ReportEarnings)]
pub struct EarningsView {
    /// Of all their sold nights: after discounts, without service charge and taxes.
    room_revenue: Money,
    /// The service charge and taxes on `room_revenue`.
    service_and_taxes: Money,
    /// Nights that were given up by an early check-out or a change and still cost, with taxes.
    retained_nights: Money,
    /// The fees of cancellations, with taxes.
    cancellation_fees: Money,
    /// The fees of no-shows, with taxes.
    no_show_fees: Money,
    /// What the hotel has given up of these prices and fees.
    goodwill: Money,
    /// What guests will not pay: charged back, or given up as lost.
    written_off: Money,
    /// Room revenue, service charge and taxes, retained nights and fees, less `goodwill` and
    /// `written_off`. It equals `received - refunded - charged_back - owed_to_guest + owed_by_guest`.
    earned: Money,
    /// All that guests have paid.
    received: Money,
    /// All that was returned to guests.
    refunded: Money,
    /// Taken back by disputes that are open or lost.
    charged_back: Money,
    /// Still to be refunded.
    owed_to_guest: Money,
    /// Still to be paid, now or later.
    owed_by_guest: Money,
    /// What cancellations and no-shows would have cost beyond their fees by the policy. It is in no
    /// other line.
    waived_fees: Money,
}

impl EarningsView {
    pub fn of(earnings: &Earnings, currency: Currency) -> Self {
        let money = |amount: Amount| Money::new(amount, currency);
        let account = &earnings.account;
        Self {
            room_revenue: money(earnings.room_revenue),
            service_and_taxes: money(earnings.service_and_taxes),
            retained_nights: money(earnings.retained_nights),
            cancellation_fees: money(earnings.cancellation_fees),
            no_show_fees: money(earnings.no_show_fees),
            goodwill: money(account.goodwill),
            written_off: money(account.written_off),
            earned: money(account.earned()),
            received: money(account.received),
            refunded: money(account.refunded),
            charged_back: money(account.charged_back),
            owed_to_guest: money(account.owed_to_guest),
            owed_by_guest: money(account.owed_by_guest),
            waived_fees: money(earnings.waived_fees),
        }
    }
}

/// What a dashboard shows.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct SummaryReport {
    /// What the report covers.
    pub basis: Basis,
    #[serde(flatten)]
    pub figures: FiguresView,
    /// The channels, those that have sold most first; at most 200.
    #[schema(max_items = 200)]
    pub channels: Vec<ChannelSales>,
    /// The bookings whose check-in is one of these dates.
    pub arrivals: Arrivals,
    /// The same by the month in which they were booked, oldest first.
    #[schema(max_items = 2_200)]
    pub cohorts: Vec<BookingCohort>,
    /// What the bookings whose check-in is one of these dates have earned, and where that money is.
    pub earnings: EarningsView,
}

fn share(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

/// Room nights that are neither out of order nor blocked.
pub const fn sellable(figures: Figures) -> u64 {
    figures.rooms.saturating_sub(figures.out_of_order + figures.blocked)
}

/// The average daily rate: revenue by room nights that are paid for; `None` without any.
pub fn adr(sales: Sales) -> Option<Amount> {
    per(sales.revenue, sales.sold - sales.complimentary - sales.no_show_nights)
}

/// Revenue per available room: by all room nights; `None` without any.
pub fn revpar(figures: Figures) -> Option<Amount> {
    per(figures.sales.revenue, figures.rooms)
}

fn per(revenue: Amount, rooms: u64) -> Option<Amount> {
    ratio(revenue, 1, i64::try_from(rooms).ok().filter(|rooms| *rooms > 0)?)
}
