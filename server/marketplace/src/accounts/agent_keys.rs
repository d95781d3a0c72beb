//! API keys of agents.
//!
//! An agent has no record of its own: its id is derived from its name, as for its tokens.
//! **Invariant:** after its first hour, in which a retry must get it again, the state has only the
//! hash of a key.

use holdfast_api_types::agent_key::{AgentKeyDraft, AgentKeyView};
use holdfast_api_types::error::Thing;
use holdfast_api_types::error::account::TokenRefusal;
use holdfast_api_types::instant;
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::principal::{Credential, Principal, Role, Scope, api_key_id, user_of};
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{ApiKeyId, UserId};
use holdfast_engine::registry::{Note, Topic};

use crate::accounts::api_keys::Seed;
use crate::accounts::limits::{AGENT_KEYS_MAX, API_KEY_REPLAY_MS};
use crate::accounts::secret::Purpose;
use crate::accounts::{AccountError, Identity};
use crate::registry::{Row, Table, ids_of};
use crate::{Done, Error, random};

/// A key as stored.
#[derive(Debug, Clone, Encode, Decode)]
pub(crate) struct AgentKey {
    pub id: ApiKeyId,
    pub draft: AgentKeyDraft,
    pub created_by: UserId,
    pub created_ms: LogTimeMs,
    /// Accurate to a minute.
    pub used_ms: Option<LogTimeMs>,
    /// BLAKE3 of its text.
    pub hash: [u8; 32],
}

impl Row for AgentKey {
    type Id = ApiKeyId;
    const TABLE: Table = Table::AgentKeys;
}

impl AgentKey {
    fn agent(&self) -> UserId {
        user_of(Role::Agent, &self.draft.agent)
    }

    /// Whose key it is, for the audit trail.
    fn holder(&self) -> String {
        format!("agent {}", self.agent())
    }

    fn view(&self) -> AgentKeyView {
        AgentKeyView {
            id: self.id.to_string(),
            key: None,
            agent: self.draft.agent.clone(),
            agent_id: self.agent().to_string(),
            name: self.draft.name.clone(),
            created_by: self.created_by.to_string(),
            created_at: instant::utc(self.created_ms),
            expires_at: self.draft.expires_ms.map(instant::utc),
            last_used_at: self.used_ms.map(instant::utc),
        }
    }
}

impl Identity {
    /// Creates a key and returns it with its text. A late retry gets no text.
    pub async fn add_agent_key(
        &self,
        admin: &Principal,
        draft: &AgentKeyDraft,
        key: Option<Idempotency>,
    ) -> Result<Done<AgentKeyView>, Error> {
        self.app.require(Feature::Agents)?;
        let text = |id: ApiKeyId, salt| Purpose::ApiKey.make(self.app.sealer(), id.0, 0, salt);
        let applied = self.app.on_behalf_of(admin).transact(key, |transaction| {
            let now = self.app.now_ms();
            if draft.has_expired(now) {
                return Err(AccountError::ExpiryPast.into());
            }
            transaction.check_room::<AgentKey>(AGENT_KEYS_MAX)?;
            // The mark leaves few random bits. Every key of this millisecond has a seed.
            let mut id = api_key_id(self.mint());
            while transaction.get::<Seed>(id)?.is_some() {
                id = api_key_id(self.mint());
            }
            let salt = random::bits();
            let made = AgentKey {
                id,
                draft: draft.clone(),
                created_by: admin.user,
                created_ms: now,
                used_ms: None,
                hash: blake3::hash(text(id, salt).as_bytes()).into(),
            };
            transaction.put(id, &made);
            transaction.put(id, &Seed { salt, until_ms: now + API_KEY_REPLAY_MS });
            let note = Note::new(Topic::ApiKey, &id, "created");
            transaction.note(Note { after: Some(made.holder()), ..note });
            transaction.answer(&made);
            Ok::<_, Error>(())
        });
        let done: Done<AgentKey> = applied.await?.answer()?;
        let seed = self.app.row::<Seed>(done.made.id)?;
        let key = seed.map(|seed| text(done.made.id, seed.salt));
        Ok(done.with(AgentKeyView { key, ..done.made.view() }))
    }

    /// Removes a key. What the agent has made with it stays the agent's.
    pub async fn revoke_agent_key(
        &self,
        admin: &Principal,
        id: ApiKeyId,
    ) -> Result<Done<()>, Error> {
        let revoked = self.app.transact(|transaction| {
            let key = transaction.get::<AgentKey>(id)?.ok_or(Error::NotFound(Thing::ApiKey))?;
            transaction.remove::<AgentKey>(id);
            transaction.remove::<Seed>(id);
            transaction.by_caller(admin)?;
            let note = Note::new(Topic::ApiKey, &id, "revoked");
            transaction.note(Note { before: Some(key.holder()), ..note });
            Ok::<_, Error>(())
        });
        revoked.await
    }

    /// The keys of all agents, oldest first.
    pub fn agent_keys(&self, paging: &Paging) -> Result<Page<AgentKeyView>, Error> {
        let (after, most) = paging.by_id()?;
        let keys = ids_of::<AgentKey>(self.app.reader(), after.map(ApiKeyId)).filter_map(|id| {
            // First: a use is stored before it is forgotten here.
            let here = self.uses.lock().get(&id).copied();
            let key = self.app.row::<AgentKey>(id).ok()??;
            Some((id.0.to_be_bytes(), AgentKey { used_ms: key.used_ms.max(here), ..key }.view()))
        });
        Ok(cut(most, keys))
    }

    /// The agent whose key has this id and this text.
    pub(crate) fn verify_agent_key(&self, id: u128, text: &str) -> Result<Principal, TokenRefusal> {
        let key = self.app.row::<AgentKey>(ApiKeyId(id)).ok().flatten();
        let key = key.filter(|key| blake3::hash(text.as_bytes()) == key.hash);
        let key = key.ok_or(TokenRefusal::Revoked)?;
        let now = self.app.now_ms();
        if key.draft.has_expired(now) {
            return Err(TokenRefusal::Expired);
        }
        self.note_use(key.id, key.used_ms, now);
        Ok(Principal {
            role: Role::Agent,
            user: key.agent(),
            org: None,
            subject: key.id.to_string(),
            expires_s: key.draft.expires_ms.map_or(u64::MAX, |at| at.0 / 1_000),
            credential: Credential::ApiKey(vec![Scope::BookingsRead, Scope::BookingsWrite]),
            assignment: None,
        })
    }
}
