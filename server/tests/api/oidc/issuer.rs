//! An issuer that does what a test says: it signs with ES256, changes its keys, fails, and counts
//! requests.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpSocket, TcpStream};

pub const DISCOVERY: &str = "/.well-known/openid-configuration";
pub const KEYS: &str = "/keys";

/// It ends with the test's runtime.
pub struct Issuer {
    pub url: String,
    paths: Arc<Paths>,
}

/// The answer, the number of requests and the body of the last, by path.
type Paths = Mutex<HashMap<String, (Answer, usize, String)>>;

#[derive(Clone, Default)]
pub enum Answer {
    Body(u16, String),
    #[default]
    Close,
    Silence,
}

impl Issuer {
    pub fn start(keys: &[&Key]) -> Self {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
        let listener = socket.listen(128).unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let discovery = json!({"issuer": url, "jwks_uri": format!("{url}{KEYS}")});
        let issuer = Self { url, paths: Arc::default() };
        issuer.answer(DISCOVERY, Answer::Body(200, discovery.to_string()));
        issuer.publish(keys);
        let paths = Arc::clone(&issuer.paths);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, Arc::clone(&paths)));
            }
        });
        issuer
    }

    /// A node's configuration for it.
    pub fn lines(&self) -> String {
        format!("issuer = '{}'\naudience = ['web', 'app']", self.url)
    }

    pub fn publish(&self, keys: &[&Key]) {
        self.answer(KEYS, Answer::Body(200, Key::set(keys)));
    }

    pub fn answer(&self, path: &str, answer: Answer) {
        self.paths.lock().unwrap().entry(path.to_owned()).or_default().0 = answer;
    }

    pub fn requests(&self, path: &str) -> usize {
        self.paths.lock().unwrap()[path].1
    }

    pub fn last_body(&self, path: &str) -> String {
        self.paths.lock().unwrap()[path].2.clone()
    }

    /// The claims of a guest.
    pub fn claims(&self) -> Value {
        json!({
            "iss": self.url, "aud": "app", "sub": "ann", "exp": u32::MAX,
            "cognito:groups": ["guest"],
        })
    }

    pub fn token(&self, key: &Key) -> String {
        key.sign(&key.header(), &self.claims())
    }
}

async fn serve(mut stream: TcpStream, paths: Arc<Paths>) -> Option<()> {
    let mut lines = BufReader::new(&mut stream).lines();
    let path = lines.next_line().await.ok()??.split(' ').nth(1)?.to_owned();
    let mut length = 0;
    while let Some((name, value)) = lines.next_line().await.ok()??.split_once(':') {
        if name.eq_ignore_ascii_case("content-length") {
            length = value.trim().parse().ok()?;
        }
    }
    let mut sent = vec![0; length];
    lines.into_inner().read_exact(&mut sent).await.ok()?;
    let answer = paths.lock().unwrap().get_mut(&path).map(|(answer, requests, body)| {
        *body = String::from_utf8_lossy(&sent).into_owned();
        *requests += 1;
        answer.clone()
    })?;
    match answer {
        Answer::Body(status, body) => {
            let reply = format!("HTTP/1.1 {status} \r\nconnection: close\r\n\r\n{body}");
            stream.write_all(reply.as_bytes()).await.ok()
        }
        Answer::Close => None,
        Answer::Silence => std::future::pending().await,
    }
}

pub struct Key {
    id: String,
    pair: EcdsaKeyPair,
}

impl Key {
    pub fn new(id: &str) -> Self {
        let random = SystemRandom::new();
        let secret = EcdsaKeyPair::generate_pkcs8(&ES256, &random).unwrap();
        let pair = EcdsaKeyPair::from_pkcs8(&ES256, secret.as_ref(), &random).unwrap();
        Self { id: id.to_owned(), pair }
    }

    /// The JWK set of these keys.
    pub fn set(keys: &[&Self]) -> String {
        let keys = keys.iter().map(|key| {
            let point = key.pair.public_key().as_ref();
            let [x, y] = [&point[1..33], &point[33..]].map(|it| URL_SAFE_NO_PAD.encode(it));
            json!({"kty": "EC", "crv": "P-256", "kid": key.id, "x": x, "y": y})
        });
        json!({"keys": keys.collect::<Vec<_>>()}).to_string()
    }

    pub fn header(&self) -> Value {
        json!({"alg": "ES256", "kid": self.id})
    }

    pub fn sign(&self, header: &Value, claims: &Value) -> String {
        let signed = [header, claims].map(|it| URL_SAFE_NO_PAD.encode(it.to_string())).join(".");
        let signature = self.pair.sign(&SystemRandom::new(), signed.as_bytes()).unwrap();
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
    }
}
