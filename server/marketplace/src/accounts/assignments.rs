//! Limits a user, an invitation or an API key to a role in named hotels.
//!
//! Tokens do not carry the limit, so a change of the hotels counts at once. **Invariant:** it is
//! written before the session or key that it limits and removed after it, and a request reads it
//! between two looks at that credential. So no request sees a credential without its limit.

use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::check::Check;
use holdfast_api_types::error::Thing;
use holdfast_api_types::organisation::{MemberBody, MemberView, Rank};
use holdfast_api_types::principal::Principal;
use holdfast_engine::Feature;
use holdfast_engine::ids::UserId;
use holdfast_engine::registry::Note;

use crate::accounts::teams::partner_of;
use crate::accounts::users::{Affiliation, User};
use crate::accounts::{AccountError, Identity};
use crate::registry::Transaction;
use crate::{Done, Error, grants};

impl Identity {
    /// By the id of a user, an invitation or an API key.
    pub(crate) fn assignment(&self, id: u128) -> Result<Option<Assignment>, Error> {
        self.app.row(id)
    }

    /// That of a clerk or a viewer. Without its record, they have no hotel.
    pub(super) fn limit_of(&self, user: &User) -> Option<Box<Assignment>> {
        let rank = user.affiliation.rank().filter(|rank| rank.is_limited())?;
        let stored = self.assignment(user.id.0).ok().flatten();
        Some(Box::new(stored.unwrap_or(Assignment { rank, hotels: Vec::new() })))
    }

    /// Stores a limit, if there is one, and refuses hotels that are not the caller's.
    pub(crate) fn assign(
        &self,
        transaction: &mut Transaction<'_>,
        caller: &Principal,
        id: u128,
        assignment: Option<&Assignment>,
    ) -> Result<(), Error> {
        let Some(assignment) = assignment else { return Ok(()) };
        self.app.require(Feature::LimitedRoles)?;
        for hotel in &assignment.hotels {
            self.app.on_behalf_of(caller).own_hotel(*hotel)?;
        }
        transaction.put(id, assignment);
        Ok(())
    }

    /// Changes the role or the hotels of a user of the caller's organisation. Another role ends
    /// their sessions.
    pub async fn change_member(
        &self,
        caller: &Principal,
        id: UserId,
        body: &MemberBody,
    ) -> Result<Done<MemberView>, Error> {
        let partner = partner_of(caller)?;
        let changed = self.change_user(caller, id, |transaction, user| {
            let is_member = user.affiliation.partner() == Some(partner);
            let before = user.affiliation.rank().filter(|_| is_member).ok_or(Thing::User)?;
            if self.enrolment(id)?.has_role_of_claims {
                return Err(AccountError::RoleOfIssuer.into());
            }
            let rank = body.role.unwrap_or(before);
            if rank != Rank::Owner {
                self.check_dispensable(transaction, id)?;
            }
            let kept = transaction.get::<Assignment>(id.0)?.filter(|_| rank.is_limited());
            let hotels = body.hotels.clone().or(kept.as_ref().map(Assignment::hotel_ids));
            let assignment = Check::one(|check| Assignment::check(rank, hotels.as_deref(), check))?;
            self.move_user(transaction, user, Affiliation::Member(partner, rank))?;
            if let Some(new) = assignment.as_ref().filter(|_| assignment != kept) {
                if kept.iter().flat_map(|it| &it.hotels).any(|hotel| !new.hotels.contains(hotel)) {
                    grants::withdraw(transaction, id.0);
                }
                let after = Some(new.hotel_ids().join(" "));
                transaction.note(Note { after, ..user.note("hotels_changed").of(partner) });
            }
            self.assign(transaction, caller, id.0, assignment.as_ref())
        });
        let done = changed.await?;
        Ok(done.with(self.member_view(done.made.clone())))
    }
}
