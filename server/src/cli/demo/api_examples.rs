//! The demo's shell script with tokens and `curl` commands, which work when run or pasted.
//!
//! The commands use real offers, which the demo finds with a search of its own.

use std::path::PathBuf;

use anyhow::Context;
use holdfast_client::{Client, Limits, Request};
use holdfast_http::auth::keys::MintError;
use holdfast_http::auth::{Keys, Role};
use holdfast_marketplace::accounts::private_file;
use jiff::ToSpan;
use jiff::civil::Date;
use serde_json::{Value, json};

use super::{ADMIN_TOKEN_HOURS, TOKEN_HOURS, partner, today};
use crate::serve::Server;

/// Days from today to the check-in of the examples.
const DAYS_AHEAD: i32 = 14;
const NIGHTS: i32 = 2;
const SOLD_OUT: &str =
    "echo 'No rooms are available two weeks from now; search for other dates.' >&2; false\n";

/// Writes the script into the data directory, where only its owner can read it.
pub async fn write(server: &Server) -> anyhow::Result<PathBuf> {
    let [guest, partner, admin] = tokens(server.state().accounts.keys())?;
    let commands = example(&server.config().demo_url(), today(server.state())?).await?;
    let commands = commands.as_deref().unwrap_or(SOLD_OUT);
    let script = format!(
        "# Run this file with sh, or paste its commands. Each start of the demo replaces it.\n\
         # The tokens are valid for {TOKEN_HOURS} hours, and that of the admin for \
         {ADMIN_TOKEN_HOURS}. For others, see: holdfast token --help\n\
         # They have no accounts. POST /v1/auth/token gives those of the demo's three accounts.\n\
         GUEST={guest}\nPARTNER={partner}\nADMIN={admin}\n\n{commands}"
    );
    let path = server.config().data_dir.join("try-the-api.sh");
    private_file::replace(&path, script.as_bytes())
        .with_context(|| format!("cannot write {}", path.display()))?;
    Ok(path)
}

/// The tokens of a guest, a partner and an admin.
fn tokens(keys: &Keys) -> Result<[String; 3], MintError> {
    let token_s = TOKEN_HOURS * 3_600;
    Ok([
        keys.mint(Role::Guest, "demo-guest", token_s)?,
        keys.mint(Role::Partner, &partner(1), token_s)?,
        keys.mint(Role::Admin, "demo-admin", ADMIN_TOKEN_HOURS * 3_600)?,
    ])
}

/// Search, hold, book, then read as the partner and as the admin.
async fn example(url: &str, today: Date) -> anyhow::Result<Option<String>> {
    let check_in = today.checked_add(DAYS_AHEAD.days())?;
    let check_out = check_in.checked_add(NIGHTS.days())?;
    let stay = format!("check_in={check_in}&check_out={check_out}&rooms=1&adults=2");
    let search = format!("/v1/search?destination=prv_83&{stay}&sort=price&limit=3");
    let client = Client::new(url, Limits::default())?;
    let found: Value = client.send(&Request::get(&search)).await?.ok()?;
    let Some(hotel) = found["items"][0]["hotel"]["id"].as_str() else { return Ok(None) };
    let offer = &found["items"][0]["offer"];
    let hold = json!({
        "hotel_id": hotel, "check_in": check_in, "check_out": check_out,
        "lines": [{"room_type_id": offer["room_type_id"], "rate_plan_id": offer["rate_plan_id"],
            "quantity": 1, "adults": 2, "children_ages": []}],
    });
    Ok(Some(format!(
        r#"# Search Phuket, and look at the offers of one hotel.
curl -sS -w '\n' '{url}{search}'

curl -sS -w '\n' '{url}/v1/hotels/{hotel}/offers?{stay}'

# Hold a room, and then book it.
HELD=$(curl -sS -w '\n' -X POST {url}/v1/holds -H "Authorization: Bearer $GUEST" -H "Idempotency-Key: hold-$(date +%s)-$$-$RANDOM" -H 'Content-Type: application/json' -d '{hold}')
printf '%s\n' "$HELD"
HOLD=$(printf '%s\n' "$HELD" | sed -n 's/.*"id":"\(hold_[0-9a-z]*\)".*/\1/p')

curl -sS -w '\n' -X POST {url}/v1/bookings -H "Authorization: Bearer $GUEST" -H "Idempotency-Key: book-$HOLD" -H 'Content-Type: application/json' -d "{{\"hold_id\":\"$HOLD\",\"guest\":{{\"name\":\"Somchai Jaidee\",\"email\":\"somchai@example.com\"}},\"payment\":{{\"method\":\"mock\",\"token\":\"tok_ok\"}}}}"

# List your bookings, the hotels of a partner, and those that wait for an admin.
curl -sS -w '\n' {url}/v1/bookings -H "Authorization: Bearer $GUEST"

curl -sS -w '\n' '{url}/v1/hotels?limit=2' -H "Authorization: Bearer $PARTNER"

curl -sS -w '\n' '{url}/v1/admin/hotels?status=pending' -H "Authorization: Bearer $ADMIN"
"#
    )))
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

    /// People copy and share examples, so their tokens are short-lived.
    #[test]
    fn printed_tokens_are_valid_for_half_a_day_and_an_admins_for_an_hour() {
        let printed = tokens(&Keys::new("demo", &[7; 32])).unwrap();
        let most = [("guest", 12), ("partner", 12), ("admin", 1)];
        for (token, (role, hours)) in printed.iter().zip(most) {
            let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap()).unwrap();
            let claims: Value = serde_json::from_slice(&claims).unwrap();
            let at = |name: &str| claims[name].as_u64().unwrap();
            assert_eq!(claims["role"], role);
            assert!(at("exp") - at("iat") <= hours * 3_600, "{role}: {claims}");
        }
    }
}
