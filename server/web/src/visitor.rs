//! As whom a browser books. It can be three guests at once: a user, a visitor without an account,
//! and the reader of one booking's link. So signing in or opening a link loses nothing.

use std::sync::Arc;

use holdfast_api_types::principal::{Credential, Principal, Role};
use holdfast_engine::codec::encode;
use holdfast_marketplace::accounts::Network;
use holdfast_marketplace::accounts::limits::VISIT_MS;
use holdfast_marketplace::receipts::Receipts;

use crate::context::User;
use crate::cookies::Cookie;
use crate::limits::VISIT_S_LEFT_MIN;
use crate::prelude::*;

impl PageContext {
    /// As [`Self::may`] for one's own stays, where partners' users and admins are guests too.
    pub async fn may_as_guest(&self, operation: Operation) -> Result<Arc<Principal>, Problem> {
        self.may_as_guest_of(self.path().split('/').nth(2).unwrap_or_default(), operation).await
    }

    /// The same as the guest who has the hold, booking or receipt with this id.
    pub(crate) async fn may_as_guest_of(
        &self,
        id: &str,
        operation: Operation,
    ) -> Result<Arc<Principal>, Problem> {
        let allowed = || {
            self.guests()
                .filter(|it| operation.check(&self.state, Some(it), self.uses_issuer()).is_ok())
        };
        // A booking that is not a visitor's may be that of an account, so they are sent to sign in.
        let first = || {
            allowed().next().filter(|_| self.user.is_some() || operation != Operation::GetBooking)
        };
        // A user who is refused learns why, and is not sent to sign in again.
        let user = || self.guests().next().filter(|_| self.user.is_some());
        let guest = allowed().find(|it| self.is_of(it, id)).or_else(first).or_else(user);
        self.admit(operation, guest.map(Arc::new)).await
    }

    /// The user first.
    pub(crate) fn guests(&self) -> impl Iterator<Item = Principal> {
        let user = self.user.as_ref().map(|User { principal, .. }| {
            let credential = match principal.credential {
                Credential::Session { id, .. } => Credential::Session { id, is_owner: false },
                Credential::Issuer { account, as_of, .. } => {
                    Credential::Issuer { account, is_owner: false, as_of }
                }
                _ => Credential::Token,
            };
            Principal {
                role: Role::Guest,
                org: None,
                credential,
                assignment: None,
                ..Principal::clone(principal)
            }
        });
        [user, self.visitor.clone(), self.linked.clone()].into_iter().flatten()
    }

    /// Whether this browser can open a booking without an account.
    pub(crate) fn is_visiting(&self) -> bool {
        self.visitor.is_some() || self.linked.is_some()
    }

    fn is_of(&self, guest: &Principal, id: &str) -> bool {
        let app = &self.state.app;
        let by = app.on_behalf_of(guest);
        if let Ok(id) = id.parse() {
            let Some(booking) = app.reader().booking(id) else {
                let is_linked = matches!(guest.credential, Credential::BookingLink { booking, .. } if booking == id);
                return is_linked || by.visible_transfer(id).is_ok();
            };
            return app.hotel_of(&booking.terms).is_ok_and(|it| by.may_see(&booking, &it));
        }
        by.visible_hold(id.parse().ok()).is_ok()
            || id.parse().is_ok_and(|id| Receipts { app, caller: guest }.read(id).is_ok())
    }

    /// The visitor who reserves with this form, and its token if the browser does not have that yet.
    pub(crate) async fn visit(
        &self,
        form: &Form,
        from: Network,
    ) -> Result<(Principal, Option<String>), Problem> {
        self.may_anyone(Operation::BeginVisit).await?;
        let soon_s = self.state.now_ms().0 / 1_000 + VISIT_S_LEFT_MIN;
        if let Some(visitor) = self.visitor.clone().filter(|it| soon_s < it.expires_s) {
            return Ok((visitor, None));
        }
        // The second of two clicks is the same visitor, and so holds no second room.
        let random = self.state.sealer().digest(&encode(&("visit", &self.secret, form.nonce())));
        let random = self.visitor.as_ref().map_or(random, |it| it.user.0);
        let token = self.state.accounts.begin_visit(from, random)?.access_token;
        Ok((self.state.accounts.verify_visitor(&token)?, Some(token)))
    }

    pub(crate) fn with_token(
        &self,
        cookie: Cookie,
        token: Option<&str>,
        mut reply: Response,
    ) -> Response {
        if let Some(token) = token {
            self.site.jar.set(reply.headers_mut(), cookie, token, VISIT_MS / 1_000);
        }
        reply
    }
}
