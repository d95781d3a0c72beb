//! The API keys of an organisation, for its owners.

use holdfast_contract::api_key::{ApiKeyBody, ApiKeyView};
use holdfast_engine::ids::ApiKeyId;
use holdfast_identity::limits::API_KEYS_MAX;

use super::no_page;
use super::secret::Secret;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/keys.html")]
struct Page<'a> {
    v: &'a Visit,
    /// Each with whether it has expired.
    keys: Vec<(ApiKeyView, bool)>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/keys", get(page).post(create))
        .route("/partner/keys/{id}/revoke", post(revoke))
}

async fn page(v: Visit) -> Answer {
    let caller = v.may("get /v1/partner/api-keys").await?;
    let org = caller.org.ok_or_else(no_page)?;
    let keys = v.state.identity().api_keys(Some(org), None, API_KEYS_MAX)?.into_iter().map(|key| {
        let has_expired = key.draft.expires_ms.is_some_and(|at| at <= v.state.now_ms());
        (ApiKeyView::of(key), has_expired)
    });
    v.render(&Page { v: &v, keys: keys.collect() })
}

async fn create(v: Visit, form: Form) -> Answer {
    let caller = v.may("post /v1/partner/api-keys").await?;
    if !form.flag("/scopes") {
        return Err(v.own_fault("/scopes", v.t("Tick at least one.")));
    }
    let body: ApiKeyBody = form.body(json!({
        "name": form.text("/name"),
        "scopes": form.all("/scopes"),
        "expires_at": form.optional("/expires_at").map(|day| format!("{day}T23:59:59Z")),
    }))?;
    let draft = body.check()?;
    let done = v.state.identity().add_api_key(&caller, &draft, form.key(&caller, &draft)?).await?;
    let usage =
        v.t("Your system sends it with every request, in the header Authorization: Bearer.");
    let (title, back) = (v.t("Your new API key"), form.action().to_owned());
    Secret { v: &v, title, secret: done.made.1, usage, back }.show()
}

async fn revoke(v: Visit, Id(id): Id<ApiKeyId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/partner/api-keys/{id}").await?;
    v.state.identity().revoke_api_key(&caller, id).await?;
    v.done(form.page(), v.t("The key is revoked."))
}

impl Page<'_> {
    fn scopes(&self) -> [(&'static str, &'static str); 5] {
        let v = self.v;
        [
            ("ari:read", v.t("Read availability and prices")),
            ("ari:write", v.t("Change availability and prices")),
            ("bookings:read", v.t("Read bookings and reports")),
            ("bookings:write", v.t("Make and change bookings")),
            ("catalogue:write", v.t("Change hotels, rooms and rate plans")),
        ]
    }

    fn rights(&self, key: &ApiKeyView) -> String {
        let has = |code: &str| key.scopes.iter().any(|scope| self.v.code(scope) == code);
        let labels =
            self.scopes().into_iter().filter(|(code, _)| has(code)).map(|(_, label)| label);
        labels.collect::<Vec<_>>().join(" · ")
    }
}
