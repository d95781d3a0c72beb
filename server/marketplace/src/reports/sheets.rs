//! A hotel's bookings and reports as tables for spreadsheets. Their headings are the fields of the
//! replies in JSON, in every language, so that a formula which names one keeps working.

use holdfast_api_types::desk::DeskQuery;
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_api_types::page::Page;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::rate_plan::MealPlan;
use holdfast_api_types::sheet::Kind::{Date, Id, Number, Text};
use holdfast_api_types::sheet::Sheet;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use serde_json::{Value, json};

use super::Reports;
use crate::bookings::view::show_booking;
use crate::limits::SHEET_BOOKINGS_MAX;
use crate::{App, Error};

const FIGURES: &str = "rooms out_of_order blocked available sold complimentary no_show_nights \
                       occupancy occupancy_sellable room_revenue adr revpar";
const PACE: &str = "sold sold_earlier pickup room_revenue room_revenue_earlier room_revenue_pickup";
const ARRIVALS: &str = "arrivals.bookings arrivals.cancelled arrivals.no_shows \
                        arrivals.lead_time_days arrivals.length_of_stay_nights";
const EARNINGS: &str = "earnings.room_revenue earnings.service_and_taxes earnings.retained_nights \
                        earnings.cancellation_fees earnings.no_show_fees earnings.goodwill \
                        earnings.written_off earnings.earned earnings.received earnings.refunded \
                        earnings.charged_back earnings.owed_to_guest earnings.owed_by_guest";

/// One row for each booking that the query finds. Run it as bulk work.
pub fn bookings(
    app: &App,
    hotel: &Hotel,
    query: &DeskQuery,
    language: Language,
) -> Result<Sheet, Error> {
    let found: Vec<_> =
        app.all_hotel_bookings(hotel, query).take(SHEET_BOOKINGS_MAX + 1).map(|it| it.id).collect();
    if found.len() > SHEET_BOOKINGS_MAX {
        let detail = message!(
            "A file has at most {most} bookings. Choose fewer dates.",
            most = SHEET_BOOKINGS_MAX
        );
        return Err(Problem::field("?format", "field.range", detail).into());
    }
    let columns = [
        (Text, "reference status guest.name guest.email guest.phone booker_name room_guests"),
        (Date, "check_in check_out"),
        (Text, "arrival_time room_types meal_plans"),
        (Number, "nights rooms adults children total"),
        (Number, "payment.captured payment.refunded payment.owed_by_guest payment.owed_to_guest"),
        (Text, "currency payment.method channel client_reference promo_code requests created_at"),
        (Id, "id"),
    ];
    let mut sheet = Sheet::new("bookings", &columns);
    for booking in found.into_iter().filter_map(|id| app.reader().booking(id)) {
        let view = show_booking(app, hotel, &booking);
        let names = view.room_guests.as_deref().unwrap_or_default();
        sheet.push(&view, &rooms(app, &booking, names, language), booking.terms.currency);
    }
    Ok(sheet)
}

/// The columns that sum up a booking's lines.
fn rooms(app: &App, booking: &Booking, names: &[String], language: Language) -> Value {
    let terms = &booking.terms;
    let room_types = terms.dated_lines().filter_map(|(stay, line)| {
        let room_type = app.reader().room_type(line.room_type)?;
        let rooms = format!("{} × {}", line.quantity, language.of(&room_type.draft.name));
        if stay == terms.stay() {
            return Some(rooms);
        }
        Some(format!("{rooms} ({}/{})", stay.check_in, stay.check_out))
    });
    let meal_plans = terms.lines.iter().filter_map(|line| {
        let of_plan = || app.reader().rate_plan(line.rate_plan).map(|it| it.draft.meal_plan);
        let plan = MealPlan::from(line.meals.or_else(of_plan)?);
        Some(json!(plan).as_str()?.to_owned())
    });
    // Guests who move are on several lines.
    let all = terms.numbered_rooms();
    let kept = || all.iter().filter(|rooms| !rooms.is_given_up);
    json!({
        "room_guests": names.join("; "),
        "room_types": room_types.collect::<Vec<_>>().join("; "),
        "meal_plans": meal_plans.collect::<Vec<_>>().join("; "),
        "nights": terms.nights(),
        "rooms": terms.rooms(),
        "adults": kept().map(|it| u32::from(it.count()) * u32::from(it.adults)).sum::<u32>(),
        "children": kept().map(|it| usize::from(it.count()) * it.children.len()).sum::<usize>(),
    })
}

impl Reports {
    pub fn daily_sheet(self, from: Night, to: Night, language: Language) -> Result<Sheet, Error> {
        let reader = self.reader.clone();
        let currency = self.hotel.draft.currency;
        let columns = [
            (Date, "night"),
            (Text, "room_type_name"),
            (Number, FIGURES),
            (Text, "currency"),
            (Id, "room_type_id"),
        ];
        let mut sheet = Sheet::new("daily", &columns);
        for row in self.daily(from, to, |items| Page { items, next_cursor: None })?.items {
            let room_type = row.room_type_id.parse().ok().and_then(|id| reader.room_type_by_id(id));
            let name = room_type.as_ref().map(|it| language.of(&it.draft.name));
            sheet.push(&row, &json!({"room_type_name": name}), currency);
        }
        Ok(sheet)
    }

    pub fn pace_sheet(self, from: Night, to: Night, until: LogTimeMs) -> Result<Sheet, Error> {
        let currency = self.hotel.draft.currency;
        let mut sheet =
            Sheet::new("pace", &[(Date, "night"), (Number, PACE), (Text, "currency as_of")]);
        let report = self.pace(from, to, until)?;
        let more = json!({"as_of": report.as_of});
        report.items.iter().for_each(|row| sheet.push(row, &more, currency));
        Ok(sheet)
    }

    /// One row.
    pub fn summary_sheet(self, from: Night, to: Night) -> Result<Sheet, Error> {
        let currency = self.hotel.draft.currency;
        let columns = [
            (Date, "basis.from basis.to"),
            (Number, FIGURES),
            (Number, ARRIVALS),
            (Number, EARNINGS),
            (Text, "currency"),
        ];
        let mut sheet = Sheet::new("summary", &columns);
        sheet.push(&self.summary(from, to)?, &Value::Null, currency);
        Ok(sheet)
    }
}
