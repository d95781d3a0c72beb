//! The client against listeners on this machine.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::*;

/// The response of a server that answers one request with `text`.
async fn response_of(text: &'static str) -> Response {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = Url::parse(&format!("http://{}/", listener.local_addr().unwrap())).unwrap();
    tokio::spawn(async move {
        let (mut socket, _) = listener.accept().await.unwrap();
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            head.push(socket.read_u8().await.unwrap());
        }
        socket.write_all(text.as_bytes()).await.unwrap();
    });
    let client = LazyClient::new(None).for_url(&url).await.unwrap().clone();
    client.get(url).send().await.unwrap()
}

#[tokio::test]
async fn a_redirect_is_not_followed() {
    let moved = "HTTP/1.1 307 Moved\r\nlocation: /other\r\ncontent-length: 0\r\n\r\n";
    assert_eq!(response_of(moved).await.status().as_u16(), 307);
}

#[tokio::test]
async fn a_body_is_read_up_to_its_limit() {
    let text = "HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nfour";
    assert_eq!(read_body(&mut response_of(text).await, 4).await.unwrap(), b"four");
    let error = read_body(&mut response_of(text).await, 3).await.unwrap_err();
    assert_eq!(error.to_string(), "it is larger than 3 bytes");
}

#[test]
fn only_https_needs_a_certificate_to_trust() {
    let no_certificates = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml"));
    let options = Options { authorities: Some(no_certificates), ..Options::default() };
    assert!(build("http://127.0.0.1", options).is_ok());
    let error = build("HTTPS://127.0.0.1", options).unwrap_err();
    assert_eq!(error.to_string(), "found no certificate to trust");
}
