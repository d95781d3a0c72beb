//! From the claims of a verified token to a principal.
//!
//! **Invariant:** an outside user or organisation never has the id of a local one, nor that of
//! another issuer's. The subject itself goes no further, because it may be an e-mail address.

use std::sync::Arc;

use holdfast_api_types::account::{Profile, check_email, check_name};
use holdfast_api_types::check::Check;
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::{Credential, Principal, Role, org_of, user_of};
use holdfast_engine::ids::UserId;
use serde::Deserialize;
use serde_json::Value;

use crate::accounts::oidc::limits::CLAIM_BYTES_MAX;
use crate::accounts::oidc::settings::Roles;
use crate::accounts::oidc::{Refused, Settings};

/// The payload of a token.
#[derive(Deserialize)]
pub struct Claims(Value);

/// Whom the issuer vouches for.
#[derive(Clone)]
pub struct Person {
    /// With the role that the claims give.
    pub principal: Arc<Principal>,
    /// The id of their account, whatever that role is: the id that they have as a guest.
    pub account: UserId,
    /// `None` unless the issuer has verified their address.
    pub profile: Option<Profile>,
}

/// No local subject contains a control character.
fn qualified(settings: &Settings, kind: &str, name: &str) -> String {
    format!("{}\n{kind}\n{name}", settings.issuer)
}

impl Claims {
    pub fn person(&self, settings: &Settings, now_s: u64) -> Result<Person, Refused> {
        let principal = Arc::new(self.principal(settings, now_s)?);
        let subject = qualified(settings, "subject", self.name("sub").ok_or(Refused::Invalid)?);
        Ok(Person { principal, account: user_of(Role::Guest, &subject), profile: self.profile() })
    }

    pub fn profile(&self) -> Option<Profile> {
        // Cognito passes another provider's claim on as a text.
        let is_verified =
            *self.get("email_verified") == true || self.get("email_verified") == "true";
        let email = self.name("email").filter(|_| is_verified)?;
        let name =
            self.name("name").and_then(|name| Check::one(|check| check_name(name, check)).ok()?);
        let email = Check::one(|check| check_email(email, check)).ok()?;
        Some(Profile { email, name, language: Language::En })
    }

    /// The principal at `now_s` seconds since 1970. Its expiry includes the leeway.
    fn principal(&self, settings: &Settings, now_s: u64) -> Result<Principal, Refused> {
        self.check_purpose(settings)?;
        let leeway_s = u64::from(settings.leeway_s);
        let expires_s = self.time("exp")?.ok_or(Refused::Invalid)?.saturating_add(leeway_s);
        if now_s >= expires_s {
            return Err(Refused::Expired);
        }
        if self.time("nbf")?.is_some_and(|from_s| now_s + leeway_s < from_s) {
            return Err(Refused::NotYetValid);
        }
        let person = qualified(settings, "subject", self.name("sub").ok_or(Refused::Invalid)?);
        let role = self.role(settings).ok_or(Refused::NoRole)?;
        let user = user_of(role, &person);
        // An organisation that is seen first takes `subject` as its name.
        let (org, subject) = match (role, &settings.organisation_claim) {
            (Role::Partner, Some(claim)) => {
                let name = self.name(claim).ok_or(Refused::NoOrganisation)?;
                (Some(org_of(&qualified(settings, "organisation", name))), name.to_owned())
            }
            (Role::Partner, None) => (Some(org_of(&person)), user.to_string()),
            (Role::Guest | Role::Admin | Role::Agent, _) => (None, user.to_string()),
        };
        Ok(Principal {
            role,
            user,
            org,
            subject,
            expires_s,
            credential: Credential::Token,
            assignment: None,
        })
    }

    /// Checks that an ID token is from the issuer, for this client, and not expired.
    pub fn check_id_token(
        &self,
        settings: &Settings,
        client_id: &str,
        now_s: u64,
    ) -> Result<(), Refused> {
        if *self.get("iss") != settings.issuer {
            return Err(Refused::Issuer);
        }
        if !self.lists("aud", client_id) {
            return Err(Refused::Audience);
        }
        let expires_s = self.time("exp")?.ok_or(Refused::Invalid)?;
        if now_s >= expires_s.saturating_add(settings.leeway_s.into()) {
            return Err(Refused::Expired);
        }
        Ok(())
    }

    /// Checks that the token is from the issuer, and meant for this deployment.
    fn check_purpose(&self, settings: &Settings) -> Result<(), Refused> {
        if *self.get("iss") != settings.issuer {
            return Err(Refused::Issuer);
        }
        if settings.token_use.as_ref().is_some_and(|wanted| self.get("token_use") != wanted) {
            return Err(Refused::Use);
        }
        if !settings.audiences.iter().any(|ours| self.lists(&settings.audience_claim, ours)) {
            return Err(Refused::Audience);
        }
        Ok(())
    }

    /// The highest role among its groups.
    fn role(&self, settings: &Settings) -> Option<Role> {
        let Roles { guest, partner, admin, agent } = &settings.roles;
        [(Role::Admin, admin), (Role::Partner, partner), (Role::Agent, agent), (Role::Guest, guest)]
            .into_iter()
            .find_map(|(role, group)| {
                self.lists(&settings.role_claim, group.as_ref()?).then_some(role)
            })
            .or(settings.everyone_is_guest.then_some(Role::Guest))
    }

    /// A claim by its name, or else by a path with dots; `null` if there is none.
    fn get(&self, claim: &str) -> &Value {
        self.0.get(claim).unwrap_or_else(|| claim.split('.').fold(&self.0, |at, name| &at[name]))
    }

    /// Whether a claim is this text, or a list with it.
    fn lists(&self, claim: &str, wanted: &str) -> bool {
        match self.get(claim) {
            Value::Array(many) => many.iter().any(|one| one == wanted),
            one => one == wanted,
        }
    }

    /// A claim that is a short text on one line.
    pub fn name(&self, claim: &str) -> Option<&str> {
        let name = self.get(claim).as_str()?;
        let fits = (1..=CLAIM_BYTES_MAX).contains(&name.len());
        (fits && !name.contains(char::is_control)).then_some(name)
    }

    /// Whole seconds since 1970. A time that is no number makes the token invalid.
    fn time(&self, claim: &str) -> Result<Option<u64>, Refused> {
        let seconds = |value: &Value| value.as_f64().map(|it| it as u64).ok_or(Refused::Invalid);
        self.0.get(claim).map(seconds).transpose()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::accounts::oidc::settings::tests::{changed, checked};

    /// A partner's token with changes, read at second 1,000.
    fn read(settings: &Value, claims: &Value) -> Result<Principal, Refused> {
        let usual = json!({
            "iss": "https://id.test/", "aud": "app", "sub": "ann", "exp": 2_000,
            "cognito:groups": ["partner"],
        });
        Claims(changed(usual, claims)).principal(&checked(settings).unwrap().unwrap(), 1_000)
    }

    #[test]
    fn each_claim_is_accepted_at_its_bound_and_refused_past_it() {
        let long = |more| json!("a".repeat(CLAIM_BYTES_MAX + more));
        for (name, good, bad, refused) in [
            ("iss", json!("https://id.test/"), json!("https://id.test"), Refused::Issuer),
            ("aud", json!(["other", "app"]), json!(["other"]), Refused::Audience),
            ("aud", json!("app"), json!(null), Refused::Audience),
            ("exp", json!(971), json!(970), Refused::Expired),
            ("exp", json!(2_000.5), json!(null), Refused::Invalid),
            ("nbf", json!(1_030), json!(1_031), Refused::NotYetValid),
            ("nbf", json!(0), json!("soon"), Refused::Invalid),
            ("sub", long(0), long(1), Refused::Invalid),
            ("sub", json!("a"), json!(""), Refused::Invalid),
            ("cognito:groups", json!("guest"), json!(["Admin", "admins"]), Refused::NoRole),
        ] {
            assert!(read(&json!({}), &json!({name: good})).is_ok(), "{name}");
            assert_eq!(read(&json!({}), &json!({name: bad})), Err(refused), "{name}");
        }
    }

    #[test]
    fn an_access_token_is_checked_by_its_client_and_its_use() {
        for (wanted, claims, refused) in [
            (None, json!({"aud": null, "client_id": "app", "token_use": "access"}), None),
            (None, json!({"token_use": "access"}), Some(Refused::Audience)),
            (None, json!({"client_id": "app", "token_use": "id"}), Some(Refused::Use)),
            (None, json!({"client_id": "app"}), Some(Refused::Use)),
            (Some("any"), json!({"client_id": "app"}), None),
        ] {
            let settings = json!({"audience_claim": "client_id", "token_use": wanted});
            assert_eq!(read(&settings, &claims).err(), refused, "{claims}");
        }
    }

    #[test]
    fn the_highest_configured_group_gives_the_role() {
        let claims = json!({
            "cognito:groups": ["guest", "admin", "hoteliers"], "realm": {"roles": ["partner"]},
            "https://id.test/roles": "guest",
        });
        for (settings, role) in [
            (json!({}), Role::Admin),
            (json!({"roles": {"partner": "hoteliers"}}), Role::Partner),
            (json!({"roles": {"guest": "guest", "agent": "hoteliers"}}), Role::Agent),
            (json!({"role_claim": "realm.roles"}), Role::Partner),
            (json!({"role_claim": "https://id.test/roles"}), Role::Guest),
            (json!({"role_claim": "absent", "everyone_is_guest": true}), Role::Guest),
        ] {
            assert_eq!(read(&settings, &claims).unwrap().role, role, "{settings}");
        }
    }

    #[test]
    fn colleagues_share_an_organisation_and_namesakes_share_nothing() {
        let by_claim = json!({"organisation_claim": "org"});
        let [ann, bo] =
            ["ann", "bo"].map(|sub| read(&by_claim, &json!({"sub": sub, "org": "ann"})).unwrap());
        assert!(ann.org == bo.org && ann.user != bo.user);
        assert_eq!(read(&by_claim, &json!({})), Err(Refused::NoOrganisation));

        let alone = read(&json!({}), &json!({})).unwrap();
        let other = "https://other.test";
        let elsewhere = read(&json!({"issuer": other}), &json!({"iss": other})).unwrap();
        assert!(![ann.org, elsewhere.org, Some(org_of("ann"))].contains(&alone.org));
        assert!(![elsewhere.user, user_of(Role::Partner, "ann")].contains(&alone.user));
        assert_eq!(alone.subject, alone.user.to_string());
    }
}
