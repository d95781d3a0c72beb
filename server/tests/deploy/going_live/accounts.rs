//! How a person gets signed in, which is all that differs between the kinds of accounts.

use std::collections::HashMap;
use std::fs;

use serde_json::{Value, json};

use super::ADMIN;
use super::person::Person;
use super::site::Site;
use crate::api::oidc::issuer::{Answer, DISCOVERY, Issuer, KEYS, Key};
use crate::api::pages::browser::between;
use crate::deploy::shipped;

const CLIENT_ID: &str = "pages";
const AUTHORIZE: &str = "/oauth2/authorize";
const TOKEN: &str = "/oauth2/token";

pub enum Accounts {
    Local,
    External(Box<Cognito>),
}

/// Returns the admin, signed in. A local admin first sets a password from the node's mail.
pub async fn first_admin(site: &mut Site) -> Person {
    let mut admin = site.person(ADMIN);
    if matches!(site.accounts, Accounts::Local) {
        site.open_mail(&mut admin, "Your marketplace is running").await;
        admin.press("Change the password", &[]).await;
    } else {
        admin.open("/").await;
        admin.follow("Sign in").await;
    }
    sign_in(site, &mut admin).await;
    admin
}

/// Creates an account from the page for hotels, and comes back to that page.
pub async fn sign_up(site: &mut Site, person: &mut Person) {
    person.follow("Create an account").await;
    if let Accounts::External(cognito) = &site.accounts {
        cognito.sign_in(person).await;
    } else {
        let email = person.email;
        person.press("Create an account", &[("/email", email)]).await;
        site.open_mail(person, "Verify").await;
        person.press("Verify the address", &[]).await;
        person.follow("For hotels").await;
    }
}

/// Opens the form of an invitation. That form makes a local account, but an issuer's comes first.
pub async fn open_invitation(site: &mut Site, person: &mut Person) {
    site.open_mail(person, "An invitation").await;
    if let Accounts::External(cognito) = &site.accounts {
        cognito.sign_in(person).await;
    }
}

/// Signs in a person whom the site has just asked to.
pub async fn sign_in(site: &Site, person: &mut Person) {
    let email = person.email;
    match &site.accounts {
        Accounts::Local => person.press("Sign in", &[("/email", email)]).await,
        Accounts::External(cognito) => cognito.sign_in(person).await,
    }
}

/// An issuer that answers as Cognito does: only its ID tokens have `aud` and the e-mail address.
/// The admin is in the group `admin`, and everybody else is in no group.
pub struct Cognito {
    issuer: Issuer,
    key: Key,
}

impl Cognito {
    pub fn start() -> Self {
        let key = Key::new("a");
        let issuer = Issuer::start(&[&key]);
        let url = &issuer.url;
        let discovery = json!({
            "issuer": url, "jwks_uri": format!("{url}{KEYS}"),
            "authorization_endpoint": format!("{url}{AUTHORIZE}"),
            "token_endpoint": format!("{url}{TOKEN}"),
        });
        issuer.answer(DISCOVERY, Answer::Body(200, discovery.to_string()));
        Self { issuer, key }
    }

    /// The variables that Terraform gives the nodes for Cognito, read from its source.
    pub fn settings(&self) -> Vec<(String, String)> {
        let file = shipped("terraform/modules/marketplace/settings.tf");
        let source = fs::read_to_string(file).unwrap();
        let mut settings = Vec::new();
        for line in between(&source, "accounts == \"cognito\" ? {", "}").lines() {
            let Some((name, expression)) = line.split_once('=') else { continue };
            let value = match expression.trim() {
                "module.identity.issuer" => self.issuer.url.as_str(),
                "module.identity.client_id" => CLIENT_ID,
                literal => between(literal, "\"", "\""),
            };
            settings.push((name.trim().to_owned(), value.to_owned()));
        }
        settings
    }

    /// Stands in for the issuer's own pages, to which the person has just been sent.
    async fn sign_in(&self, person: &mut Person) {
        let (endpoint, query) = person.leaves_for().split_once('?').unwrap();
        assert_eq!(endpoint, format!("{}{AUTHORIZE}", self.issuer.url));
        let params: HashMap<String, String> =
            form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        assert_eq!(params["client_id"], CLIENT_ID);
        assert!(params["redirect_uri"].ends_with("/sign-in/callback"));
        self.grant(person.email, &params["nonce"]);
        person.open(&format!("/sign-in/callback?code=c&state={}", params["state"])).await;
    }

    /// Makes the token endpoint answer with this person's tokens.
    fn grant(&self, email: &str, nonce: &str) {
        let access = json!({"token_use": "access", "client_id": CLIENT_ID});
        let identity = json!({
            "token_use": "id", "aud": CLIENT_ID, "nonce": nonce,
            "email": email, "email_verified": true,
        });
        let tokens = json!({
            "access_token": self.token(email, access), "id_token": self.token(email, identity),
            "refresh_token": "refresh",
        });
        self.issuer.answer(TOKEN, Answer::Body(200, tokens.to_string()));
    }

    /// Adds the claims that both kinds of token have, and signs them.
    fn token(&self, email: &str, mut claims: Value) -> String {
        claims["iss"] = json!(self.issuer.url);
        claims["sub"] = json!(email.split_once('@').unwrap().0);
        claims["exp"] = json!(u32::MAX);
        if email == ADMIN {
            claims["cognito:groups"] = json!(["admin"]);
        }
        self.key.sign(&self.key.header(), &claims)
    }
}
