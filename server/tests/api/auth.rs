//! The key that tokens are signed with. The tests in `writes` check who may call which endpoint.

use holdfast_server::client::Request;
use serde_json::Value;

use crate::api::test_server::TestServer;

#[tokio::test]
async fn the_published_key_is_the_one_that_signs() {
    let app = TestServer::open().await;
    let reply = app.anyone().send(&Request::get("/.well-known/jwks.json")).await.unwrap();
    let keys: Value = reply.ok().unwrap();
    assert_eq!(keys["keys"][0]["crv"], "Ed25519");
    assert_eq!(keys["keys"][0]["alg"], "EdDSA");
    let token = app.token(holdfast_server::auth::Role::Guest, "g");
    let header = token.split('.').next().unwrap();
    use base64::Engine as _;
    let header = base64::engine::general_purpose::URL_SAFE_NO_PAD.decode(header).unwrap();
    let header: Value = serde_json::from_slice(&header).unwrap();
    assert_eq!(header["kid"], keys["keys"][0]["kid"]);
    app.server.shutdown().await;
}
