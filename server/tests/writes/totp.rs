//! The requests of `cases` about the second factor.

use data_encoding::BASE32_NOPAD;
use ring::hmac;
use serde_json::{Value, json};

use crate::writes::accounts::{PASSWORD, address};
use crate::writes::cases::Case;
use crate::writes::world::World;

/// The body with an authenticator's code for a time step.
fn code(secret: &str, step: u64) -> Value {
    let key = BASE32_NOPAD.decode(secret.as_bytes()).unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &key);
    let tag = hmac::sign(&key, &step.to_be_bytes());
    let bytes: &[u8] = tag.as_ref();
    let word = u32::from_be_bytes(*bytes[usize::from(bytes[19] & 0xF)..].first_chunk().unwrap());
    json!({"totp": format!("{:06}", (word & 0x7FFF_FFFF) % 1_000_000)})
}

pub async fn of_totp(world: &World<'_>, operation: &str) -> Case {
    let email = address();
    let (user, _) = world.user(&email).await;
    let verification = json!({"token": world.mailed(&email, "hfv_")});
    world.posts(&user, "/v1/auth/email/verify", &verification).await;
    let path = operation.trim_start_matches("POST ");
    let password = json!({"password": PASSWORD});
    if path == "/v1/me/totp" {
        return Case::new(operation, &user, path, 200).says(password);
    }
    let secret = world.posts(&user, "/v1/me/totp", &password).await.field("totp_secret").unwrap();
    let step = world.app.nodes[&world.node].state.now_ms().0 / 30_000;
    if path.ends_with("/disable") {
        world.posts(&user, "/v1/me/totp/enable", &code(&secret, step)).await;
    }
    // The next code is accepted already, and for at least a minute.
    Case::new(operation, &user, path, 204).says(code(&secret, step + 1))
}
