//! Shows in the metrics when the certificates in use expire. Times are since the Unix epoch.

use std::time::Duration;

use holdfast_marketplace::clock;
use holdfast_replication::{Pem, TlsFiles};
use x509_cert::Certificate;
use x509_cert::der::Decode;

/// The end of each certificate that can be read. Blocks.
fn ends(pem: &Pem) -> impl Iterator<Item = Duration> {
    let all = pem.read().and_then(|contents| pem.certificates(&contents)).unwrap_or_default();
    let parsed = all.into_iter().filter_map(|der| Certificate::from_der(&der).ok());
    parsed.map(|it| it.tbs_certificate.validity.not_after.to_unix_duration())
}

/// A chain ends with its first certificate to expire. Blocks.
pub(super) fn of_chain(chain: &Pem) -> Option<Duration> {
    ends(chain).min()
}

pub(super) fn show(section: &'static str, expires: Option<Duration>) {
    let Some(expires) = expires else { return };
    let now = Duration::from_millis(clock::wall_clock_ms());
    metrics::gauge!("holdfast_certificate_expiry_seconds", "of" => section)
        .set(expires.as_secs_f64() - now.as_secs_f64());
}

/// Follows a node's certificate for other nodes. Files that it cannot use do not count.
pub async fn watch_cluster(files: TlsFiles, node: u64, every: Duration) {
    let mut expires = None;
    loop {
        let files = files.clone();
        let read = move || match expires {
            Some(_) if files.check_renewal(node).is_err() => expires,
            _ => of_chain(&files.certificate),
        };
        expires = tokio::task::spawn_blocking(read).await.unwrap_or(expires);
        show("cluster.tls", expires);
        tokio::time::sleep(every).await;
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair, date_time_ymd};

    use super::*;

    #[test]
    fn a_chain_ends_with_its_first_certificate_to_expire() {
        let until = |year| {
            let mut params = CertificateParams::default();
            params.not_after = date_time_ymd(year, 1, 1);
            params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem()
        };
        let chain = Pem::Value { key: String::new(), text: [2060, 2030, 2040].map(until).concat() };
        assert_eq!(of_chain(&chain), Some(Duration::from_secs(1_893_456_000)));
    }
}
