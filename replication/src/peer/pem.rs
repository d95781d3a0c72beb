//! Certificates and private keys in PEM, given as a file or as a value of the configuration.
//!
//! **Invariant**: neither an error nor `Debug` shows any of the contents.

use std::fmt;
use std::path::{Path, PathBuf};

use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

/// Where certificates or a private key are.
#[derive(Clone, PartialEq, Eq)]
pub enum Pem {
    File(PathBuf),
    /// `key` is the configuration's key that has this text.
    Value {
        key: String,
        text: String,
    },
}

/// Why certificates or a private key cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum PemError {
    #[error("{key} is missing; set it to a file, or {key}_pem to the contents")]
    Missing { key: String },
    #[error("{key} and {key}_pem are both set; remove one")]
    Both { key: String },
    #[error("cannot read {}: {cause}", path.display())]
    Read { path: PathBuf, cause: std::io::Error },
    #[error("{place}: {cause}")]
    Unusable { place: String, cause: String },
}

impl Pem {
    /// Takes either the `path` of the configuration's `key`, which is relative to `beside`, or the
    /// `text` of `<key>_pem`.
    pub fn configured(
        key: &str,
        path: Option<&Path>,
        text: Option<&str>,
        beside: &Path,
    ) -> Result<Self, PemError> {
        match (path, text) {
            (Some(path), None) => Ok(Self::File(beside.join(path))),
            (None, Some(text)) => {
                Ok(Self::Value { key: format!("{key}_pem"), text: with_line_breaks(text) })
            }
            (None, None) => Err(PemError::Missing { key: key.to_owned() }),
            (Some(_), Some(_)) => Err(PemError::Both { key: key.to_owned() }),
        }
    }

    /// The present contents. This blocks.
    pub fn read(&self) -> Result<Vec<u8>, PemError> {
        match self {
            Self::File(path) => {
                std::fs::read(path).map_err(|cause| PemError::Read { path: path.clone(), cause })
            }
            Self::Value { text, .. } => Ok(text.as_bytes().to_vec()),
        }
    }

    /// The certificates in what [`Pem::read`] returned; at least one.
    pub fn certificates(&self, contents: &[u8]) -> Result<Vec<CertificateDer<'static>>, PemError> {
        // The parser's errors quote their input, so they are dropped.
        match CertificateDer::pem_slice_iter(contents).collect::<Result<Vec<_>, _>>() {
            Ok(all) if all.is_empty() => Err(self.unusable("it holds no certificate")),
            Ok(all) => Ok(all),
            Err(_) => Err(self.unusable("it is incomplete, or not PEM")),
        }
    }

    /// The private key in what [`Pem::read`] returned.
    pub fn private_key(&self, contents: &[u8]) -> Result<PrivateKeyDer<'static>, PemError> {
        PrivateKeyDer::from_pem_slice(contents)
            .map_err(|_| self.unusable("it holds no complete, unencrypted private key in PEM"))
    }

    pub(super) fn unusable(&self, cause: impl ToString) -> PemError {
        PemError::Unusable { place: self.to_string(), cause: cause.to_string() }
    }
}

/// The path, or the name of the configuration's key.
impl fmt::Display for Pem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => write!(f, "{}", path.display()),
            Self::Value { key, .. } => f.write_str(key),
        }
    }
}

impl fmt::Debug for Pem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Pem({self})")
    }
}

/// On the way into a variable, line breaks often become `\n` or spaces. Only the boundaries of a
/// section need lines of their own: the parser skips white space between them.
fn with_line_breaks(text: &str) -> String {
    text.replace("\\r", "\n")
        .replace("\\n", "\n")
        .replace("----- ", "-----\n")
        .replace("-----BEGIN ", "\n-----BEGIN ")
        .replace("-----END ", "\n-----END ")
}

#[cfg(all(test, not(holdfast_sim)))]
mod tests {
    use super::*;

    fn value(text: &str) -> Pem {
        Pem::configured("a.key", None, Some(text), Path::new("")).expect("one of the two")
    }

    #[test]
    fn a_value_is_read_whatever_became_of_its_line_breaks() {
        let made = rcgen::generate_simple_self_signed(["a.example".to_owned()]).expect("made");
        let text = made.cert.pem().repeat(2) + &made.signing_key.serialize_pem();
        for line_break in ["\n", "\r\n", "\\n", "\\r\\n", " ", "\n    "] {
            let pem = value(&text.replace('\n', line_break));
            let contents = pem.read().expect("a value");
            let certificates = pem.certificates(&contents).expect(line_break);
            assert_eq!(certificates, [made.cert.der().clone(), made.cert.der().clone()]);
            let key = pem.private_key(&contents).expect(line_break);
            assert_eq!(key.secret_der(), made.signing_key.serialize_der());
        }
    }

    #[test]
    fn errors_and_debug_name_the_key_and_show_nothing_of_its_value() {
        let pem = value("-----BEGIN PRIVATE KEY-----c2VjcmV0");
        let contents = pem.read().expect("a value");
        assert_eq!(format!("{pem:?}"), "Pem(a.key_pem)");
        assert_eq!(
            pem.private_key(&contents).expect_err("cut short").to_string(),
            "a.key_pem: it holds no complete, unencrypted private key in PEM"
        );
        assert_eq!(
            pem.certificates(&contents).expect_err("cut short").to_string(),
            "a.key_pem: it is incomplete, or not PEM"
        );
    }
}
