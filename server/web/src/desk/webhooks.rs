//! The webhooks of an organisation, for its owners, with their secrets and delivery logs.
//!
//! A form offers families of events. Single types that were chosen through the API are kept.

use holdfast_contract::page::Page as Listed;
use holdfast_contract::webhook::{
    DeliveryView, Status, WebhookBody, WebhookId, WebhookPatch, WebhookView,
};

use super::secret::Secret;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/webhooks.html")]
struct List<'a> {
    v: &'a Visit,
    webhooks: Listed<WebhookView>,
}

#[derive(Template)]
#[template(path = "desk/webhook.html")]
struct One<'a> {
    v: &'a Visit,
    webhook: &'a WebhookView,
    deliveries: Listed<DeliveryView>,
}

pub fn router() -> Router {
    let back = async |v: Visit, Id(id): Id<WebhookId>| v.see(address(id));
    Router::new()
        .route("/partner/webhooks", get(list).post(create))
        .route("/partner/webhooks/{id}", get(one).post(change))
        .route("/partner/webhooks/{id}/rotate", get(back).post(rotate))
        .route("/partner/webhooks/{id}/send", post(send))
        .route("/partner/webhooks/{id}/status", post(set_status))
        .route("/partner/webhooks/{id}/remove", post(remove))
}

fn address(id: impl std::fmt::Display) -> String {
    format!("/partner/webhooks/{id}")
}

async fn list(v: Visit) -> Answer {
    let caller = v.may("get /v1/webhooks").await?;
    let webhooks = v.state.webhooks().list(&caller, &v.query(&["cursor"])?)?;
    v.render(&List { v: &v, webhooks })
}

async fn one(v: Visit, Id(id): Id<WebhookId>) -> Answer {
    let caller = v.may("get /v1/webhooks/{id}/deliveries").await?;
    let webhook = v.state.webhooks().read(&caller, id)?;
    let deliveries = v.state.webhooks().deliveries(&caller, id, &v.query(&["cursor"])?)?;
    v.render(&One { v: &v, webhook: &webhook, deliveries })
}

async fn create(v: Visit, form: Form) -> Answer {
    let caller = v.may("post /v1/webhooks").await?;
    let draft =
        WebhookBody { url: form.text("/url").to_owned(), types: types(&v, &form)? }.check()?;
    let done =
        v.state.webhooks().add(&caller, &draft, form.key(&caller, &draft.meaning())?).await?;
    show_secret(&v, done.made)
}

async fn rotate(v: Visit, Id(id): Id<WebhookId>, form: Form) -> Answer {
    let caller = v.may("post /v1/webhooks/{id}/rotate-secret").await?;
    let done = v.state.webhooks().rotate(&caller, id, form.key(&caller, &())?).await?;
    show_secret(&v, done.made)
}

async fn change(v: Visit, Id(id): Id<WebhookId>, form: Form) -> Answer {
    let caller = v.may("patch /v1/webhooks/{id}").await?;
    // Naming the address makes the webhook forget its failures.
    let before = v.state.webhooks().read(&caller, id)?.url;
    let url = Some(form.text("/url").to_owned()).filter(|url| *url != before);
    let amendment = WebhookPatch { url, types: Some(types(&v, &form)?), status: None }.check()?;
    v.state.webhooks().amend(&caller, (id, Some(form.version()?)), &amendment).await?;
    v.done(address(id), v.t("The webhook is saved."))
}

async fn set_status(v: Visit, Id(id): Id<WebhookId>, form: Form) -> Answer {
    let caller = v.may("patch /v1/webhooks/{id}").await?;
    let patch: WebhookPatch = form.body(json!({"status": form.text("/status")}))?;
    v.state.webhooks().amend(&caller, (id, None), &patch.check()?).await?;
    v.done(address(id), v.t("The webhook is saved."))
}

/// Sends the message `delivery` again, or without one a test.
async fn send(v: Visit, Id(id): Id<WebhookId>, form: Form) -> Answer {
    let delivery = form.optional("delivery");
    let operation = match delivery {
        Some(_) => "post /v1/webhooks/{id}/deliveries/{delivery}/redeliver",
        None => "post /v1/webhooks/{id}/test",
    };
    let caller = v.may(operation).await?;
    let again = delivery.map(str::parse).transpose().map_err(|_| Problem::not_found("delivery"))?;
    v.state.webhooks().request(&caller, (id, again), form.key(&caller, &delivery)?).await?;
    v.done(address(id), v.t("The message is on its way. Refresh the log to see the result."))
}

async fn remove(v: Visit, Id(id): Id<WebhookId>) -> Answer {
    let caller = v.may("delete /v1/webhooks/{id}").await?;
    v.state.webhooks().remove(&caller, id).await?;
    v.done("/partner/webhooks", v.t("The webhook is removed."))
}

fn types(v: &Visit, form: &Form) -> Result<Vec<String>, Problem> {
    if !form.flag("/types") {
        return Err(v.own_fault("/types", v.t("Tick at least one.")));
    }
    Ok(form.all("/types").into_iter().map(str::to_owned).collect())
}

fn show_secret(v: &Visit, webhook: WebhookView) -> Answer {
    let usage = v.t(
        "Your system checks the signature of each message with it, as Standard Webhooks describes.",
    );
    let title = v.t("The webhook's signing secret");
    Secret { v, title, secret: webhook.secret, usage, back: address(webhook.id) }.show()
}

fn families(v: &Visit) -> [(&'static str, &'static str); 10] {
    [
        ("booking.*", v.t("Bookings")),
        ("hold.*", v.t("Rooms on hold")),
        ("waitlist.*", v.t("Waitlist")),
        ("block.*", v.t("Group blocks")),
        ("inventory.*", v.t("Availability and prices")),
        ("hotel.*", v.t("Hotels")),
        ("room_type.*", v.t("Room types")),
        ("rate_plan.*", v.t("Rate plans")),
        ("promo.*", v.t("Promotions")),
        ("moderation.*", v.t("Reviews of your changes")),
    ]
}

fn events(v: &Visit, webhook: &WebhookView) -> String {
    let families = families(v);
    let labels = webhook.types.iter().map(|name| {
        families.iter().find(|(family, _)| family == name).map_or(name.as_str(), |(_, label)| label)
    });
    labels.collect::<Vec<_>>().join(" · ")
}

/// The label of the webhook's status, and the class of its badge.
fn badge(v: &Visit, webhook: &WebhookView) -> (String, &'static str) {
    match (webhook.status, &webhook.failing_since) {
        (Status::Active, Some(_)) => (v.t("Failing").to_owned(), "bad"),
        (Status::Active, None) => (v.status("webhook", webhook.status), "good"),
        (Status::Disabled, _) => (v.status("webhook", webhook.status), "over"),
    }
}

impl One<'_> {
    fn action(&self, step: &str) -> String {
        format!("{}/{step}", address(&self.webhook.id))
    }

    fn choices(&self) -> Vec<(&str, &str)> {
        let mut choices: Vec<(&str, &str)> = families(self.v).into();
        let single =
            self.webhook.types.iter().filter(|name| !choices.iter().any(|it| it.0 == *name));
        let single: Vec<_> = single.map(|name| (name.as_str(), name.as_str())).collect();
        choices.extend(single);
        choices
    }

    fn trouble(&self) -> Option<String> {
        let (v, webhook) = (self.v, self.webhook);
        Some(match webhook.disabled_reason {
            Some("failing") => {
                v.t("It was turned off because nothing could be delivered for days.").to_owned()
            }
            Some("gone") => {
                v.t("It was turned off because your server answered 410 Gone.").to_owned()
            }
            Some(_) => return None,
            None => v
                .t("Nothing has been delivered since {0}. The next attempt is on {1}.")
                .with(v.moment(webhook.failing_since.as_ref()?))
                .with(v.moment(webhook.next_attempt_at.as_ref()?)),
        })
    }

    fn result(&self, delivery: &DeliveryView) -> String {
        let v = self.v;
        let why = match (delivery.response_status, delivery.error) {
            (Some(status), _) => return format!("HTTP {status}"),
            (_, Some("timeout")) => v.t("No answer in time"),
            (_, Some("dns")) => v.t("The host was not found"),
            (_, Some("address_forbidden")) => v.t("The address is not public"),
            (_, Some("connection")) => v.t("No connection"),
            (_, Some("tls")) => v.t("The secure connection failed"),
            (_, Some("event_gone")) => v.t("The event is no longer kept"),
            _ => v.t("The answer could not be read"),
        };
        why.to_owned()
    }
}
