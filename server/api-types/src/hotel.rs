//! Hotel requests and replies.

use holdfast_engine::catalogue::{
    AgeBands, ChildCharge, HotelDraft, HotelStatus, TaxProfile as EngineTaxProfile,
};
use holdfast_engine::codec::{Appended, Encode};
use holdfast_engine::ids::PartnerId;
use holdfast_engine::limits::{ADULT_AGE, MAX_STAY_DEFAULT, MAX_STAY_MAX};
use holdfast_engine::money::Currency;
use holdfast_engine::zone::{self, Zone};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::{Check, minute_text};
use super::money::check_currency;
use super::pricing::{AgeBand, age_bands_of, check_age_bands};
use super::text::{Name, Text};
use super::words::{self, Amenity, PropertyType};
use crate::contact::Contact;
use crate::gazetteer::Gazetteer;
use crate::limits::{HOTEL_TO_PROVINCE_KM_MAX, LIST_ITEMS_MAX, WORD_BYTES_MAX};
use crate::message;
use crate::moderation::ListingChange;
use crate::problem::Problem;
use crate::variants::same_variants;

/// The data of a hotel that its partner sets.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct HotelBody {
    /// In Thai and English.
    #[schema(value_type = Name)]
    pub name: Text,
    /// Description for guests, in Thai, English or both.
    #[serde(default)]
    pub description: Text,
    /// ISO 3166-2 code (`TH-83` or `83`), or the province's name in Thai or English.
    #[schema(example = "TH-83", min_length = 1, max_length = 200)]
    pub province: String,
    #[schema(example = 7.8804, minimum = -90, maximum = 90)]
    pub lat: f64,
    #[schema(example = 98.3923, minimum = -180, maximum = 180)]
    pub lon: f64,
    /// 0 (none) to 5.
    #[schema(example = 4, minimum = 0, maximum = 5)]
    pub stars: u8,
    #[serde(default = "default_property_type")]
    #[schema(value_type = PropertyType, example = "resort")]
    pub property_type: String,
    #[serde(default)]
    #[schema(value_type = Vec<Amenity>, max_items = 64, example = json!(["wifi", "pool"]))]
    pub amenities: Vec<String>,
    /// IANA time zone.
    #[serde(default = "default_zone")]
    #[schema(example = "Asia/Bangkok")]
    pub zone: String,
    #[serde(default = "default_currency")]
    #[schema(example = "THB")]
    pub currency: String,
    /// Maximum length of a stay, in nights.
    #[serde(default = "default_max_stay")]
    #[schema(example = 30, minimum = 1, maximum = 365)]
    pub max_stay: u16,
    /// Whether the hotel charges service charge and VAT; the provincial fee always applies.
    #[serde(default)]
    pub tax_profile: TaxProfile,
    /// Prices for children by age, in ascending order. Without bands, every child counts toward a
    /// room's occupancy and is free.
    #[serde(default)]
    #[schema(max_items = 8)]
    pub age_bands: Vec<AgeBand>,
    /// Earliest arrival time, local to the hotel.
    #[serde(default = "default_check_in")]
    #[schema(example = "14:00")]
    pub check_in_time: String,
    #[serde(default = "default_check_out")]
    #[schema(example = "12:00")]
    pub check_out_time: String,
    /// The street address, up to 300 characters in each language. Guests show the Thai one to a
    /// driver. This and the next three fields stay if they are left out; an empty text removes one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<Text>,
    /// The number that guests call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// The address that guests write to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// What guests should know before they book.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub house_rules: Option<Text>,
}

fn default_property_type() -> String {
    "hotel".to_owned()
}

fn default_zone() -> String {
    zone::DEFAULT.to_owned()
}

fn default_currency() -> String {
    Currency::THB.code().to_owned()
}

fn default_max_stay() -> u16 {
    MAX_STAY_DEFAULT
}

fn default_check_in() -> String {
    "14:00".to_owned()
}

fn default_check_out() -> String {
    "12:00".to_owned()
}

/// The charges that a hotel adds to its room prices.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TaxProfile {
    /// Service charge and VAT.
    #[default]
    Standard,
    NoServiceCharge,
    /// Not registered for VAT.
    NoVat,
    NoServiceChargeNoVat,
}

impl From<TaxProfile> for EngineTaxProfile {
    fn from(profile: TaxProfile) -> Self {
        use TaxProfile::{NoServiceCharge, NoServiceChargeNoVat, NoVat};
        Self {
            service_charge: !matches!(profile, NoServiceCharge | NoServiceChargeNoVat),
            vat: !matches!(profile, NoVat | NoServiceChargeNoVat),
        }
    }
}

impl From<EngineTaxProfile> for TaxProfile {
    fn from(profile: EngineTaxProfile) -> Self {
        match (profile.service_charge, profile.vat) {
            (true, true) => Self::Standard,
            (false, true) => Self::NoServiceCharge,
            (true, false) => Self::NoVat,
            (false, false) => Self::NoServiceChargeNoVat,
        }
    }
}

impl HotelBody {
    /// The engine's draft, or all errors of the body.
    pub fn check(&self) -> Result<HotelDraft, Problem> {
        let mut check = Check::new();
        let faults = check.faults();
        let province = check_province(&self.province, &mut check);
        let lat_e6 = check.degrees("/lat", self.lat, 90.0);
        let lon_e6 = check.degrees("/lon", self.lon, 180.0);
        if check.faults() == faults {
            check_point(province, self.lat, self.lon, &mut check);
        }
        let property_type =
            words::property_type_position(&self.property_type).unwrap_or_else(|| {
                let known = words::PROPERTY_TYPES.join(", ");
                check.fault(
                    "/property_type",
                    "word.unknown",
                    message!("must be one of {@names}", names = known),
                );
                0
            });
        // Use the tz database's spelling, so that different capitals are not a change.
        let zone = Zone::spelling(&self.zone).unwrap_or_else(|| {
            let detail = "must be an IANA time zone such as `Asia/Bangkok`";
            check.fault("/zone", "zone.unknown", detail);
            zone::DEFAULT
        });
        let currency = check_currency(&self.currency, &mut check);
        let draft = HotelDraft {
            name: self.name.check_name("/name", &mut check),
            description: self.description.check_description("/description", &mut check),
            province,
            lat_e6,
            lon_e6,
            stars: check.range("/stars", self.stars, 0..=5),
            property_type,
            amenities: check_amenities("/amenities", &self.amenities, &mut check),
            zone: zone.to_owned(),
            currency,
            max_stay: check.range("/max_stay", self.max_stay, 1..=MAX_STAY_MAX),
            check_in_minute: check.minute_of_day("/check_in_time", &self.check_in_time),
            check_out_minute: check.minute_of_day("/check_out_time", &self.check_out_time),
            tax_profile: self.tax_profile.into(),
            age_bands: check_age_bands(&self.age_bands, &mut check),
        };
        let _ = Contact::default().changed_by(self, &mut check);
        check.finish()?;
        Ok(draft)
    }

    /// The hotel's contact after this request.
    pub fn contact(&self, before: Contact) -> Result<Contact, Problem> {
        Check::one(|check| before.changed_by(self, check))
    }

    /// Equal if and only if two requests to create a hotel ask for the same.
    pub fn meaning(&self) -> Result<impl Encode + use<>, Problem> {
        let draft = meaning_of(&self.check()?);
        Ok(Appended(draft, Some(self.contact(Contact::default())?).filter(|it| !it.is_empty())))
    }
}

fn meaning_of(draft: &HotelDraft) -> impl Encode + use<> {
    let mut draft = draft.clone();
    let bands = &draft.age_bands.0;
    let all_ages = bands.last().is_some_and(|last| last.up_to_age == ADULT_AGE - 1);
    // Equivalent to having no bands.
    if all_ages && bands.iter().all(|band| band.charge == ChildCharge::Free && band.counts) {
        draft.age_bands = AgeBands::default();
    }
    draft
}

fn check_province(text: &str, check: &mut Check) -> u8 {
    let found = Gazetteer::get().province_named(text);
    found.map_or_else(
        || {
            let detail = "must be a province of Thailand: its ISO code (`TH-83`) or its name";
            check.fault("/province", "province.unknown", detail);
            10
        },
        |province| province.code,
    )
}

/// How far a point is from its province, in kilometres, if that is too far for a hotel.
pub fn km_outside_province(province: u8, lat: f64, lon: f64) -> Option<f64> {
    let away = Gazetteer::get().distance_to_province_km(province, (lat, lon));
    away.filter(|away| *away > HOTEL_TO_PROVINCE_KM_MAX)
}

/// Checks that a hotel is in its province, or near it.
fn check_point(province: u8, lat: f64, lon: f64, check: &mut Check) {
    if let Some(away) = km_outside_province(province, lat, lon) {
        let detail = message!(
            "is {away} km from the nearest known place of the province; the maximum is \
             {most} km: check `lat`, `lon` and `province`",
            away = format!("{away:.0}"),
            most = HOTEL_TO_PROVINCE_KM_MAX
        );
        check.fault("/lat", OUTSIDE_PROVINCE, detail);
    }
}

/// The code for a hotel outside its province.
pub const OUTSIDE_PROVINCE: &str = "hotel.outside_province";

/// Converts amenity words to a bit set.
pub fn check_amenities(pointer: &str, given: &[String], check: &mut Check) -> u64 {
    if given.len() > LIST_ITEMS_MAX {
        let detail = message!("must have at most {most} items", most = LIST_ITEMS_MAX);
        check.fault(pointer, "list.too_long", detail);
        return 0;
    }
    let mut bits = 0;
    for (position, word) in given.iter().enumerate() {
        match words::amenity_bit(word) {
            Some(bit) => bits |= bit,
            None => {
                let shown: String = word.chars().take(WORD_BYTES_MAX).collect();
                let detail = message!(
                    "`{word}` is not a known amenity; see the API description",
                    word = shown
                );
                check.fault(&format!("{pointer}/{position}"), "word.unknown", detail);
            }
        }
    }
    bits
}

/// A hotel as its partner and admins see it.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct HotelView {
    #[schema(example = "htl_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub partner_id: String,
    pub status: Status,
    /// Increases with every change.
    pub version: u32,
    #[serde(flatten)]
    pub body: HotelBody,
    /// Ids of the hotel's room types.
    pub room_types: Vec<String>,
    #[schema(format = DateTime)]
    pub created_at: String,
    /// A change of name, texts or place that waits for an admin, or that an admin has returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change: Option<ListingChange>,
    /// Why an admin has returned this draft.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 16_000)]
    pub return_reason: Option<String>,
}

/// The status of a hotel.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// In preparation; visible only to its partner and admins.
    Draft,
    /// Submitted, waiting for an admin's approval.
    Pending,
    /// On sale.
    Live,
    /// Taken off sale by an admin.
    Suspended,
}

same_variants!(Status, HotelStatus: Draft, Pending, Live, Suspended);

/// Which hotels an admin lists; `None` matches all.
#[derive(Debug, Clone, Default)]
pub struct HotelFilter {
    /// A part of the name, in Thai or English.
    pub name: Option<String>,
    pub status: Option<Status>,
    /// Whether a change of the listing waits for an admin.
    pub is_changed: Option<bool>,
    pub partner: Option<PartnerId>,
}

impl HotelBody {
    /// Without the contact.
    pub fn of(draft: &HotelDraft) -> Self {
        Self {
            name: Text::from(&draft.name),
            description: Text::from(&draft.description),
            province: format!("TH-{:02}", draft.province),
            lat: f64::from(draft.lat_e6) / 1e6,
            lon: f64::from(draft.lon_e6) / 1e6,
            stars: draft.stars,
            property_type: words::property_type_word(draft.property_type).to_owned(),
            amenities: words::amenity_words(draft.amenities),
            zone: draft.zone.clone(),
            currency: draft.currency.code().to_owned(),
            max_stay: draft.max_stay,
            tax_profile: draft.tax_profile.into(),
            age_bands: age_bands_of(&draft.age_bands),
            check_in_time: minute_text(draft.check_in_minute),
            check_out_time: minute_text(draft.check_out_minute),
            address: None,
            phone: None,
            email: None,
            house_rules: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn body(change: impl FnOnce(&mut serde_json::Value)) -> HotelBody {
        let mut value = serde_json::json!({
            "name": {"th": "ก", "en": "A"}, "province": "Phuket", "lat": 7.88, "lon": 98.39,
            "stars": 4
        });
        change(&mut value);
        serde_json::from_value(value).unwrap()
    }

    fn faults(body: &HotelBody) -> Vec<(String, String)> {
        let problem = body.check().unwrap_err();
        problem.errors.iter().map(|e| (e.pointer.clone(), e.code.clone())).collect()
    }

    #[test]
    fn provinces_are_understood_by_code_and_by_name() {
        for text in ["Phuket", "phuket", "ภูเก็ต", "83", "TH-83"] {
            let draft = body(|value| value["province"] = text.into()).check();
            assert_eq!(draft.unwrap().province, 83, "{text}");
        }
        for text in ["", "Atlantis", "99", "TH-00"] {
            let body = body(|value| value["province"] = text.into());
            assert_eq!(faults(&body), [("/province".into(), "province.unknown".into())], "{text}");
        }
    }

    #[test]
    fn a_checked_hotel_is_valid_for_the_engine_and_reads_back_the_same() {
        let draft =
            body(|value| value["amenities"] = serde_json::json!(["pool", "wifi"])).check().unwrap();
        assert!(draft.is_valid());
        assert_eq!(HotelBody::of(&draft).check().unwrap(), draft);
    }

    #[test]
    fn a_time_zone_is_stored_in_the_spelling_of_the_tz_database() {
        for text in ["Asia/Bangkok", "asia/bangkok", "ASIA/BANGKOK"] {
            let draft = body(|value| value["zone"] = text.into()).check().unwrap();
            assert_eq!(draft.zone, "Asia/Bangkok", "{text}");
        }
    }

    #[test]
    fn every_invalid_field_is_reported() {
        let body = body(|value| {
            value["stars"] = 6.into();
            value["lat"] = 91.into();
            value["zone"] = "Asia/Atlantis".into();
            value["currency"] = "ZZZ".into();
            value["max_stay"] = 366.into();
            value["check_in_time"] = "25:00".into();
            value["amenities"] = serde_json::json!(["wifi", "helipad"]);
        });
        let mut found: Vec<_> = faults(&body).into_iter().map(|(pointer, _)| pointer).collect();
        found.sort();
        let wanted =
            ["/amenities/1", "/check_in_time", "/currency", "/lat", "/max_stay", "/stars", "/zone"];
        assert_eq!(found, wanted);
    }
}
