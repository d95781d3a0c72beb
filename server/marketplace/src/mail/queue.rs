//! How mails come into the queue: from the change feed, and from requests about accounts.
//!
//! **Invariant:** the mails about a change are queued in one transaction with the position that
//! covers it, and so once.

use std::convert::Infallible;

use holdfast_engine::Feature;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::UserId;
use holdfast_engine::search::Filters;
use holdfast_replication::feed::record::{Booking, BookingStatus, Changed};
use holdfast_replication::feed::{Change, FeedError, Kind, Position, Role, What};
use tokio::task::yield_now;
use tokio::time::sleep;

use super::Mailer;
use super::decisions::Decision;
use super::letter::{Content, Event, Followed, Letter};
use crate::App;
use crate::accounts::{Sealed, Written, tally};
use crate::interrupted::Error;
use crate::jobs::feed::FeedReader;
use crate::limits::{MAILS_WAITING_MAX, PROGRESS_CONFIRM_EVERY};
use crate::mail::limits::{MAILED_CHANGES_MAX, MAILS_LOOK_EVERY};

const READER: FeedReader =
    FeedReader { name: "mail", pause: MAILS_LOOK_EVERY, confirm_every: PROGRESS_CONFIRM_EVERY };
const MAILED: [Kind; 16] = [
    Kind::UserChanged,
    Kind::InvitationChanged,
    Kind::ApiKeyChanged,
    Kind::PartnerChanged,
    Kind::HotelTransferred,
    Kind::HotelStatusChanged,
    Kind::ModerationChanged,
    Kind::BookingConfirmed,
    Kind::BookingChanged,
    Kind::BookingCancelled,
    Kind::BookingCheckedIn,
    Kind::BookingNoShow,
    Kind::WaitlistOffered,
    Kind::PaymentChanged,
    Kind::PaymentLapsed,
    Kind::PaymentNoted,
];

/// Without a mail, it takes as long and queues nothing. It logs its own failures.
pub(crate) async fn queue_account_mail(app: &App, id: u128, mail: Option<Written>) {
    let content = mail.map(|mail| Content::Account(Sealed::new(app.sealer(), id, &mail)));
    let letter = content.map(|content| Letter::new(content, app.now_ms()));
    let queued = app.transact(|transaction| {
        transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
        letter.iter().for_each(|letter| transaction.put(id, letter));
        Ok::<_, crate::Error>(())
    });
    if let Err(error) = queued.await {
        tracing::error!(
            ?error,
            "a mail about an account may not have been queued: the guest or partner has to ask \
             for it again. Check the cluster, and holdfast_mails_waiting"
        );
    }
}

impl Mailer {
    pub(super) async fn keep_following(&self) {
        loop {
            let Err(error) = self.follow().await;
            tracing::warn!(
                %error,
                "mails about bookings cannot be queued, which is tried again: guests get them \
                 late. Check the disk, the cluster and holdfast_mails_waiting if this goes on"
            );
            sleep(PROGRESS_CONFIRM_EVERY).await;
        }
    }

    /// After `[mail]` was removed: the feed need not keep anything for it.
    pub(super) async fn stop_following(&self) {
        if self.app.has_row::<Followed>(())
            && READER.unregister(self.app.node().change_feed()).await
        {
            tracing::warn!(
                "this node leads and has no mail.from: guests no longer get mails about their \
                 bookings. If that is not intended, give all nodes the same [mail]"
            );
            let removed = self.app.transact(|transaction| {
                transaction.remove::<Followed>(());
                Ok::<_, Error>(())
            });
            // The next round repeats it.
            let _ = removed.await;
        }
    }

    async fn follow(&self) -> Result<Infallible, Error> {
        let app = &self.app;
        let begun = app.transact(|transaction| {
            let now = Followed(Position::after_entry(app.reader().applied_index()));
            let followed = transaction.get(())?.unwrap_or(now);
            transaction.put((), &followed);
            Ok::<_, Error>(followed)
        });
        let mut stored = begun.await?.made;
        let mut follower = READER.follow(app.node(), stored.0);
        if let Some(gap) = follower.skip_gap() {
            tracing::error!(
                after = %gap.start, upto = %gap.end,
                "changes are no longer kept that were not mailed: guests who booked then get no \
                 mail. The audit trail lists them; raise feed.max_mib"
            );
        }
        loop {
            let batch = follower.wait_for_changes().await?;
            let upto = batch.next_after;
            if !app.node().freshness().wait_applied(upto.index, PROGRESS_CONFIRM_EVERY).await {
                return Err(Error::Behind);
            }
            let mut letters = Vec::new();
            let mut warned = Vec::new();
            for raw in batch.iter() {
                let raw = raw.map_err(FeedError::from)?;
                if raw.kind().is_some_and(|kind| MAILED.contains(&kind)) {
                    let contents = self.contents(&raw.change().map_err(FeedError::from)?);
                    letters.extend(contents.into_iter().map(|it| Letter::new(it, raw.at_ms)));
                } else if raw.kind() == Some(Kind::InventoryChanged)
                    && !warned.contains(&(raw.hotel, raw.by))
                {
                    let contents = self.suspect_price(&raw.change().map_err(FeedError::from)?);
                    warned.extend(contents.is_some().then_some((raw.hotel, raw.by)));
                    letters.extend(
                        contents.into_iter().flatten().map(|it| Letter::new(it, raw.at_ms)),
                    );
                }
            }
            let confirms = follower.is_confirmation_due(upto);
            if confirms || !letters.is_empty() {
                stored = self.queue(&letters, stored, Followed(upto)).await?;
            }
            if confirms {
                follower.confirm(upto).await;
            }
            follower.advance(&batch);
            yield_now().await;
        }
    }

    async fn queue(
        &self,
        letters: &[Letter],
        from: Followed,
        to: Followed,
    ) -> Result<Followed, Error> {
        let queued = self.app.transact(|transaction| {
            if transaction.get(())? != Some(from) {
                return Err(Error::Replaced);
            }
            transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
            let mut counted = Vec::new();
            for letter in letters {
                if let Some(limit) = self.limit_of(&letter.content) {
                    let earlier = counted.iter().map(|it| u16::from(*it == limit)).sum();
                    if tally::count_after(&self.app, transaction, limit, earlier).is_err() {
                        continue;
                    }
                    counted.push(limit);
                }
                transaction.put(self.app.mint(0), letter);
            }
            transaction.put((), &to);
            Ok(to)
        });
        Ok(queued.await?.made)
    }

    /// Who is told of a change.
    fn contents(&self, change: &Change) -> Vec<Content> {
        let hotel = change.hotel.and_then(|hotel| self.app.reader().hotel_by_id(hotel));
        if hotel.as_ref().is_some_and(|it| it.draft.property_type == Filters::TEST_HOTEL) {
            return Vec::new();
        }
        let mut contents: Vec<_> = self.payment_content(&change.what).into_iter().collect();
        if let Some(hotel) = hotel {
            contents.extend(self.contents_at(&hotel, &change.what));
        }
        // Any node may lead next, and has to read them.
        if self.app.reader().has(Feature::AccountSecurity) {
            contents.extend(self.notices(change));
        }
        if !self.app.reader().has(Feature::FullLedger) {
            contents.retain(Content::is_of_first_rules);
        }
        contents
    }

    fn contents_at(&self, hotel: &Hotel, what: &What) -> Vec<Content> {
        if let Some(decision) = Decision::of(what) {
            let letter =
                |owner| Content::Decision { hotel: hotel.id, decision: decision.clone(), owner };
            return match decision {
                Decision::Awaited if !self.app.reader().has(Feature::IssuerAccounts) => Vec::new(),
                Decision::Awaited => self.identity.mailed_admins().map(letter).collect(),
                _ => self.owners(hotel).into_iter().flatten().map(letter).collect(),
            };
        }
        let (id, event) = match what {
            What::BookingConfirmed(it) => (it.after.id, Event::Confirmed),
            // The owners learn of each one, however often the booking has changed.
            What::BookingChanged(it) | What::BookingCheckedIn(it) if is_free_upgrade(&it.after) => {
                let letter = |event, owner| Content::Booking { id: it.after.id, event, owner };
                let to_guest = is_mailed_change(it).then(|| letter(Event::Changed, None));
                let owners = self.owners(hotel).into_iter();
                return owners
                    .map(|owner| letter(Event::Upgraded, owner))
                    .chain(to_guest)
                    .collect();
            }
            What::BookingChanged(it) | What::BookingCheckedIn(it) if is_mailed_change(it) => {
                (it.after.id, Event::Changed)
            }
            What::BookingCancelled(it) => (it.after.id, Event::Cancelled),
            What::BookingNoShow(it) => (it.after.id, Event::NoShow),
            What::PaymentChanged(it) => return self.step_contents(hotel, it),
            What::PaymentNoted(it) => {
                let of_transfer = self.transfer_contents(hotel, it);
                return of_transfer.unwrap_or_else(|| self.note_contents(hotel, it));
            }
            What::WaitlistOffered(it) if it.owner.role == Role::Guest => {
                let guest = UserId(it.owner.id);
                return it.offer.map(|hold| Content::Offer { hold, guest }).into_iter().collect();
            }
            _ => return Vec::new(),
        };
        let recipients = [None].into_iter().chain(self.owners(hotel));
        recipients.map(|owner| Content::Booking { id, event, owner }).collect()
    }

    /// Who gets a hotel's mails, as letters name them: `None` would be the guest. The hotel's own id
    /// stands for its own address, unless that is an owner's.
    pub(super) fn owners(&self, hotel: &Hotel) -> Vec<Option<UserId>> {
        let mut owners = Vec::from_iter(self.identity.mailed_owners(hotel.partner));
        let email = self.app.contact_of(hotel).email;
        if !email.is_empty() && self.app.reader().has(Feature::PaymentClaims) {
            let user = self.identity.user_at(self.identity.address(&email)).ok().flatten();
            if user.is_none_or(|user| !owners.contains(&user.id)) {
                owners.push(UserId(hotel.id.0));
            }
        }
        owners.into_iter().map(Some).collect()
    }
}

fn is_free_upgrade(booking: &Booking) -> bool {
    booking.decision.as_ref().is_some_and(|decision| decision.free_upgrade)
}

/// The feed names an undone check-in like a change, and a change during the stay like a check-in.
fn is_mailed_change(Changed { after, before }: &Changed<Booking>) -> bool {
    let is_checked_in = |booking: &Booking| matches!(booking.status, BookingStatus::CheckedIn);
    let is_check_in_or_undo = is_checked_in(after) != before.as_ref().is_some_and(is_checked_in);
    !is_check_in_or_undo && after.version <= 1 + MAILED_CHANGES_MAX
}
