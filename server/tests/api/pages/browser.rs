//! Enough of a browser to use forms: it keeps cookies, and follows no redirect.

use std::collections::BTreeMap;

use holdfast_server::client::{Client, Limits, Reply, Request};
use http::header;

use crate::api::described;
use crate::api::test_server::{TestServer, shown};

pub const PASSWORD: &str = "mango and sticky rice";

#[derive(Clone)]
pub struct Browser {
    client: Client,
    pub cookies: BTreeMap<String, String>,
}

impl Browser {
    pub fn at(url: &str) -> Self {
        Self::with(described::client(url, Limits::default()))
    }

    pub fn with(client: Client) -> Self {
        Self { client, cookies: BTreeMap::new() }
    }

    pub fn of(app: &TestServer) -> Self {
        Self::at(&format!("http://{}", app.server.http()))
    }

    /// The same cookies, sent to another node.
    pub fn moved(&self, url: &str) -> Self {
        Self { cookies: self.cookies.clone(), ..Self::at(url) }
    }

    pub async fn send(&mut self, request: Request) -> Reply {
        let cookies = self.cookies.iter().map(|(name, value)| format!("{name}={value}"));
        let request = request.header(header::COOKIE, cookies.collect::<Vec<_>>().join("; "));
        let request = request.header(header::ACCEPT, "text/html");
        let mut reply = self.client.send(&request).await.unwrap();
        while is_shed(&reply) {
            reply = self.client.send(&request).await.unwrap();
        }
        for line in cookies_of(&reply) {
            let (name, value) = line.split(';').next().unwrap().split_once('=').unwrap();
            if line.contains("Max-Age=0;") {
                self.cookies.remove(name);
            } else {
                self.cookies.insert(name.to_owned(), value.to_owned());
            }
        }
        reply
    }

    pub async fn get(&mut self, path: &str) -> Reply {
        self.send(Request::get(path)).await
    }

    /// The token of a form that was made for this browser.
    pub async fn token(&mut self) -> String {
        between(&shown(&self.get("/login").await), "name=\"_token\" value=\"", "\"").to_owned()
    }

    /// Posts a genuine form.
    pub async fn submit(&mut self, action: &str, fields: &[(&str, &str)]) -> Reply {
        let token = self.token().await;
        self.send(form(action, &token, fields)).await
    }

    /// Posts the form at `/login` or `/register`.
    pub async fn enter(&mut self, action: &str, email: &str) -> Reply {
        let reply = self.submit(action, &[("/email", email), ("/password", PASSWORD)]).await;
        assert_eq!(reply.status, 303, "{}", shown(&reply));
        reply
    }

    pub async fn is_signed_in(&mut self) -> bool {
        let reply = self.get("/login").await;
        assert_eq!(reply.status, 200, "{}", shown(&reply));
        shown(&reply).contains("action=\"/logout\"")
    }
}

/// A busy machine makes the node shed requests, which have then changed nothing.
fn is_shed(reply: &Reply) -> bool {
    let details = ["more to do than it gets done", "โหนดนี้มีงานมากเกินกว่าจะรับได้"];
    reply.status == 503 && details.iter().any(|detail| shown(reply).contains(detail))
}

pub fn form(action: &str, token: &str, fields: &[(&str, &str)]) -> Request {
    let mut body = form_urlencoded::Serializer::new(String::new());
    let body = body.append_pair("_token", token).extend_pairs(fields).finish();
    Request::post(action).bytes("application/x-www-form-urlencoded", body)
}

pub fn cookies_of(reply: &Reply) -> impl Iterator<Item = &str> {
    reply.headers.get_all(header::SET_COOKIE).iter().map(|line| line.to_str().unwrap())
}

pub fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let (_, rest) = text.split_once(start).unwrap_or_else(|| panic!("no {start} in {text}"));
    rest.split_once(end).unwrap().0
}
