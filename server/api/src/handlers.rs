//! The handlers, grouped by resource, and their routes.
//!
//! A handler's row in the table of operations decides who may use it.
//! **Invariant:** something that the caller may not see gets the same answer as something that
//! does not exist.

pub mod accounts;
pub mod agent_keys;
pub mod api_keys;
pub mod audit;
pub mod availability;
pub mod blocks;
pub mod bookings;
pub mod calendar;
pub mod destinations;
pub mod events;
pub mod explain;
pub mod fx;
pub mod holds;
pub mod hotels;
pub mod imports;
pub mod inventory;
pub mod jwks;
pub mod mail;
pub mod moderation;
pub mod offers;
pub mod overview;
pub mod partners;
pub mod payments;
pub mod photos;
pub mod privacy;
pub mod promos;
pub mod rate_plans;
pub mod receipts;
pub mod reports;
pub mod room_types;
pub mod saved_searches;
pub mod sessions;
pub mod states;
pub mod support;
pub mod taxes;
pub mod teams;
pub mod totp;
pub mod visitors;
pub mod waitlist;
pub mod webhooks;

use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Done;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// An empty body; it may be left out.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Empty {}

/// A workbook for Excel.
#[derive(ToSchema)]
#[schema(as = SheetWorkbook, value_type = String, format = Binary)]
#[expect(dead_code, reason = "only described")]
pub struct Workbook(String);

/// Something with a version that partners create and change: what its handlers show, and where.
pub struct Resource<V> {
    pub view: V,
    pub version: u32,
    pub place: String,
}

impl<V: Serialize> Resource<V> {
    pub fn read(&self) -> Reply {
        Reply::ok(&self.view).etag(self.version)
    }

    /// The reply to the command that created it.
    pub fn created<T>(&self, done: &Done<T>) -> Reply {
        let reply = Reply::new(StatusCode::CREATED, &self.view).etag(self.version);
        reply.done(done).location(&self.place)
    }

    /// The reply to a command that changed or removed it.
    pub fn changed<T>(&self, done: &Done<T>) -> Reply {
        self.read().done(done)
    }
}

/// The route of every operation, except those of the bulk stream.
pub fn router() -> OpenApiRouter<AppState> {
    guests().merge(partners()).merge(admins()).merge(accounts())
}

fn guests() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(destinations::suggest))
        .routes(routes!(saved_searches::create, saved_searches::list))
        .routes(routes!(saved_searches::delete))
        .routes(routes!(offers::read))
        .routes(routes!(calendar::read))
        .routes(routes!(explain::read))
        .routes(routes!(availability::follow))
        .routes(routes!(states::list))
        .routes(routes!(holds::read, holds::release))
        .routes(routes!(holds::extend))
        .routes(routes!(holds::payment_methods))
        .routes(routes!(holds::abandon_payment))
        .routes(routes!(waitlist::join, waitlist::list))
        .routes(routes!(waitlist::read, waitlist::leave))
        .routes(routes!(bookings::list))
        .routes(routes!(bookings::read, bookings::change, bookings::cancel))
        .routes(routes!(bookings::rooms::list))
        .routes(routes!(bookings::rooms::change, bookings::rooms::give_up))
        .routes(routes!(bookings::desk::resend_confirmation))
}

fn partners() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(hotels::create, hotels::list))
        .routes(routes!(hotels::read, hotels::change))
        .routes(routes!(hotels::withdraw_change))
        .routes(routes!(hotels::submit))
        .routes(routes!(room_types::create, room_types::list))
        .routes(routes!(room_types::read, room_types::change, room_types::remove))
        .routes(routes!(rate_plans::create, rate_plans::list))
        .routes(routes!(rate_plans::read, rate_plans::change, rate_plans::remove))
        .routes(routes!(photos::create, photos::list))
        .routes(routes!(photos::read, photos::change, photos::delete))
        .routes(routes!(inventory::read))
        .routes(routes!(calendar::edit))
        .routes(routes!(calendar::undo))
        .routes(routes!(calendar::restore))
        .routes(routes!(calendar::undo_import))
        .routes(routes!(imports::create))
        .routes(routes!(imports::list))
        .routes(routes!(imports::read))
        .routes(routes!(imports::report))
        .routes(routes!(imports::uploads::presign))
        .routes(routes!(imports::uploads::put))
        .routes(routes!(bookings::desk::list))
        .routes(routes!(holds::of_hotel))
        .routes(routes!(waitlist::of_hotel))
        .routes(routes!(reports::daily))
        .routes(routes!(reports::pace))
        .routes(routes!(reports::summary))
        .routes(routes!(blocks::create, blocks::list))
        .routes(routes!(blocks::read, blocks::change, blocks::release))
        .routes(routes!(promos::create, promos::list))
        .routes(routes!(promos::read, promos::change, promos::remove))
        .routes(routes!(bookings::desk::check_in))
        .routes(routes!(bookings::desk::check_out))
        .routes(routes!(bookings::desk::no_show))
        .routes(routes!(bookings::desk::undo))
        .routes(routes!(bookings::desk::erase_guest))
        .routes(routes!(payments::confirm))
        .routes(routes!(payments::claims::claim))
        .routes(routes!(payments::claims::reject))
        .routes(routes!(payments::claims::slip))
        .routes(routes!(payments::claims::list))
        .routes(routes!(payments::marketplace::differences))
        .routes(routes!(payments::marketplace::holdings))
        .routes(routes!(payments::marketplace::end_step))
        .routes(routes!(payments::received))
        .routes(routes!(payments::refunded))
        .routes(routes!(payments::corrections::refund))
        .routes(routes!(payments::corrections::write_off))
        .routes(routes!(payments::corrections::reverse))
        .routes(routes!(payments::of_hotel))
        .routes(routes!(payments::settings, payments::set_settings))
        .routes(routes!(payments::refunds))
        .routes(routes!(payments::webhook))
        .routes(routes!(receipts::issue, receipts::of_booking))
        .routes(routes!(receipts::read))
        .routes(routes!(receipts::void))
        .routes(routes!(receipts::of_hotel))
        .routes(routes!(receipts::seller, receipts::set_seller))
        .routes(routes!(events::list))
        .routes(routes!(webhooks::create, webhooks::list))
        .routes(routes!(webhooks::read, webhooks::change, webhooks::remove))
        .routes(routes!(webhooks::rotate))
        .routes(routes!(webhooks::test))
        .routes(routes!(webhooks::deliveries))
        .routes(routes!(webhooks::redeliver))
}

fn admins() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(overview::read))
        .routes(routes!(agent_keys::create, agent_keys::list))
        .routes(routes!(agent_keys::revoke))
        .routes(routes!(hotels::approval::list))
        .routes(routes!(hotels::approval::approve))
        .routes(routes!(hotels::approval::suspend))
        .routes(routes!(hotels::approval::transfer))
        .routes(routes!(moderation::list))
        .routes(routes!(moderation::approve))
        .routes(routes!(moderation::send_back))
        .routes(routes!(moderation::additions))
        .routes(routes!(moderation::approve_addition))
        .routes(routes!(moderation::take_down))
        .routes(routes!(hotels::approval::send_back))
        .routes(routes!(support::find_bookings))
        .routes(routes!(support::lock))
        .routes(routes!(support::unlock))
        .routes(routes!(taxes::read, taxes::set))
        .routes(routes!(fx::read, fx::set))
        .routes(routes!(mail::list))
        .routes(routes!(mail::retry))
        .routes(routes!(audit::of_booking))
        .routes(routes!(audit::of_rate_plan))
        .routes(routes!(audit::search))
}

fn accounts() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(jwks::jwks))
        .routes(routes!(sessions::register))
        .routes(routes!(sessions::sign_in))
        .routes(routes!(sessions::refresh))
        .routes(routes!(sessions::sign_out))
        .routes(routes!(sessions::list))
        .routes(routes!(sessions::end))
        .routes(routes!(visitors::begin))
        .routes(routes!(visitors::look_up))
        .routes(routes!(totp::begin))
        .routes(routes!(totp::enable))
        .routes(routes!(totp::disable))
        .routes(routes!(accounts::change_email))
        .routes(routes!(accounts::read, accounts::change, privacy::erase))
        .routes(routes!(privacy::export))
        .routes(routes!(accounts::change_password))
        .routes(routes!(accounts::forgot))
        .routes(routes!(accounts::reset))
        .routes(routes!(accounts::verify))
        .routes(routes!(accounts::unsubscribe))
        .routes(routes!(accounts::resend))
        .routes(routes!(accounts::list))
        .routes(routes!(partners::found, partners::read))
        .routes(routes!(partners::list))
        .routes(routes!(partners::approve))
        .routes(routes!(partners::suspend))
        .routes(routes!(teams::invite, teams::invitations))
        .routes(routes!(teams::withdraw))
        .routes(routes!(teams::accept))
        .routes(routes!(teams::members))
        .routes(routes!(teams::change, teams::remove))
        .routes(routes!(api_keys::create, api_keys::list))
        .routes(routes!(api_keys::revoke))
}
