//! Adding a hotel, and editing it in four parts: its listing, its contact, its facilities and its terms.
//!
//! The listing has a form of its own, because for an approved hotel it alone waits for an admin.

use holdfast_api_types::contact::Contact;
use holdfast_api_types::gazetteer::Gazetteer;
use holdfast_api_types::hotel::{HotelBody, OUTSIDE_PROVINCE};
use holdfast_api_types::principal::Role;
use holdfast_api_types::typed::plain;
use holdfast_engine::catalogue::{ChildCharge, Hotel, HotelDraft, HotelStatus};
use holdfast_engine::ids::HotelId;
use holdfast_engine::limits::{ADULT_AGE, AGE_BANDS_MAX, MAX_STAY_MAX, PRICE_MAX};
use holdfast_engine::money::{Currency, iso4217};
use holdfast_engine::quote::Taxes;
use holdfast_marketplace::catalogue::moderation::Change;

use super::address;
use super::editor::{Editor, Saved};
use super::labels::Labels;
use super::typed::{Typed, joined};
use crate::prelude::*;

#[derive(Clone, Copy, PartialEq)]
enum Part {
    Listing,
    Contact,
    Facilities,
    Terms,
}

#[derive(Template)]
#[template(path = "partner/catalogue/new_hotel.html")]
struct NewHotel<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    e: Editor<'a>,
}

#[derive(Template)]
#[template(path = "partner/catalogue/details.html")]
struct Details<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    hotel: &'a Hotel,
    part: Part,
    e: Editor<'a>,
}

pub fn router() -> Router {
    let parts = [
        ("listing", Part::Listing),
        ("contact", Part::Contact),
        ("facilities", Part::Facilities),
        ("terms", Part::Terms),
    ];
    let router = Router::new().route("/partner/hotels/new", get(new).post(add));
    let router = router.route("/partner/hotels/{id}/withdraw", post(withdraw));
    parts.into_iter().fold(router, |router, (name, part)| {
        let edit = get(move |ctx, id| page(ctx, id, part));
        let edit = edit.post(move |ctx, id, form| save(ctx, id, form, part));
        router.route(&format!("/partner/hotels/{{id}}/{name}"), edit)
    })
}

/// Whether the hotel has a place of its own, and not the one that stands in for it.
pub fn is_placed(draft: &HotelDraft) -> bool {
    let is_at = |e6: i32, degrees: f64| (f64::from(e6) - degrees * 1e6).abs() < 1.0;
    let province = Gazetteer::get().province(draft.province);
    !province.is_some_and(|it| is_at(draft.lat_e6, it.lat) && is_at(draft.lon_e6, it.lon))
}

async fn new(ctx: PageContext) -> Answer {
    ctx.may(Operation::ListHotels).await?;
    let e = Editor::new(&ctx, ctx.path(), Saved::default(), None);
    ctx.render(&NewHotel { ctx: &ctx, say: Labels(&ctx), e })
}

async fn add(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateHotel).await?;
    let org = caller.org.ok_or_else(|| Problem::not_found("partner"))?;
    let mut typed = Typed::new(&ctx, &form, Currency::THB);
    let changes = listing(&ctx, &mut typed);
    let body: HotelBody = typed.finish(json!({"stars": 0}), changes)?;
    let key = form.key(&caller, &body.meaning().map_err(|problem| reworded(&ctx, problem))?)?;
    let hotel = ctx.state.on_behalf_of(&caller).add_hotel(org, &body, key).await?.made;
    ctx.done(address(&hotel, ""), ctx.t("Your hotel is added. Guests cannot see it yet."))
}

async fn page(ctx: PageContext, Id(id): Id<HotelId>, part: Part) -> Answer {
    let caller = ctx.may(Operation::ListRoomTypes).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let saved = saved(&ctx, &proposed(&ctx, &hotel), ctx.state.contact_of(&hotel));
    let e = Editor::new(&ctx, ctx.path(), saved, Some(hotel.version));
    ctx.render(&Details { ctx: &ctx, say: Labels(&ctx), hotel: &hotel, part, e })
}

async fn save(ctx: PageContext, Id(id): Id<HotelId>, form: Form, part: Part) -> Answer {
    let caller = ctx.may(Operation::UpdateHotel).await?;
    let caller = ctx.state.on_behalf_of(&caller);
    let mut hotel = caller.own_hotel(id)?;
    let currency = iso4217::find(form.text("/currency")).unwrap_or(hotel.draft.currency);
    let mut typed = Typed::new(&ctx, &form, currency);
    let changes = match part {
        Part::Listing => listing(&ctx, &mut typed),
        Part::Contact => contact(&typed),
        Part::Facilities => facilities(&mut typed),
        Part::Terms => terms(&mut typed),
    };
    let body: HotelBody = typed.finish(HotelBody::of(&hotel.draft), changes)?;
    let draft = body.check().map_err(|problem| reworded(&ctx, problem))?;
    let change = own_change(&ctx, &hotel).filter(|_| part == Part::Listing);
    if change.is_some() && draft == hotel.draft {
        return withdraw(ctx.clone(), Id(id), form.clone()).await;
    }
    let is_repeated = change.is_some_and(|it| it.is_waiting()) && draft == proposed(&ctx, &hotel);
    let contact = ctx.state.contact_of(&hotel);
    if (draft != hotel.draft && !is_repeated) || body.contact(contact.clone())? != contact {
        let changed = caller.change_hotel(id, Some(form.version()?), &body).await;
        hotel = changed.map_err(|error| reworded(&ctx, error.into()))?.made;
    }
    let waits = ctx.t("Your change is sent to the marketplace for approval.");
    ctx.done(address(&hotel, ""), if draft == hotel.draft { ctx.t("Saved.") } else { waits })
}

async fn withdraw(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::WithdrawChange).await?;
    ctx.state.on_behalf_of(&caller).withdraw_change(id, Some(form.version()?)).await?;
    ctx.done(format_args!("/partner/hotels/{id}"), ctx.t("Your change is withdrawn."))
}

/// `None` for an admin, whose edits are published at once and so must not begin from a proposal.
fn own_change(ctx: &PageContext, hotel: &Hotel) -> Option<Change> {
    ctx.state.app.change_of(hotel).filter(|_| ctx.role() == Some(Role::Partner))
}

/// The hotel with its change that waits or was returned, so that the partner goes on from there.
fn proposed(ctx: &PageContext, hotel: &Hotel) -> HotelDraft {
    let draft = hotel.draft.clone();
    let Some(change) = own_change(ctx, hotel) else { return draft };
    change.proposed.put_into(draft)
}

fn saved(ctx: &PageContext, draft: &HotelDraft, contact: Contact) -> Saved {
    let mut saved = Saved::default();
    let body = HotelBody::of(draft);
    saved.text("/name", &draft.name);
    saved.text("/description", &draft.description);
    saved.text("/address", &contact.address);
    saved.set("/phone", contact.phone);
    saved.set("/email", contact.email);
    saved.text("/house_rules", &contact.house_rules);
    saved.set("/province", body.province);
    saved.each("/lat", is_placed(draft).then(|| format!("{}, {}", body.lat, body.lon)));
    saved.set("/property_type", body.property_type);
    saved.set("/stars", body.stars);
    saved.each("/amenities", body.amenities);
    saved.set("/check_in_time", body.check_in_time);
    saved.set("/check_out_time", body.check_out_time);
    saved.set("/max_stay", body.max_stay);
    saved.set("/zone", body.zone);
    saved.set("/currency", body.currency);
    saved.set("/tax_profile", ctx.code(body.tax_profile));
    for number in 0..AGE_BANDS_MAX {
        let at = format!("/age_bands/{number}");
        let band = draft.age_bands.0.get(number);
        saved.set(format_args!("{at}/counts"), band.is_none_or(|band| band.counts));
        let Some(band) = band else { continue };
        saved.set(format_args!("{at}/up_to_age"), band.up_to_age);
        let (kind, value) = match band.charge {
            ChildCharge::Free => ("free", String::new()),
            ChildCharge::Fixed(amount) => ("fixed", ctx.major(amount.0, draft.currency)),
            ChildCharge::PercentBp(share) => ("percent", percent(share)),
        };
        saved.charge(&at, kind, value);
    }
    saved
}

/// Without coordinates, the hotel is put in the capital of its province.
fn listing(ctx: &PageContext, typed: &mut Typed<'_>) -> Value {
    let province = typed.form.text("/province");
    let capital = Gazetteer::get().province_named(province).map(|it| (it.lat, it.lon));
    let degrees = |text: &str| text.trim().parse().ok().filter(|it: &f64| it.is_finite());
    let point = typed.form.optional("/lat").map_or(capital.or(Some((0.0, 0.0))), |text| {
        let text = plain(text);
        let (lat, lon) = text.split_once([',', ' '])?;
        degrees(lat).zip(degrees(lon)).filter(|(lat, lon)| lat.abs() <= 90.0 && lon.abs() <= 180.0)
    });
    if point.is_none() {
        typed.fault("/lat", ctx.t("Enter latitude and longitude, such as 7.8961, 98.2967."));
    }
    let (lat, lon) = point.unzip();
    let texts = json!({"name": typed.text("/name"), "description": typed.text("/description")});
    joined(texts, json!({"province": province, "lat": lat, "lon": lon}))
}

fn contact(typed: &Typed<'_>) -> Value {
    json!({
        "address": typed.text("/address"),
        "phone": typed.form.text("/phone"),
        "email": typed.form.text("/email"),
        "house_rules": typed.text("/house_rules"),
    })
}

fn facilities(typed: &mut Typed<'_>) -> Value {
    json!({
        "property_type": typed.form.text("/property_type"),
        "stars": typed.whole("/stars", 0..=5),
        "amenities": typed.form.all("/amenities"),
    })
}

fn terms(typed: &mut Typed<'_>) -> Value {
    let form = typed.form;
    let age_bands = typed.rows("/age_bands", AGE_BANDS_MAX, "up_to_age", |typed, at| {
        let age = typed.whole(&format!("{at}/up_to_age"), 0..=i64::from(ADULT_AGE - 1));
        let is_free = form.text(&format!("{at}/kind")) == "free";
        let charge = if is_free { json!("free") } else { typed.charge(at, PRICE_MAX) };
        let counts = form.text(&format!("{at}/counts")) == "true";
        (age, json!({"up_to_age": age, "charge": charge, "counts_toward_capacity": counts}))
    });
    json!({
        "check_in_time": form.time("/check_in_time").unwrap_or_default(),
        "check_out_time": form.time("/check_out_time").unwrap_or_default(),
        "max_stay": typed.whole("/max_stay", 1..=MAX_STAY_MAX.into()),
        "zone": form.text("/zone"),
        "currency": form.text("/currency"),
        "tax_profile": form.text("/tax_profile"),
        "age_bands": age_bands,
    })
}

/// Refusals whose words name members of the API, at their field and in the page's words.
fn reworded(ctx: &PageContext, problem: Problem) -> Problem {
    let locked = ctx.t("This cannot change while the hotel has prices, holds or bookings.");
    match problem.code.as_str() {
        "hotel.currency_locked" => ctx.own_fault("/currency", locked),
        "hotel.zone_locked" => ctx.own_fault("/zone", locked),
        OUTSIDE_PROVINCE => {
            ctx.own_fault("/lat", ctx.t("This point is too far from the province."))
        }
        _ => problem,
    }
}

impl Details<'_> {
    fn title(&self) -> &'static str {
        match self.part {
            Part::Listing => self.ctx.t("Name, description and place"),
            Part::Contact => self.ctx.t("Address, contact and house rules"),
            Part::Facilities => self.ctx.t("Type, stars and amenities"),
            Part::Terms => self.ctx.t("Times, taxes and children"),
        }
    }

    fn tax_rates(&self) -> String {
        let ctx = self.ctx;
        let hotel = self.hotel;
        let today = hotel.zone.night_at(ctx.state.now_ms());
        let Taxes { service_bp, vat_bp, fee_bp, .. } =
            ctx.state.reader().taxes().now(hotel.draft.province, today);
        let text =
            ctx.t("Today: service charge {0}%, VAT {1}%. A provincial fee of {2}% always applies.");
        let [service, vat, fee] = [service_bp, vat_bp, fee_bp].map(percent);
        text.with(service).with(vat).with(fee)
    }

    fn age_bands(&self) -> std::ops::Range<usize> {
        0..AGE_BANDS_MAX
    }
}
