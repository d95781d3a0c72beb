//! The certificates of `cluster.tls.secret`: every node derives the same authority from it, and
//! signs a wildcard certificate for a key of its own (ADR 0058).

use holdfast_replication::{Pem, TlsFiles, WILDCARD_NAME};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use zeroize::Zeroizing;

use super::Error;
use crate::data_dir::unhex;

pub(super) const KEY: &str = "cluster.tls.secret";

/// What precedes the seed of an Ed25519 key in PKCS #8 (RFC 8410, section 7).
const BEFORE_SEED: &[u8] = b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";

/// The first of the secrets, which commas separate, signs this node's certificate. All are trusted.
pub(super) fn certificates(secrets: &str) -> Result<TlsFiles, Error> {
    let refused = |why: String| Error::Value { key: KEY, why };
    let secrets = secrets.split(',').map(|secret| unhex(secret.trim()).map(Zeroizing::new));
    let secrets: Vec<_> = secrets.collect::<Option<_>>().ok_or_else(|| {
        refused("must be 64 hexadecimal digits, or several such with commas between".into())
    })?;
    derive(&secrets).map_err(|error| refused(format!("gives no certificate: {error}")))
}

fn derive(secrets: &[Zeroizing<[u8; 32]>]) -> Result<TlsFiles, rcgen::Error> {
    let mut trusted = String::new();
    let mut certificate = String::new();
    let key = KeyPair::generate()?;
    for secret in secrets {
        let seed = Zeroizing::new(blake3::derive_key("holdfast cluster.tls.secret 1", &**secret));
        let signer = KeyPair::try_from(Zeroizing::new([BEFORE_SEED, &*seed].concat()).as_slice())?;
        let mut authority = CertificateParams::default();
        authority.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        authority.distinguished_name.push(DnType::CommonName, "Holdfast cluster");
        trusted += &authority.self_signed(&signer)?.pem();
        if certificate.is_empty() {
            let own = CertificateParams::new([WILDCARD_NAME.to_owned()])?;
            certificate = own.signed_by(&key, &Issuer::new(authority, signer))?.pem();
        }
    }
    let value = |text| Pem::Value { key: KEY.to_owned(), text };
    Ok(TlsFiles {
        authority: value(trusted),
        certificate: value(certificate),
        key: value(key.serialize_pem()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_always_gives_the_same_authority_and_another_secret_another() {
        let [one, other] = ["1a", "2b"].map(|byte| byte.repeat(32));
        let of = |secret: &str| certificates(secret).expect("hexadecimal");
        assert_eq!(of(&one).authority, of(&format!("{}\n", one.to_uppercase())).authority);
        assert_ne!(of(&one).authority, of(&other).authority);
        assert_ne!(of(&one).key, of(&one).key);
        for wrong in ["", "beef", &format!("{one},")] {
            let error = certificates(wrong).expect_err("refused").to_string();
            assert!(error.starts_with("cluster.tls.secret must be 64 hexadecimal"), "{error}");
        }
    }
}
