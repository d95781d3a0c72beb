//! The words for a catalogue's codes: as options of fields, and in summaries.

use holdfast_api_types::check::minute_text;
use holdfast_api_types::room_type::beds_of;
use holdfast_api_types::words::{AMENITIES, BEDS, PROPERTY_TYPES, amenities};
use holdfast_engine::catalogue::{
    Deposit, Hotel, HotelStatus, Policy, RatePlanDraft, RoomTypeDraft, Tier,
};

use crate::prelude::*;

/// The values of a field, each with its label.
pub type Options = Vec<(String, String)>;

/// The amenities that are offered for a room type.
const OF_ROOMS: &str = "wifi air_conditioning kitchen kitchenette wheelchair_access terrace \
    hot_tub non_smoking balcony sea_view mountain_view river_view city_view pool_view garden_view \
    bathtub tv minibar safe desk coffee_maker fridge microwave washing_machine hair_dryer \
    private_bathroom shared_bathroom private_pool";
/// The currencies that are offered beside a hotel's own.
const CURRENCIES: [&str; 10] =
    ["THB", "USD", "EUR", "GBP", "AUD", "CNY", "JPY", "KRW", "MYR", "SGD"];

#[derive(Clone, Copy)]
pub struct Labels<'v>(pub &'v PageContext);

fn options<V: ToString, L: ToString>(pairs: impl IntoIterator<Item = (V, L)>) -> Options {
    pairs.into_iter().map(|(value, label)| (value.to_string(), label.to_string())).collect()
}

impl Labels<'_> {
    pub fn provinces(self) -> Options {
        let mut all = options(self.0.provinces().into_iter().map(|(it, name)| (it.iso(), name)));
        all.insert(0, (String::new(), self.0.t("Choose a province").to_owned()));
        all
    }

    pub fn status(self, hotel: &Hotel) -> String {
        self.0.status("hotel", holdfast_api_types::hotel::Status::from(hotel.status))
    }

    /// The class of a status's badge.
    pub fn tone(self, hotel: &Hotel) -> &'static str {
        match hotel.status {
            HotelStatus::Draft => "",
            HotelStatus::Pending => "warn",
            HotelStatus::Live => "good",
            HotelStatus::Suspended => "bad",
        }
    }

    pub fn property_types(self) -> Options {
        options(PROPERTY_TYPES.map(|word| (word, self.0.feature(word))))
    }

    pub fn stars(self) -> Options {
        let ctx = self.0;
        let label = |stars| match stars {
            0 => ctx.t("Not rated").to_owned(),
            _ => ctx.plural(stars, ctx.t("{0} star"), ctx.t("{0} stars")),
        };
        options((0..=5).map(|stars| (stars, label(stars))))
    }

    pub fn amenities(self) -> Options {
        options(AMENITIES.map(|word| (word, self.0.feature(word))))
    }

    /// Those of rooms, and any other that this one has.
    pub fn room_amenities(self, has: u64) -> Options {
        let mut all = self.amenities();
        all.retain(|(word, _)| OF_ROOMS.split(' ').chain(amenities(has)).any(|it| it == word));
        all
    }

    pub fn beds(self) -> Options {
        options(
            [("", self.0.t("Not used"))]
                .into_iter()
                .chain(BEDS.map(|word| (word, self.0.feature(word)))),
        )
    }

    pub fn currencies(self, hotel: &Hotel) -> Options {
        let own = Some(hotel.draft.currency.code()).filter(|own| !CURRENCIES.contains(own));
        options(CURRENCIES.into_iter().chain(own).map(|code| (code, code)))
    }

    pub fn tax_profiles(self) -> Options {
        let ctx = self.0;
        options([
            ("standard", ctx.t("Service charge and VAT")),
            ("no_service_charge", ctx.t("VAT only")),
            ("no_vat", ctx.t("Service charge only (not registered for VAT)")),
            ("no_service_charge_no_vat", ctx.t("Neither service charge nor VAT")),
        ])
    }

    pub fn child_charges(self, hotel: &Hotel) -> Options {
        let ctx = self.0;
        options([
            ("", self.0.t("Not used")),
            ("free", ctx.t("Stays free")),
            ("fixed", &self.fixed(hotel)),
            ("percent", ctx.t("% of an extra adult")),
        ])
    }

    pub fn counted(self) -> Options {
        options([(true, self.0.t("Counts as a guest")), (false, self.0.t("Does not count"))])
    }

    pub fn meals(self) -> Options {
        options(self.0.meal_plans())
    }

    pub fn date_changes(self) -> Options {
        let ctx = self.0;
        options([
            ("while_free", ctx.t("Only while cancelling is free")),
            ("always", ctx.t("At any time")),
        ])
    }

    pub fn inclusions(self) -> Options {
        let ctx = self.0;
        options([
            (false, ctx.t("Are added to my prices")),
            (true, ctx.t("Are included in my prices")),
        ])
    }

    pub fn penalties(self, hotel: &Hotel) -> Options {
        self.charges(hotel, self.0.t("Not used"))
    }

    pub fn deposits(self, hotel: &Hotel) -> Options {
        self.charges(hotel, self.0.t("The whole total"))
    }

    pub fn adjustments(self, hotel: &Hotel) -> Options {
        let ctx = self.0;
        let currency = hotel.draft.currency.code();
        options([
            ("percent_less", ctx.t("{0} less").with("%")),
            ("percent_more", ctx.t("{0} more").with("%")),
            ("amount_less", ctx.t("{0} less").with(currency)),
            ("amount_more", ctx.t("{0} more").with(currency)),
        ])
    }

    pub fn occupancy_prices(self, hotel: &Hotel) -> Options {
        let fixed = options([("fixed", self.fixed(hotel))]);
        [options([("", self.0.t("Not used"))]), self.adjustments(hotel), fixed].concat()
    }

    /// Guests, size and beds in one line.
    pub fn room(self, draft: &RoomTypeDraft) -> String {
        let ctx = self.0;
        let mut parts = vec![ctx.t("Guests: up to {0}").with(draft.max_occupancy)];
        parts.extend((draft.size_m2 > 0).then(|| ctx.t("{0} m²").with(draft.size_m2)));
        let beds = beds_of(&draft.beds).into_iter();
        parts.extend(beds.map(|bed| format!("{} × {}", bed.count, self.0.feature(&bed.kind))));
        parts.join(" · ")
    }

    pub fn cancellation(self, draft: &RatePlanDraft) -> String {
        let ctx = self.0;
        let policy = &draft.policy;
        let is_free = |tier: &&Tier| Policy { tiers: vec![**tier] }.is_ever_free();
        match policy.tiers.iter().take_while(is_free).last() {
            _ if policy.tiers.is_empty() => ctx.t("Free cancellation until check-in").to_owned(),
            None => ctx.t("No free cancellation").to_owned(),
            Some(tier) => {
                let text = match tier.until_days {
                    0 => ctx.t("Free cancellation until {0} on the day of check-in"),
                    1 => ctx.t("Free cancellation until {0} on the day before check-in"),
                    _ => ctx.t("Free cancellation until {0}, {1} days before check-in"),
                };
                text.with(minute_text(tier.until_minute)).with(tier.until_days)
            }
        }
    }

    pub fn deposit(self, draft: &RatePlanDraft, hotel: &Hotel) -> String {
        let ctx = self.0;
        let part = match draft.deposit {
            Deposit::Whole => return ctx.t("Paid in full at booking").to_owned(),
            Deposit::PercentBp(0) => return ctx.t("Nothing is paid at booking").to_owned(),
            Deposit::PercentBp(share) => format!("{}%", percent(share)),
            Deposit::Nights(nights) => ctx.nights(nights),
            Deposit::Fixed(amount) => ctx.amount(amount, hotel.draft.currency),
        };
        ctx.t("Deposit: {0}").with(part)
    }

    fn charges(self, hotel: &Hotel, none: &str) -> Options {
        let ctx = self.0;
        options([
            ("", none),
            ("free", ctx.t("Nothing")),
            ("percent", ctx.t("% of the total")),
            ("nights", ctx.t("The first nights")),
            ("fixed", &self.fixed(hotel)),
        ])
    }

    fn fixed(self, hotel: &Hotel) -> String {
        self.0.t("An amount in {0}").with(hotel.draft.currency.code())
    }
}
