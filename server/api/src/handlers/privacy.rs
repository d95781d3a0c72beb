//! A person's own data: export it, and erase it.
//!
//! Both search whole tables, so they run on the threads for bulk work.

use axum::extract::State;
use holdfast_api_types::account::{SessionView, UserView};
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::hold::{HoldView, Names};
use holdfast_api_types::instant;
use holdfast_api_types::organisation::{Invitee, Rank};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_api_types::receipt::ReceiptView;
use holdfast_api_types::saved_search::SavedSearchView;
use holdfast_engine::booking::Booking;
use holdfast_engine::hold::Hold;
use holdfast_http::auth::{AnyPrincipal, Principal};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::accounts::teams::Invitation;
use holdfast_marketplace::accounts::view::{session_view, user_view};
use holdfast_marketplace::privacy::limits::EXPORT_ITEMS_MAX;
use holdfast_marketplace::privacy::{Export, Named};
use holdfast_marketplace::receipts::Receipts;
use holdfast_marketplace::saved_searches::saved_searches_of;
use holdfast_marketplace::{Done, origin, waits};
use serde::Serialize;
use utoipa::ToSchema;

use super::bookings;
use super::waitlist::{self, WaitlistView};

/// Everything that is held about you.
#[derive(Serialize, ToSchema)]
pub struct ExportView {
    /// When this document was made.
    #[schema(format = DateTime)]
    pub exported_at: String,
    /// Your account; `null` for a token of the command line or of an external issuer.
    pub user: Option<UserView>,
    /// Your sign-ins.
    pub sessions: Vec<SessionView>,
    /// Those that you have made as a guest and, if your address is verified, all under that
    /// address. Newest first, archived ones included.
    pub bookings: Vec<BookingView>,
    /// The number of older bookings that are left out.
    pub more_bookings: u32,
    /// The receipts of the bookings that you have made, newest first.
    pub receipts: Vec<ReceiptView>,
    /// Your holds that are still kept, newest first.
    pub holds: Vec<HoldView>,
    /// Your waitlist entries that are still kept, newest first.
    pub waitlist: Vec<WaitlistView>,
    /// Your saved searches, oldest first.
    pub saved_searches: Vec<SavedSearchView>,
    /// Open invitations to your address, if it is verified.
    pub invitations: Vec<InvitedView>,
}

/// An invitation that you have received.
#[derive(Serialize, ToSchema)]
pub struct InvitedView {
    #[schema(example = "inv_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The organisation that invites you.
    pub partner_id: String,
    /// The role that you would have.
    pub role: Rank,
    pub expires_at: String,
}

/// Export your data
///
/// Everything that is held about you, as one document. Bookings that others have made under your
/// address are included once you have verified it.
#[utoipa::path(get, path = "/v1/me/export", tag = "identity", security(("bearer" = [])),
    responses((status = 200, body = ExportView), (status = "default", body = Document)))]
pub async fn export(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
) -> Result<Reply, Problem> {
    exported(&state, Principal::clone(&caller), |view| Ok(Reply::ok(view))).await
}

/// Collects the caller's data, and has `write` turn it into a document.
pub async fn exported<T: Send + 'static>(
    state: &AppState,
    caller: Principal,
    write: fn(&ExportView) -> Result<T, Problem>,
) -> Result<T, Problem> {
    let own = state.clone();
    let exported = async move {
        let export = own.privacy.export(&caller).await?;
        write(&view(&own, &caller, &export)?)
    };
    waits::outside(state.lanes.bulk().run(exported)).await
}

/// Erase your data
///
/// Removes your account and ends its sessions. If your address is verified, every booking under it
/// loses its guest and requests for good; dates and amounts stay. Bookings that you have made under
/// other addresses stay as they are. Refused while a stay is not over or money is not settled, and
/// for the last owner of an organisation.
#[utoipa::path(delete, path = "/v1/me", tag = "identity", security(("bearer" = [])),
    responses((status = 204), (status = "default", body = Document)))]
pub async fn erase(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&erased(&state, Principal::clone(&caller)).await?))
}

/// Erases the caller.
pub async fn erased(state: &AppState, caller: Principal) -> Result<Done<()>, Problem> {
    let privacy = state.privacy.clone();
    let erased = async move {
        let done = privacy.erase(&caller, Named::User(caller.user), false).await?;
        Ok(done.with(()))
    };
    waits::outside(state.lanes.bulk().run(origin::inherit(erased))).await
}

/// Everything that is kept per user has a field here.
fn view(state: &AppState, caller: &Principal, export: &Export) -> Result<ExportView, Problem> {
    let (Export { account, sessions, found }, now) = (export, state.now_ms());
    let booking = |booking: &Booking| {
        let hotel = state.app.hotel_of(&booking.terms)?;
        Ok::<_, Problem>(bookings::view(state, &hotel, booking))
    };
    let hold = |hold: &Hold| {
        let hotel = state.app.hotel_of(&hold.terms)?;
        let names = Names::of(state.reader(), &hotel, &hold.terms);
        Ok::<_, Problem>(HoldView::of(hold, hold.status_at(now), &names))
    };
    let invited = |(invitation, invitee): &(Invitation, Invitee)| InvitedView {
        id: invitation.id.to_string(),
        partner_id: invitation.partner.to_string(),
        role: invitee.rank,
        expires_at: instant::utc(invitation.expires_ms),
    };
    let sessions = sessions.iter().map(|it| session_view(it, Some(it.id) == caller.session()));
    let waitlist = found.waitlist.iter().map(|entry| waitlist::view(state, entry));
    let saved = saved_searches_of(&state.app, caller.user)?;
    let saved = saved.iter().map(|it| SavedSearchView::of(it.id, it.created_ms, &it.draft));
    let mut receipts = Vec::new();
    for booking in found.bookings.values().rev() {
        let own = Receipts { app: &state.app, caller }.readable_of(booking.id)?;
        receipts.extend(own.into_iter().rev().take(EXPORT_ITEMS_MAX - receipts.len()));
    }
    Ok(ExportView {
        exported_at: instant::utc(now),
        user: account.as_ref().map(user_view),
        sessions: sessions.collect(),
        bookings: found.bookings.values().rev().map(|it| booking(it)).collect::<Result<_, _>>()?,
        more_bookings: found.more_bookings.try_into().unwrap_or(u32::MAX),
        receipts,
        holds: found.holds.iter().map(hold).collect::<Result<_, _>>()?,
        waitlist: waitlist.collect::<Result<_, _>>()?,
        saved_searches: saved.collect::<Result<_, _>>()?,
        invitations: found.invitations.iter().map(invited).collect(),
    })
}
