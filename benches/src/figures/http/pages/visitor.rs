//! Prepares the measurement of pages: reads them as a browser does, and signs in.

use std::net::SocketAddr;

use anyhow::{Context, ensure};
use axum::http::header::{ACCEPT_ENCODING, ACCEPT_LANGUAGE, COOKIE, SET_COOKIE};
use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_server::random;
use tokio::runtime::{Builder, Runtime};

pub struct Visitor {
    runtime: Runtime,
    /// After signing in, it has the user's token for the API.
    client: Client,
    cookie: String,
}

impl Visitor {
    pub fn at(address: SocketAddr) -> anyhow::Result<Self> {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        let client = Client::new(&format!("http://{address}"), Limits::default())?;
        Ok(Self { runtime, client, cookie: String::new() })
    }

    pub fn sign_in(&mut self, email: &str, password: &str) -> anyhow::Result<()> {
        let page = self.send(Request::get("/login"))?;
        self.cookie = cookies(&page);
        let token = between(str::from_utf8(&page.body)?, r#"name="_token" value=""#, "\"")?;
        let form = format!("_token={token}&/email={email}&/password={password}");
        let form = Request::post("/login").bytes("application/x-www-form-urlencoded", form);
        self.cookie = cookies(&self.send(form)?);

        let body = format!(r#"{{"email":"{email}","password":"{password}"}}"#);
        let tokens = self.send(Request::post("/v1/auth/token").bytes("application/json", body))?;
        self.client = self.client.with_token(&tokens.field("access_token").context("no token")?)?;
        Ok(())
    }

    pub fn text(&self, path: &str) -> anyhow::Result<String> {
        Ok(String::from_utf8(self.send(Request::get(path))?.body.into())?)
    }

    /// The size of the body that a browser gets.
    pub fn sent_bytes(&self, path: &str) -> anyhow::Result<usize> {
        Ok(self.send(Request::get(path).header(ACCEPT_ENCODING, "gzip"))?.body.len())
    }

    /// What follows the path in a browser's request.
    pub fn head(&self) -> String {
        format!(
            " HTTP/1.1\r\nHost: localhost\r\nAccept: text/html\r\nAccept-Language: th\r\n\
             Accept-Encoding: gzip\r\nCookie: {}\r\n\r\n",
            self.cookie
        )
    }

    pub fn request(&self, path: &str) -> Vec<u8> {
        format!("GET {path}{}", self.head()).into_bytes()
    }

    /// Creates something through the API; returns its id.
    pub fn create(&self, path: &str, body: String) -> anyhow::Result<String> {
        let request = Request::post(path).key(random::bits().to_string());
        self.send(request.bytes("application/json", body))?.field("id").context("no id")
    }

    pub fn write_nights(&self, lines: String) -> anyhow::Result<()> {
        let request = Request::post("/v1/ari?source=bench").bytes("application/x-ndjson", lines);
        let reply = self.send(request)?;
        let summary = str::from_utf8(&reply.body)?.lines().last().unwrap_or_default();
        ensure!(summary.contains(r#""rejected":0,"complete":true"#), "{summary}");
        Ok(())
    }

    fn send(&self, request: Request) -> anyhow::Result<Reply> {
        let request = request.header(ACCEPT_LANGUAGE, "th").header(COOKIE, &self.cookie);
        let reply = self.runtime.block_on(self.client.send(&request))?;
        ensure!(reply.status < 400, "{}: {}", request.path(), reply.refusal());
        Ok(reply)
    }
}

/// Those that a reply sets, as a request sends them.
fn cookies(reply: &Reply) -> String {
    let lines = reply.headers.get_all(SET_COOKIE).iter().filter_map(|line| line.to_str().ok());
    Vec::from_iter(lines.filter_map(|line| line.split(';').next())).join("; ")
}

pub fn between<'a>(text: &'a str, start: &str, end: &str) -> anyhow::Result<&'a str> {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    Ok(found.with_context(|| format!("the page lacks {start}…{end}"))?.0)
}
