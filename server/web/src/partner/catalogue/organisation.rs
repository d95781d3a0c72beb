//! The portal's first page: founding an organisation, its status and its hotels.

use std::sync::Arc;

use holdfast_api_types::organisation::{PartnerBody, Status};
use holdfast_api_types::page::Page;
use holdfast_api_types::principal::Role;
use holdfast_engine::catalogue::{Hotel, HotelStatus};

use super::labels::Labels;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/catalogue/found.html")]
struct Founding<'a> {
    ctx: &'a PageContext,
}

#[derive(Template)]
#[template(path = "partner/catalogue/hotels.html")]
struct Hotels<'a> {
    ctx: &'a PageContext,
    say: Labels<'a>,
    name: String,
    status: Status,
    hotels: Page<Arc<Hotel>>,
}

pub fn router() -> Router {
    Router::new().route("/partner", get(page).post(found))
}

async fn page(ctx: PageContext) -> Answer {
    match ctx.role() {
        None | Some(Role::Guest | Role::Agent) => return ctx.render(&Founding { ctx: &ctx }),
        Some(Role::Admin) => return ctx.see("/admin/hotels"),
        Some(Role::Partner) => {}
    }
    let caller = ctx.may(Operation::ListHotels).await?;
    let org = caller.org.ok_or_else(|| Problem::not_found("partner"))?;
    let hotels = ctx.state.on_behalf_of(&caller).own_hotels(&ctx.query(&["cursor"])?)?;
    // An external issuer's organisation is stored with its first write, and may have only its
    // user's id for a name.
    let name = ctx.state.reader().partner(org).map(|partner| partner.name.clone());
    let name = name.filter(|name| *name != caller.user.to_string());
    let name = name.unwrap_or_else(|| ctx.t("Hotels").to_owned());
    let status = ctx.state.app.partner_status(org);
    ctx.render(&Hotels { ctx: &ctx, say: Labels(&ctx), name, status, hotels })
}

async fn found(ctx: PageContext, form: Form) -> Answer {
    // The second of two clicks comes from a partner.
    if ctx.role() == Some(Role::Partner) {
        return ctx.see("/partner");
    }
    let caller = ctx.may(Operation::CreatePartner).await?;
    let name = PartnerBody { name: form.text("/name").to_owned() }.check()?;
    ctx.state.accounts.found(&caller, &name, form.key(&caller, &name)?).await?;
    ctx.done("/partner", ctx.t("Your organisation is registered. Now add your first hotel."))
}

impl Hotels<'_> {
    fn has_change(&self, hotel: &Hotel) -> Option<&'static str> {
        if self.ctx.state.return_reason(hotel).is_some() {
            return Some(self.ctx.t("Returned for correction"));
        }
        Some(match self.ctx.state.app.change_of(hotel)?.verdict {
            None => self.ctx.t("A change awaits approval"),
            Some(_) => self.ctx.t("A change was returned"),
        })
    }
}
