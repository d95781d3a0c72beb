//! Accounts, sessions, teams and API keys as replies show them.

use holdfast_api_types::account::{SessionView, TokensView, UserView};
use holdfast_api_types::api_key::ApiKeyView;
use holdfast_api_types::instant;
use holdfast_api_types::organisation::{MemberView, Rank};
use holdfast_api_types::principal::Principal;

use crate::accounts::Identity;
use crate::accounts::api_keys::ApiKey;
use crate::accounts::limits::ACCESS_TTL_S;
use crate::accounts::sessions::{Session, SignedIn};
use crate::accounts::users::Account;

pub fn tokens_view(signed_in: &SignedIn) -> TokensView {
    TokensView {
        access_token: signed_in.access_token.clone(),
        token_type: "Bearer",
        expires_in_s: ACCESS_TTL_S,
        refresh_token: signed_in.refresh_token.clone(),
        user: user_view(&signed_in.account),
    }
}

pub fn user_view(Account { user, profile }: &Account) -> UserView {
    UserView {
        id: user.id.to_string(),
        email: profile.email.clone(),
        email_verified: user.is_verified,
        name: profile.name.clone(),
        language: profile.language,
        role: user.affiliation.role(),
        partner_id: user.affiliation.partner().map(|partner| partner.to_string()),
        partner_role: user.affiliation.rank(),
        locked: user.is_locked,
        version: user.version,
        created_at: instant::utc(user.created_ms),
    }
}

pub fn session_view(session: &Session, caller: &Principal) -> SessionView {
    SessionView {
        id: session.id.to_string(),
        current: Some(session.id) == caller.session(),
        created_at: instant::utc(session.created_ms),
        refreshed_at: instant::utc(session.refreshed_ms),
        expires_at: instant::utc(session.end_ms()),
    }
}

impl Identity {
    pub fn api_key_view(&self, stored: ApiKey) -> ApiKeyView {
        let assignment = self.assignment(stored.id.0).ok().flatten();
        ApiKeyView {
            role: assignment.as_ref().map(|it| it.rank),
            hotels: assignment.map(|it| it.hotel_ids()),
            id: stored.id.to_string(),
            key: None,
            partner_id: stored.partner.to_string(),
            name: stored.draft.name,
            scopes: stored.draft.scopes,
            created_by: stored.created_by.to_string(),
            created_at: instant::utc(stored.created_ms),
            expires_at: stored.draft.expires_ms.map(instant::utc),
            last_used_at: stored.used_ms.map(instant::utc),
        }
    }

    pub fn member_view(&self, Account { user, profile }: Account) -> MemberView {
        let role = user.affiliation.rank().unwrap_or(Rank::Staff);
        let hotels = self.assignment(user.id.0).ok().flatten().map(|it| it.hotel_ids());
        MemberView {
            id: user.id.to_string(),
            email: profile.email,
            name: profile.name,
            role,
            hotels,
        }
    }
}
