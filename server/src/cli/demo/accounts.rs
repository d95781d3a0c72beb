//! The demo's three accounts: a guest, the owner of the resort, and an admin.
//!
//! **Invariant:** passwords are random, are made only for a loopback listener, and are stored only
//! as hashes.

use holdfast_app::principal::org_of;
use holdfast_app::random;
use holdfast_contract::problem::Problem;
use holdfast_http::state::AppState;
use holdfast_identity::users::{Language, Profile, Rank, Standing, User};
use holdfast_identity::{Error, Network, Password};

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

/// Creates the accounts that are missing.
pub async fn provide(server: &Server) -> anyhow::Result<Accounts> {
    let (state, address) = (server.state(), server.http().ip());
    if !address.is_loopback() {
        return Ok(Accounts::Withheld("other machines can reach this address"));
    }
    if state.outside_issuer().is_some() {
        return Ok(Accounts::Withheld("an external issuer keeps the accounts"));
    }
    let people = [
        ("Somchai Jaidee", Standing::Guest),
        ("Malee Srisuk", Standing::Member(org_of(OWNER), Rank::Owner)),
        ("Pim Rattanakul", Standing::Admin),
    ];
    let mut accounts = Vec::new();
    for (name, standing) in people {
        let role = standing.role().name();
        let email = format!("{role}@demo.example");
        let profile =
            Profile { email: email.clone(), name: Some(name.into()), language: Language::English };
        let password = create(state, &profile, standing, state.identity().network(address))
            .await
            .map_err(failed)?;
        accounts.push(Account { role, email, password });
    }
    Ok(Accounts::Here(accounts))
}

/// Returns the password, unless the address has an account already.
async fn create(
    state: &AppState,
    profile: &Profile,
    standing: Standing,
    from: Network,
) -> Result<Option<String>, Error> {
    let password = password();
    let id = match state.identity().register(profile, &Password::new(&password), from).await {
        Err(Error::EmailTaken) => return Ok(None),
        registered => registered?.made.account.user.id,
    };
    state.identity().set_role(id, standing).await?;
    let verified = state.app().transact(|transaction| {
        if let Some(mut user) = transaction.get::<User>(id.0)? {
            user.is_verified = true;
            transaction.put(id.0, &user);
        }
        Ok::<_, Error>(())
    });
    verified.await?;
    Ok(Some(password))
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
