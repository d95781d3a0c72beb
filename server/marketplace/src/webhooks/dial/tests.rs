//! The dialer against listeners on this machine, with names that the tests resolve.

use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::io::AsyncWriteExt;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;

use super::*;

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const DONE: &str = "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok";

async fn listen(start: &str) -> (TcpListener, Url) {
    let listener = TcpListener::bind((HERE, 0)).await.unwrap();
    let url = format!("{start}:{}/", listener.local_addr().unwrap().port());
    (listener, Url::parse(&url).unwrap())
}

async fn answer(socket: &mut (impl AsyncRead + AsyncWrite + Unpin), text: &str) -> io::Result<()> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        head.push(socket.read_u8().await?);
    }
    socket.write_all(text.as_bytes()).await?;
    socket.flush().await
}

/// What becomes of a request that is answered with `text`, and then with `endless` for ever.
async fn answered(text: &str, endless: &str) -> (Result<u16, Failure>, bool) {
    let (listener, url) = listen("http://127.0.0.1").await;
    let receiver = async {
        let (mut socket, _) = listener.accept().await.unwrap();
        let _ = answer(&mut socket, text).await;
        while !endless.is_empty() && socket.write_all(endless.as_bytes()).await.is_ok() {}
        socket
    };
    let sender = async {
        let mut connection = Dialer::new(true).connect(&url, ()).await.unwrap();
        (connection.send(Request::default()).await, connection.again().await.is_some())
    };
    tokio::join!(sender, receiver).0
}

#[tokio::test]
async fn a_name_with_a_private_address_is_not_called() {
    let (listener, url) = listen("https://pms.example").await;
    let only = Dialer { resolve: |_| Ok(vec![HERE]), ..Dialer::new(false) };
    let also = Dialer { resolve: |_| Ok(vec![HERE, [11, 0, 0, 0].into()]), ..Dialer::new(false) };
    for dialer in [only, also] {
        assert!(dialer.allows(&url));
        tokio::select! {
            refused = dialer.connect(&url, ()) => assert_eq!(refused.err(), Some(Failure::Forbidden)),
            _ = listener.accept() => panic!("it was called"),
        }
    }
    assert!(listener.into_std().unwrap().accept().is_err());
}

#[tokio::test]
async fn a_connection_goes_to_an_address_of_its_only_lookup() {
    static LOOKUPS: AtomicUsize = AtomicUsize::new(0);
    // Relaxed: only a count. Nothing listens at the first address.
    let resolve = |_: &str| match LOOKUPS.fetch_add(1, Ordering::Relaxed) {
        0 => Ok(vec![[127, 0, 0, 2].into(), HERE]),
        _ => Ok(Vec::new()),
    };
    let dialer = Dialer { resolve, ..Dialer::new(true) };
    let (listener, url) = listen("http://pms.invalid").await;
    let _connection = dialer.connect(&url, ()).await.unwrap();
    listener.accept().await.unwrap();
    assert_eq!(LOOKUPS.load(Ordering::Relaxed), 1);
    assert_eq!(dialer.connect(&url, ()).await.err(), Some(Failure::Dns));
}

#[tokio::test]
async fn tls_needs_a_trusted_certificate_for_the_name() {
    let made = rcgen::generate_simple_self_signed(["pms.example".to_owned()]).unwrap();
    let certificates = vec![made.cert.der().clone()];
    let key = PrivateKeyDer::try_from(made.signing_key.serialize_der()).unwrap();
    let config = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()));
    let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let config = config.with_single_cert(certificates.clone(), key).unwrap();
    let acceptor = TlsAcceptor::from(Arc::new(config));
    for (start, roots, expected) in [
        ("https://pms.example", certificates.clone(), Ok(200)),
        ("https://other.example", certificates, Err(Failure::Tls)),
        ("https://pms.example", Vec::new(), Err(Failure::Tls)),
    ] {
        let (listener, url) = listen(start).await;
        let tls = Tls::trusting(roots);
        let dialer = Dialer { resolve: |_| Ok(vec![HERE]), tls, ..Dialer::new(true) };
        let receiver = async {
            let mut socket = acceptor.accept(listener.accept().await?.0).await?;
            answer(&mut socket, DONE).await.map(|()| socket)
        };
        let sender = async { dialer.connect(&url, ()).await?.send(Request::default()).await };
        assert_eq!(tokio::join!(sender, receiver).0, expected, "{start}");
    }
}

#[tokio::test]
async fn an_endless_answer_is_cut_off_and_a_redirect_is_a_failure() {
    assert_eq!(answered(DONE, "").await, (Ok(200), true));
    let filler = "a".repeat(4_096);
    assert_eq!(answered("HTTP/1.1 200 OK\r\n\r\n", &filler).await, (Ok(200), false));
    let silent = "HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n";
    assert_eq!(answered(silent, "").await, (Ok(200), false));
    assert_eq!(answered("HTTP/1.1 200 OK\r\na: ", &filler).await.0, Err(Failure::Connection));
    assert_eq!(answered("hello\r\n\r\n", "").await.0, Err(Failure::Protocol));
    let moved = "HTTP/1.1 307 \r\nlocation: /other\r\nretry-after: 7\r\ncontent-length: 0\r\n\r\n";
    let failure = Failure::Status { status: 307, retry_after_s: 7 };
    assert_eq!(answered(moved, "").await.0, Err(failure));
}
