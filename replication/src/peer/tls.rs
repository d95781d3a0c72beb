//! Mutual TLS: both nodes show a certificate for their node id, or the wildcard for all ids, signed
//! by the cluster's own authority (ADR 0058).
//!
//! TLS 1.3 only. The files are read again for each new connection. **Invariants**: no data is
//! exchanged with a node whose certificate does not cover its id, and unusable files never replace
//! working certificates.

use std::io;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use tokio_rustls::rustls::client::Resumption;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::link::{Dial, Io};
use super::listen::Accepted;
use super::pem::{Pem, PemError};
use super::tcp::{Accept, connect};
use crate::member::NO_ID;
use crate::runtime::{self, TcpStream};

/// The DNS name of a certificate that serves every node.
pub const WILDCARD_NAME: &str = "*.holdfast.internal";

/// The certificates of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TlsFiles {
    /// The authorities that sign the certificates of all nodes.
    pub authority: Pem,
    /// This node's certificate, for the name that [`node_name`] gives or for [`WILDCARD_NAME`],
    /// followed by intermediate certificates up to the authority.
    pub certificate: Pem,
    pub key: Pem,
}

/// Why certificates cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error(transparent)]
    Pem(#[from] PemError),
    #[error("the certificates do not fit together: {0}")]
    Config(String),
}

/// The DNS name that a node's certificate must have among its alternative names.
#[must_use]
pub fn node_name(node: u64) -> String {
    format!("node-{node}.holdfast.internal")
}

/// The contents of the authority, the certificate and the key.
type Contents = [Vec<u8>; 3];

/// Both ends of connections, with one set of certificates.
#[derive(Clone)]
struct Ends {
    connector: TlsConnector,
    acceptor: TlsAcceptor,
}

impl TlsFiles {
    /// Checks that `node` could start with them; 0 stands for a node with autopilot.
    pub fn check(&self, node: u64) -> Result<(), TlsError> {
        Tls::read(self, node).map(drop)
    }

    /// Checks that a running `node` would take them in place of its present ones.
    pub fn check_renewal(&self, node: u64) -> Result<(), TlsError> {
        self.ends(&self.contents()?, node, Some(UnixTime::now())).map(drop)
    }

    fn contents(&self) -> Result<Contents, PemError> {
        Ok([self.authority.read()?, self.certificate.read()?, self.key.read()?])
    }

    /// With `valid_at`, the node's own authority must accept its certificate at that time.
    fn ends(
        &self,
        contents: &Contents,
        node: u64,
        valid_at: Option<UnixTime>,
    ) -> Result<Ends, TlsError> {
        let [authority, chain, key] = contents;
        let authority = self.authority.certificates(authority)?;
        let chain = self.certificate.certificates(chain)?;
        let key = self.key.private_key(key)?;
        let mut roots = RootCertStore::empty();
        for certificate in authority {
            roots.add(certificate).map_err(|error| self.authority.unusable(error))?;
        }
        let Some((own, intermediates)) = chain.split_first().filter(|(own, _)| is_for(own, node))
        else {
            let cause = match node {
                NO_ID => {
                    format!("autopilot gives the ids, so it must be made out to {WILDCARD_NAME}")
                }
                _ => format!("it is not made out to {}, this node's name", node_name(node)),
            };
            return Err(self.certificate.unusable(cause).into());
        };
        let (roots, provider) = (Arc::new(roots), Arc::new(ring::default_provider()));
        let verifier =
            WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone()).build();
        let verifier = verifier.map_err(|error| TlsError::Config(error.to_string()))?;
        if let Some(now) = valid_at {
            let verified = verifier.verify_client_cert(own, intermediates, now);
            verified.map_err(|error| self.certificate.unusable(error))?;
        }
        let fit = |error: tokio_rustls::rustls::Error| TlsError::Config(error.to_string());
        let mut server = ServerConfig::builder_with_provider(provider.clone())
            .with_protocol_versions(&[&TLS13])
            .map_err(fit)?
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain.clone(), key.clone_key())
            .map_err(fit)?;
        let mut client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .map_err(fit)?
            .with_root_certificates(roots)
            .with_client_auth_cert(chain, key)
            .map_err(fit)?;
        // A resumed session shows no certificate, so it would hide that one has expired.
        server.send_tls13_tickets = 0;
        client.resumption = Resumption::disabled();
        Ok(Ends { connector: Arc::new(client).into(), acceptor: Arc::new(server).into() })
    }
}

/// Encrypted connections, outgoing and incoming.
#[derive(Clone)]
pub(crate) struct Tls(Arc<Mutex<Loaded>>);

/// The certificates in use.
struct Loaded {
    files: TlsFiles,
    node: u64,
    contents: Contents,
    ends: Ends,
    /// Whether the files are unusable at present, which has been logged.
    is_failing: bool,
}

impl Tls {
    pub fn read(files: &TlsFiles, node: u64) -> Result<Self, TlsError> {
        let contents = files.contents()?;
        let ends = files.ends(&contents, node, None)?;
        let loaded = Loaded { files: files.clone(), node, contents, ends, is_failing: false };
        Ok(Self(Arc::new(Mutex::new(loaded))))
    }

    /// The ends for a new connection.
    async fn ends(&self) -> io::Result<Ends> {
        let loaded = self.0.clone();
        let ends = runtime::spawn_blocking(move || loaded.lock().current()).await;
        ends.map_err(io::Error::other)
    }
}

impl Loaded {
    fn current(&mut self) -> Ends {
        let reloaded = self.reload();
        if let Err(error) = &reloaded
            && !self.is_failing
        {
            tracing::error!(
                %error,
                "the new certificates of cluster.tls cannot be used: the old ones stay in use. \
                 Guests are not affected until they expire. Correct the files"
            );
        }
        self.is_failing = reloaded.is_err();
        self.ends.clone()
    }

    fn reload(&mut self) -> Result<(), TlsError> {
        let contents = self.files.contents()?;
        if contents != self.contents {
            // A certificate that has expired, or precedes its authority, would cut this node off.
            self.ends = self.files.ends(&contents, self.node, Some(UnixTime::now()))?;
            self.contents = contents;
            tracing::info!(certificate = %self.files.certificate, "loaded new node certificates");
        }
        Ok(())
    }
}

/// Whether a certificate is for `node`. Its signature must have been verified.
pub(super) fn is_for(certificate: &CertificateDer<'_>, node: u64) -> bool {
    let Ok(name) = ServerName::try_from(node_name(node)) else { return false };
    webpki::EndEntityCert::try_from(certificate)
        .is_ok_and(|certificate| certificate.verify_is_valid_for_subject_name(&name).is_ok())
}

impl Dial for Tls {
    fn dial<'a>(&'a self, to: u64, address: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Io>>> {
        Box::pin(async move {
            // Verify the node's name, not its address: whoever answers there must be the
            // expected node.
            let name = ServerName::try_from(node_name(to)).map_err(io::Error::other)?;
            let socket = connect(address).await?;
            let Ends { connector, .. } = self.ends().await?;
            let stream = connector.connect(name, socket).await?;
            Ok(Box::new(stream) as Box<dyn Io>)
        })
    }
}

impl Accept for Tls {
    fn accept(&self, stream: TcpStream) -> BoxFuture<'static, io::Result<Accepted>> {
        let tls = self.clone();
        Box::pin(async move {
            let Ends { acceptor, .. } = tls.ends().await?;
            let stream = acceptor.accept(stream).await?;
            let shown = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
            let certificate = shown.cloned().map(CertificateDer::into_owned);
            let certificate = certificate.ok_or_else(|| io::Error::other("no certificate"))?;
            Ok(Accepted { io: Box::new(stream), certificate: Some(certificate) })
        })
    }
}

#[cfg(all(test, not(holdfast_sim)))]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
    use tempfile::TempDir;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    struct Authority {
        issuer: Issuer<'static, KeyPair>,
        pem: String,
        dir: TempDir,
    }

    impl Authority {
        fn new() -> Self {
            let mut params = CertificateParams::new(Vec::new()).expect("no names");
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            let key = KeyPair::generate().expect("a key");
            let pem = params.self_signed(&key).expect("signed").pem();
            let dir = tempfile::tempdir().expect("a directory");
            Self { issuer: Issuer::new(params, key), pem, dir }
        }

        /// Files of a node whose certificate is made out to `name`.
        fn files(&self, name: &str) -> TlsFiles {
            let key = KeyPair::generate().expect("a key");
            let params = CertificateParams::new(vec![name.to_owned()]).expect("a name");
            let signed = params.signed_by(&key, &self.issuer).expect("signed");
            let put = |suffix: &str, text: String| {
                let path = self.dir.path().join(format!("{name}{suffix}"));
                std::fs::write(&path, text).expect("written");
                Pem::File(path)
            };
            TlsFiles {
                authority: put(".ca", self.pem.clone()),
                certificate: put(".crt", signed.pem()),
                key: put(".key", key.serialize_pem()),
            }
        }

        fn node(&self, node: u64) -> Tls {
            Tls::read(&self.files(&node_name(node)), node).expect("readable")
        }
    }

    /// Connects `client` to `server`, where it expects node two. Returns the result of each side.
    async fn meet(client: &Tls, server: &Tls) -> (io::Result<()>, io::Result<Accepted>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound").to_string();
        let answered = async {
            let (stream, _) = listener.accept().await.expect("accepted");
            let mut accepted = server.accept(stream).await?;
            accepted.io.write_all(b"hi").await?;
            Ok(accepted)
        };
        let dialled = async {
            let mut io = client.dial(2, &address).await?;
            // With TLS 1.3 a client learns only now whether its certificate was accepted.
            io.read_exact(&mut [0; 2]).await.map(drop)
        };
        tokio::join!(dialled, answered)
    }

    #[tokio::test]
    async fn every_connection_checks_the_certificates() {
        let Ends { connector, acceptor } = Authority::new().node(2).ends().await.unwrap();
        for _ in 0..2 {
            let (near, far) = tokio::io::duplex(65_536);
            let name = ServerName::try_from(node_name(2)).unwrap();
            let (mut client, mut server) =
                tokio::try_join!(connector.connect(name, near), acceptor.accept(far)).unwrap();
            // A ticket for the next connection would arrive with the first data.
            server.write_all(b"hi").await.unwrap();
            client.read_exact(&mut [0; 2]).await.unwrap();
            assert_eq!(
                client.get_ref().1.handshake_kind(),
                Some(tokio_rustls::rustls::HandshakeKind::Full)
            );
        }
    }

    #[tokio::test]
    async fn nodes_of_one_authority_meet_and_know_each_other() {
        let authority = Authority::new();
        let (dialled, accepted) = meet(&authority.node(1), &authority.node(2)).await;
        dialled.expect("connected");
        let shown = accepted.expect("accepted").certificate.expect("shown");
        assert!(is_for(&shown, 1));
        assert!(!is_for(&shown, 2));
    }

    #[tokio::test]
    async fn another_node_at_the_address_and_another_authority_are_refused() {
        let (authority, other) = (Authority::new(), Authority::new());
        let (dialled, _) = meet(&authority.node(1), &authority.node(3)).await;
        assert!(dialled.is_err(), "node three answered for node two");
        let (dialled, accepted) = meet(&other.node(1), &authority.node(2)).await;
        assert!(dialled.is_err() && accepted.is_err(), "a caller of another authority");
    }

    #[tokio::test]
    async fn a_wildcard_serves_every_id_and_a_node_without_one() {
        let authority = Authority::new();
        let wildcard = Tls::read(&authority.files(WILDCARD_NAME), NO_ID).expect("readable");
        assert!(can_meet(&authority.node(1), &wildcard).await);
        let (_, accepted) = meet(&wildcard, &authority.node(2)).await;
        let shown = accepted.expect("accepted").certificate.expect("shown");
        assert!([NO_ID, 1, 77].into_iter().all(|node| is_for(&shown, node)));
        let error = authority.files(&node_name(1)).check(NO_ID).expect_err("of one node");
        assert!(error.to_string().contains(WILDCARD_NAME), "{error}");
    }

    async fn can_meet(client: &Tls, server: &Tls) -> bool {
        meet(client, server).await.0.is_ok()
    }

    /// A secret as Kubernetes mounts it: paths lead through a link to a folder, which is swapped.
    struct Mounted(TempDir);

    impl Mounted {
        fn files(&self) -> TlsFiles {
            let file = |name: &str| Pem::File(self.0.path().join("data").join(name));
            TlsFiles { authority: file("ca"), certificate: file("crt"), key: file("key") }
        }

        /// Mounts a bundle of the `trusted`, and the certificate and key of `own`.
        fn swap(&self, trusted: &[&Authority], own: &TlsFiles) {
            let folder = tempfile::tempdir_in(self.0.path()).expect("a directory").keep();
            let bundle: String = trusted.iter().map(|authority| authority.pem.as_str()).collect();
            let [_, certificate, key] = own.contents().expect("readable");
            for (name, bytes) in [("ca", bundle.into_bytes()), ("crt", certificate), ("key", key)] {
                std::fs::write(folder.join(name), bytes).expect("written");
            }
            let link = self.0.path().join("next");
            std::os::unix::fs::symlink(folder, &link).expect("linked");
            std::fs::rename(link, self.0.path().join("data")).expect("swapped");
        }
    }

    #[tokio::test]
    async fn the_authority_is_replaced_without_a_restart() {
        let (old, new) = (Authority::new(), Authority::new());
        let mounted = Mounted(tempfile::tempdir().expect("a directory"));
        mounted.swap(&[&old], &old.files(WILDCARD_NAME));
        let node = Tls::read(&mounted.files(), NO_ID).expect("readable");
        assert!(can_meet(&old.node(1), &node).await);
        mounted.swap(&[&old, &new], &new.files(WILDCARD_NAME));
        // This one dials first, and the next swap is noticed by accepting.
        assert!(can_meet(&node, &new.node(2)).await);
        assert!(!can_meet(&node, &old.node(2)).await, "it still shows the old certificate");
        let behind = Mounted(tempfile::tempdir().expect("a directory"));
        behind.swap(&[&old, &new], &old.files(WILDCARD_NAME));
        let behind = Tls::read(&behind.files(), NO_ID).expect("readable");
        assert!(can_meet(&behind, &node).await);
        mounted.swap(&[&new], &new.files(WILDCARD_NAME));
        assert!(!can_meet(&behind, &node).await, "it still trusts the old authority");
        assert!(can_meet(&new.node(1), &node).await);
    }

    #[tokio::test]
    async fn unusable_new_files_leave_the_old_certificates_in_use() {
        let (authority, stranger) = (Authority::new(), Authority::new());
        let mounted = Mounted(tempfile::tempdir().expect("a directory"));
        let good = authority.files(&node_name(2));
        mounted.swap(&[&authority], &good);
        let node = Tls::read(&mounted.files(), 2).expect("readable");
        let of_another_node = authority.files(&node_name(3));
        for broken in [
            TlsFiles { certificate: good.key.clone(), ..good.clone() },
            TlsFiles { key: of_another_node.key.clone(), ..good.clone() },
            of_another_node,
            stranger.files(&node_name(2)),
        ] {
            mounted.swap(&[&authority], &broken);
            assert!(can_meet(&authority.node(1), &node).await, "{broken:?}");
            assert!(node.0.lock().is_failing, "{broken:?}");
            mounted.swap(&[&authority], &good);
            assert!(can_meet(&authority.node(1), &node).await);
            assert!(!node.0.lock().is_failing);
        }
    }

    #[test]
    fn unusable_files_are_named_in_the_error() {
        let authority = Authority::new();
        let files = authority.files(&node_name(1));
        let error = Tls::read(&files, 2).err().expect("another node's").to_string();
        assert!(error.contains(".crt: it is not made out to node-2."), "{error}");
        let missing = TlsFiles { key: Pem::File("/nowhere/key.pem".into()), ..files.clone() };
        let error = Tls::read(&missing, 1).err().expect("missing").to_string();
        assert!(error.starts_with("cannot read /nowhere/key.pem: "), "{error}");
        let swapped = TlsFiles { certificate: files.key.clone(), ..files };
        let error = Tls::read(&swapped, 1).err().expect("a key").to_string();
        assert!(error.contains("no certificate"), "{error}");
    }
}
