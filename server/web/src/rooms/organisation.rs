//! The portal's first page: founding an organisation, its status and its hotels.

use std::sync::Arc;

use holdfast_app::partners::Status;
use holdfast_app::principal::Role;
use holdfast_contract::organisation::PartnerBody;
use holdfast_contract::page::{Page, Paging, of_positions};
use holdfast_engine::catalogue::{Hotel, HotelStatus};

use super::labels::Labels;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "rooms/found.html")]
struct Founding<'a> {
    v: &'a Visit,
}

#[derive(Template)]
#[template(path = "rooms/hotels.html")]
struct Hotels<'a> {
    v: &'a Visit,
    say: Labels<'a>,
    name: String,
    status: Status,
    hotels: Page<Arc<Hotel>>,
}

pub fn router() -> Router {
    Router::new().route("/partner", get(page).post(found))
}

async fn page(v: Visit) -> Answer {
    match v.role() {
        None | Some(Role::Guest) => return v.render(&Founding { v: &v }),
        Some(Role::Admin) => return v.see("/admin/hotels"),
        Some(Role::Partner) => {}
    }
    let caller = v.may("get /v1/hotels").await?;
    let org = caller.org.ok_or_else(|| Problem::not_found("partner"))?;
    let (reader, paging) = (v.state.reader(), v.query::<Paging>(&["cursor"])?);
    let own = reader.hotels_of(org);
    let hotels =
        of_positions(&paging, own.iter().filter_map(|ix| Some((ix.0, reader.hotel(*ix)?))))?;
    // An external issuer's organisation is stored with its first write, and may have only its
    // user's id for a name.
    let name = reader.partner(org).map(|partner| partner.name.clone());
    let name = name.filter(|name| *name != caller.user.to_string());
    let name = name.unwrap_or_else(|| v.t("Hotels").to_owned());
    let status = v.state.app().partner_status(org);
    v.render(&Hotels { v: &v, say: Labels(&v), name, status, hotels })
}

async fn found(v: Visit, form: Form) -> Answer {
    // The second of two clicks comes from a partner.
    if v.role() == Some(Role::Partner) {
        return v.see("/partner");
    }
    let caller = v.may("post /v1/partner").await?;
    let name = PartnerBody { name: form.text("/name").to_owned() }.check()?;
    v.state.identity().found(&caller, &name, form.key(&caller, &name)?).await?;
    v.done("/partner", v.t("Your organisation is registered. Now add your first hotel."))
}

impl Hotels<'_> {
    fn has_change(&self, hotel: &Hotel) -> Option<&'static str> {
        Some(match self.v.state.app().change_of(hotel)?.verdict {
            None => self.v.t("A change awaits approval"),
            Some(_) => self.v.t("A change was returned"),
        })
    }
}
