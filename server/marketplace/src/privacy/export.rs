//! Everything that is held about the caller, as one document.
//!
//! **Invariant:** everything that is kept per user has a field in it.

use holdfast_api_types::error::Thing;
use holdfast_api_types::hold::{HoldView, Names};
use holdfast_api_types::instant;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::privacy::{ExportView, InvitedView};
use holdfast_api_types::saved_search::SavedSearchView;

use crate::accounts::view::user_view;
use crate::bookings::view::show_booking;
use crate::payments::late_steps::with_late_steps;
use crate::privacy::limits::EXPORT_ITEMS_MAX;
use crate::receipts::Receipts;
use crate::saved_searches::saved_searches_of;
use crate::waitlist::view::show_entry;
use crate::{Error, Marketplace};

impl Marketplace {
    /// Searches whole tables. Fails with `Busy` if other people's searches take too long.
    pub async fn export_own_data(&self, caller: &Principal) -> Result<ExportView, Error> {
        let app = &self.app;
        let turn = self.privacy.turn().await?;
        app.catch_up().await?;
        let (account, sessions) = match self.accounts.account(caller.own_id()) {
            Ok(account) => (Some(account), self.list_sessions(caller)?),
            Err(Error::NotFound(Thing::User)) => (None, Vec::new()),
            Err(error) => return Err(error),
        };
        let ownership = app.ownership(caller.own_id())?;
        let verified = account.as_ref().filter(|_| ownership.has_whole_address());
        let addresses = verified.map(|it| self.accounts.addresses_of(&it.user));
        let mut person = self.privacy.person(Some(caller.own_id()), addresses.unwrap_or_default());
        person.alias = Some(caller.user).filter(|it| *it != caller.own_id());
        let found = self.privacy.search(Some(turn), move |privacy| privacy.find(&person)).await?;

        let now = app.now_ms();
        let mut bookings = Vec::new();
        let mut receipts = Vec::new();
        for booking in found.bookings.values().rev() {
            let hotel = app.hotel_of(&booking.terms)?;
            let mut view =
                show_booking(app, &hotel, &with_late_steps(app.reader(), booking.clone()));
            // By number, because the lines lack the rooms that were given up.
            view.room_guests = app.personal_of(booking).and_then(|it| it.extras.room_guests);
            bookings.push(view);
            let own = Receipts { app, caller }.readable_of(booking.id)?;
            receipts.extend(own.into_iter().rev().take(EXPORT_ITEMS_MAX - receipts.len()));
        }
        let mut holds = Vec::new();
        for hold in &found.holds {
            let hotel = app.hotel_of(&hold.terms)?;
            let names = Names::of(app.reader(), &hotel, &hold.terms);
            holds.push(HoldView::of(hold, hold.status_at(now), &names));
        }
        let waitlist = found.waitlist.iter().map(|entry| show_entry(app, entry));
        let mut saved = saved_searches_of(app, caller.user)?;
        if caller.user != caller.own_id() {
            saved.extend(saved_searches_of(app, caller.own_id())?);
        }
        let saved = saved.iter().map(|it| SavedSearchView::of(it.id, it.created_ms, &it.draft));
        let invitations = found.invitations.iter().map(|(invitation, invitee)| InvitedView {
            id: invitation.id.to_string(),
            partner_id: invitation.partner.to_string(),
            role: invitee.rank,
            expires_at: instant::utc(invitation.expires_ms),
        });
        Ok(ExportView {
            exported_at: instant::utc(now),
            user: account.as_ref().map(user_view),
            totp_enabled: self.accounts.has_totp(caller.user)?,
            hotels: self.accounts.assignment(caller.user.0)?.map(|it| it.hotel_ids()),
            sessions: sessions.into_iter().map(|(_, view)| view).collect(),
            bookings,
            more_bookings: found.more_bookings.try_into().unwrap_or(u32::MAX),
            receipts,
            holds,
            may_omit_ended_holds: app.reader().has_cold_blocks(),
            waitlist: waitlist.collect::<Result<_, _>>()?,
            saved_searches: saved.collect::<Result<_, _>>()?,
            invitations: invitations.collect(),
            slips: found.slips,
        })
    }
}
