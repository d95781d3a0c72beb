//! What the demo prints: addresses, accounts, tokens, and commands that work when pasted.
//!
//! The commands use real offers, which the demo finds with a search of its own.

use holdfast_client::{Client, Limits, Request};
use holdfast_demo::Demo;
use holdfast_demo::showcase::{APPLICANT, RESORT};
use holdfast_http::auth::keys::MintError;
use holdfast_http::auth::{Keys, Role};
use holdfast_marketplace::mail;
use jiff::ToSpan;
use jiff::civil::Date;
use serde_json::{Value, json};

use super::accounts::{Account, Accounts};
use super::{ADMIN_TOKEN_HOURS, TOKEN_HOURS, partner, today};
use crate::serve::Server;

/// Days from today to the check-in of the examples.
const DAYS_AHEAD: i32 = 14;
const NIGHTS: i32 = 2;

pub async fn print(server: &Server, demo: &Demo, accounts: &Accounts) -> anyhow::Result<()> {
    let [guest, owner, admin] = tokens(server.state().accounts.keys())?;
    let url = format!("http://{}", server.http());
    println!("\nHoldfast demo: {} hotels", demo.len() + 1);
    println!("  API        {url}/docs");
    println!("  operators  http://{}", server.ops());
    let data_dir = server.config().data_dir.display();
    println!("  data       {data_dir}");
    if let Some(outbox) = server.config().mail.as_ref().and_then(mail::Settings::directory) {
        let outbox = server.config().data_dir.join(outbox);
        println!("  mails      {} (a file each, the newest last; none is sent)", outbox.display());
    }
    println!(
        "\nTokens, valid for {TOKEN_HOURS} hours (admin: {ADMIN_TOKEN_HOURS}); paste them first:\n"
    );
    println!("GUEST={guest}\n");
    println!("PARTNER={owner}\n");
    println!("ADMIN={admin}\n");
    let more = format!("holdfast token --data-dir {data_dir} --role admin --sub demo-admin");
    println!("To create another (--role guest, partner, admin or agent): {more}\n");
    match example(&url, today(server.state())?).await? {
        Some(lines) => println!("{lines}"),
        None => println!("No rooms are available two weeks from now; search for other dates."),
    }
    // Last, because the commands fill a screen.
    println!("Open {url} in your browser.\n");
    print_accounts(accounts, &url);
    println!("\nPress Ctrl-C to stop; the data is kept.");
    Ok(())
}

fn print_accounts(accounts: &Accounts, url: &str) {
    let accounts = match accounts {
        Accounts::Here(accounts) => accounts,
        Accounts::Withheld(why) => return println!("The demo makes no accounts, because {why}."),
    };
    println!("Sign in at {url}/login. Passwords are shown once; --new-passwords makes others.\n");
    for Account { role, email, password } in accounts {
        println!("  {role:9}{email:22}{}", password.as_deref().unwrap_or("(as before)"));
    }
    println!("\nThe partner runs {RESORT} in Phuket. {APPLICANT} waits for the admin.");
}

/// The printed tokens: guest, partner, admin.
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
        r#"Search Phuket, look at one hotel's offers:

curl -s '{url}{search}'

curl -s '{url}/v1/hotels/{hotel}/offers?{stay}'

Hold a room, then book it:

HOLD=$(curl -s -X POST {url}/v1/holds -H "Authorization: Bearer $GUEST" -H "Idempotency-Key: hold-$(date +%s%N)" -H 'Content-Type: application/json' -d '{hold}' | tee /dev/stderr | sed -n 's/.*"id":"\(hold_[0-9a-z]*\)".*/\1/p')

curl -s -X POST {url}/v1/bookings -H "Authorization: Bearer $GUEST" -H "Idempotency-Key: book-$HOLD" -H 'Content-Type: application/json' -d "{{\"hold_id\":\"$HOLD\",\"guest\":{{\"name\":\"Somchai Jaidee\",\"email\":\"somchai@example.com\"}},\"payment\":{{\"method\":\"mock\",\"token\":\"tok_ok\"}}}}"

Your bookings; a partner's hotels; what waits for an admin:

curl -s {url}/v1/bookings -H "Authorization: Bearer $GUEST"

curl -s '{url}/v1/hotels?limit=2' -H "Authorization: Bearer $PARTNER"

curl -s '{url}/v1/admin/hotels?status=pending' -H "Authorization: Bearer $ADMIN"
"#
    )))
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

    /// People copy and share a terminal's output, so printed tokens are short-lived.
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
