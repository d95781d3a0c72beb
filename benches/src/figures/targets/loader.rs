//! One connection that creates hotels through the API.

use std::net::SocketAddr;

use anyhow::{Context, ensure};

use super::{post, text_field};
use crate::http_load::Wire;

pub struct Loader {
    wire: Wire,
    partner: String,
    admin: String,
    number: u32,
    /// Numbers the idempotency keys and the bulk lines.
    pub sent: u64,
}

impl Loader {
    /// With the tokens of a partner and an admin. No two loaders of a partner have the same number.
    pub async fn connect(
        address: SocketAddr,
        [partner, admin]: [String; 2],
        number: u32,
    ) -> std::io::Result<Self> {
        Ok(Self { wire: Wire::connect(address).await?, partner, admin, number, sent: 0 })
    }

    /// Writes the nights of a new hotel, and puts it on sale.
    pub async fn open(&mut self, hotel: &str, lines: &[String]) -> anyhow::Result<()> {
        let path = format!("/v1/ari?source=loader-{}", self.number);
        let request = self.request(&path, &(lines.join("\n") + "\n"));
        let results = self.send(&request.replacen("/json", "/x-ndjson", 1)).await?;
        ensure!(results.contains(r#""stale":0,"rejected":0,"complete":true"#), "{results}");
        self.create(&format!("/v1/hotels/{hotel}/submit"), "").await?;
        self.create(&format!("/v1/admin/hotels/{hotel}/approve"), "").await.map(drop)
    }

    /// Returns the id in the reply.
    pub async fn create(&mut self, path: &str, body: &str) -> anyhow::Result<String> {
        let request = self.request(path, body);
        let reply = self.send(&request).await?;
        Ok(text_field(&reply, "id").context("a reply without an id")?.to_owned())
    }

    fn request(&mut self, path: &str, body: &str) -> String {
        self.sent += 1;
        let token = if path.starts_with("/v1/admin") { &self.admin } else { &self.partner };
        let key = format!("loader-{}-{}", self.number, self.sent);
        post(path, &format!("authorization: Bearer {token}\r\nidempotency-key: {key}\r\n"), body)
    }

    async fn send(&mut self, request: &str) -> anyhow::Result<String> {
        let (status, reply) = self.wire.send(request.as_bytes()).await?;
        ensure!((200..300).contains(&status), "the catalogue was refused with {status}: {reply}");
        Ok(reply)
    }
}
