//! The demo's three accounts: a guest, the owner of the resort, and an admin.
//!
//! **Invariant:** passwords are random, are made only for a loopback listener, and are stored only
//! as hashes.

use holdfast_api_types::account::{Password, Profile, UserFilter};
use holdfast_api_types::language::Language;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::org_of;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::accounts::Error;
use holdfast_marketplace::accounts::users::Affiliation;
use holdfast_marketplace::random;

use super::OWNER;
use crate::serve::Server;

/// 32 characters that are hard to confuse, so that each has five random bits.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// What became of the accounts at this start.
pub enum Accounts {
    Here(Vec<Account>),
    /// There are none to show; says why.
    Withheld(&'static str),
}

pub struct Account {
    pub role: &'static str,
    pub email: String,
    /// Only if this start has made it.
    pub password: Option<String>,
}

/// Creates the accounts that are missing; with `renews`, the others get new passwords.
pub async fn provide(server: &Server, renews: bool) -> anyhow::Result<Accounts> {
    let state = server.state();
    let address = server.http().ip();
    if !address.is_loopback() {
        return Ok(Accounts::Withheld("other machines can reach this address"));
    }
    if state.outside_issuer.as_ref().is_some() {
        return Ok(Accounts::Withheld("an external issuer keeps the accounts"));
    }
    let people = [
        ("Somchai Jaidee", Affiliation::Guest),
        ("Malee Srisuk", Affiliation::Member(org_of(OWNER), Rank::Owner)),
        ("Pim Rattanakul", Affiliation::Admin),
    ];
    let identity = &state.accounts;
    let mut accounts = Vec::new();
    for (name, affiliation) in people {
        let role = affiliation.role().name();
        let email = format!("{role}@demo.example");
        let profile =
            Profile { email: email.clone(), name: Some(name.into()), language: Language::En };
        let filter = UserFilter { email: Some(email.clone()), ..UserFilter::default() };
        let password = (renews
            || identity.accounts(&filter, None, 1).map_err(failed)?.0.is_empty())
        .then(password);
        if let Some(password) = password.as_deref().map(Password::new) {
            identity
                .provide(&profile, affiliation, &password, identity.network(address))
                .await
                .map_err(failed)?;
        }
        accounts.push(Account { role, email, password });
    }
    Ok(Accounts::Here(accounts))
}

fn failed(error: Error) -> anyhow::Error {
    anyhow::anyhow!("cannot make the demo's accounts: {}", Problem::from(error).detail)
}

/// Four groups of four characters: 80 bits.
fn password() -> String {
    let group = |_| {
        let mut bytes = [0; 4];
        random::fill(&mut bytes);
        String::from_iter(bytes.map(|it| char::from(ALPHABET[usize::from(it) % ALPHABET.len()])))
    };
    [(); 4].map(group).join("-")
}
