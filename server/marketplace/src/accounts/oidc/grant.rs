//! The client's own calls to the issuer: for tokens (RFC 6749), and to revoke one (RFC 7009).
//!
//! It verifies no token. **Invariant:** no code, token or secret is logged.

use anyhow::ensure;
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Response, StatusCode, Url};
use serde::Deserialize;

use crate::accounts::oidc::fetch::{self, ISSUER};
use crate::accounts::oidc::settings::Client;
use crate::accounts::oidc::sign_in::Failure;

#[derive(Deserialize)]
pub struct Tokens {
    pub access_token: String,
    pub id_token: Option<String>,
    pub refresh_token: Option<String>,
}

#[derive(Deserialize)]
struct Refusal {
    error: String,
}

/// Exchanges a code or a refresh token.
pub async fn tokens(client: &Client, url: &Url, grant: &[(&str, &str)]) -> Result<Tokens, Failure> {
    match ISSUER.call(exchange(client, url, grant)).await {
        Ok(Ok(tokens)) => Ok(tokens),
        Ok(Err(Refusal { error })) if error == "invalid_grant" => Err(Failure::Expired),
        Ok(Err(Refusal { error })) => Err(Failure::misconfigured(&error)),
        Err(error) => {
            tracing::warn!(
                error = format!("{error:#}"),
                "the issuer's token endpoint fails: somebody cannot sign in or stay signed in on \
                 the pages. Check the issuer"
            );
            Err(Failure::Unavailable)
        }
    }
}

pub async fn revoke(client: &Client, url: &Url, refresh_token: &str) {
    let fields = [("token", refresh_token), ("token_type_hint", "refresh_token")];
    let revoked = async {
        let status = post(client, url, &fields).await?.status();
        ensure!(status.is_success(), "the answer is {status}");
        anyhow::Ok(())
    };
    if let Err(error) = ISSUER.call(revoked).await {
        tracing::warn!(
            error = format!("{error:#}"),
            "a refresh token was not revoked at a sign-out: a copy of that session's cookies \
             would still work. Check that the issuer lets the client revoke tokens"
        );
    }
}

async fn exchange(
    client: &Client,
    url: &Url,
    grant: &[(&str, &str)],
) -> anyhow::Result<Result<Tokens, Refusal>> {
    let response = post(client, url, grant).await?;
    let status = response.status();
    if matches!(status, StatusCode::BAD_REQUEST | StatusCode::UNAUTHORIZED) {
        return Ok(Err(fetch::json(response).await?));
    }
    ensure!(status.is_success(), "the answer is {status}");
    Ok(Ok(fetch::json(response).await?))
}

async fn post(client: &Client, url: &Url, fields: &[(&str, &str)]) -> anyhow::Result<Response> {
    let mut request = fetch::client_for(url)
        .await?
        .post(url.clone())
        .header(ACCEPT, "application/json")
        .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
        .body(body(client, fields));
    if let Some(secret) = &client.secret {
        // RFC 6749, section 2.3.1.
        request = request.basic_auth(encoded(&client.id), Some(encoded(&secret.0)));
    }
    Ok(request.send().await?)
}

/// A public client names itself here; one with a secret does so in a header.
fn body(client: &Client, fields: &[(&str, &str)]) -> String {
    let mut body = form_urlencoded::Serializer::new(String::new());
    body.extend_pairs(fields);
    if client.secret.is_none() {
        body.append_pair("client_id", &client.id);
    }
    body.finish()
}

fn encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
