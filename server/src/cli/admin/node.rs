//! Requests to the operations listener of a node.

use holdfast_api::ops::progress::Written;
use holdfast_client::{Client, Limits, Request};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::target::Target;
use crate::limits::{BACKUP_CALL_MAX, PROGRESS_DRAW_EVERY};

pub async fn ask<T: DeserializeOwned>(client: &Client, request: Request) -> anyhow::Result<T> {
    Ok(client.send(&request).await?.ok()?)
}

/// Reads `/v1/ops/{what}`; the fields of `query` that are set become its parameters.
pub async fn get<T: DeserializeOwned>(
    client: &Client,
    what: &str,
    query: &impl Serialize,
) -> anyhow::Result<T> {
    let query = serde_json::to_value(query)?;
    let given = query.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    let pairs = given.map(|(name, it)| (name, it.as_str().map_or(it.to_string(), str::to_owned)));
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
    ask(client, Request::get(format!("/v1/ops/{what}?{query}"))).await
}

/// The items of all pages of a list.
pub async fn all(client: &Client, list: &str, mut query: Value) -> anyhow::Result<Value> {
    let mut items = Vec::new();
    loop {
        let mut page: Value = get(client, list, &query).await?;
        items.extend(page["items"].as_array().into_iter().flatten().cloned());
        query["cursor"] = page["next_cursor"].take();
        if query["cursor"].is_null() {
            return Ok(json!({"items": items}));
        }
    }
}

/// Makes a request that may take hours, and reports what the node has written meanwhile.
pub async fn ask_patiently<T: DeserializeOwned>(
    target: &Target,
    request: Request,
    report: impl Fn(Written),
) -> anyhow::Result<T> {
    let client = target.client_with(Limits { request: BACKUP_CALL_MAX, ..Limits::default() })?;
    let look = async || {
        tokio::time::sleep(PROGRESS_DRAW_EVERY).await;
        get(&client, "progress", &()).await
    };
    let mut answer = std::pin::pin!(ask(&client, request));
    loop {
        tokio::select! {
            answer = &mut answer => return answer,
            // If the node fails, the answer says so.
            written = look() => written.into_iter().for_each(&report),
        }
    }
}
