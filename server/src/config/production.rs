//! What is unsafe in a valid configuration once real guests book: `config check --production`.
//!
//! It judges the values alone, and contacts nothing. **Invariant:** a usual, safe set-up has no
//! unsafe finding; what depends on the surroundings is only a note.

use std::fmt;
use std::net::IpAddr;

use serde::Serialize;
use toml::Value;

use super::{Config, Error, Layers, Setting};

/// With fewer voters, the loss of any one stops all writes.
const SAFE_VOTERS_MIN: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Level {
    /// The check fails.
    Unsafe,
    /// It may be right, which only the operator can know.
    Note,
}

#[derive(Debug, Serialize)]
pub struct Finding {
    pub level: Level,
    pub key: &'static str,
    pub harm: &'static str,
    pub remedy: &'static str,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} {}", self.key, self.harm, self.remedy)
    }
}

/// All findings, the unsafe ones first.
pub fn review(layers: &Layers) -> Result<Vec<Finding>, Error> {
    let config = layers.check()?;
    let mut review = Review { settings: layers.effective(), findings: Vec::new() };
    review.payments(&config);
    review.durability(&config);
    review.cluster(&config);
    review.public_listener(&config);
    review.operations_listener(&config);
    review.limits(&config);
    review.mirror(&config);
    review.outgoing(&config);
    review.findings.sort_by_key(|finding| finding.level);
    Ok(review.findings)
}

struct Review {
    settings: Vec<Setting>,
    findings: Vec<Finding>,
}

impl Review {
    fn fail(&mut self, key: &'static str, harm: &'static str, remedy: &'static str) {
        self.findings.push(Finding { level: Level::Unsafe, key, harm, remedy });
    }

    fn note(&mut self, key: &'static str, harm: &'static str, remedy: &'static str) {
        self.findings.push(Finding { level: Level::Note, key, harm, remedy });
    }

    /// The texts of a key whose value is a list.
    fn list(&self, key: &str) -> Vec<&str> {
        let setting = self.settings.iter().find(|setting| setting.key == key);
        let items = setting.and_then(|setting| setting.value.as_array());
        items.into_iter().flatten().filter_map(Value::as_str).collect()
    }

    fn payments(&mut self, config: &Config) {
        let has_payee = self.settings.iter().any(|it| it.key == "payments.promptpay.id");
        if self.list("payments.providers") == ["promptpay"] && !has_payee {
            let level = if config.limits.strict { Level::Unsafe } else { Level::Note };
            self.findings.push(Finding {
                level,
                key: "payments.promptpay.id",
                harm: "No guest can pay at a hotel that has not entered its own PromptPay number.",
                remedy: "Name who is paid for such hotels.",
            });
        }
        if self.list("payments.providers").contains(&"mock") {
            self.fail(
                "payments.providers",
                "With the mock provider, anybody can book without paying.",
                "Name only real providers, such as [\"promptpay\"].",
            );
        }
        if config.payments.is_sandbox() {
            self.fail(
                "payments.stripe.secret_key",
                "It is a key of Stripe's test mode, so anybody can book with a test card.",
                "Use a live key with payments.stripe.live = true, or remove Stripe from payments.providers.",
            );
        }
    }

    fn durability(&mut self, config: &Config) {
        match &config.backup {
            None => self.fail(
                "backup.to",
                "There is no backup, so a mistake or the loss of all disks cannot be undone.",
                "Name a bucket, or a directory on another machine.",
            ),
            Some(backup) if backup.to.starts_with("file:") => self.note(
                "backup.to",
                "A backup on a node's own disk is lost with that node.",
                "Make sure that the directory is on another machine, and the same for all nodes.",
            ),
            Some(_) => {}
        }
        if config.disk_reserve_mib == 0 {
            self.fail(
                "disk_reserve_mib",
                "Without a reserve, a full disk ends the node instead of pausing its writes.",
                "Remove the key, to use the default.",
            );
        }
    }

    fn cluster(&mut self, config: &Config) {
        let Some(cluster) = &config.cluster else {
            self.note(
                "cluster",
                "The node is standalone: nobody can book while it is down, and its disk has the \
                 only copy of the newest bookings.",
                "Run a cluster of three or five voters when an outage costs more than two machines.",
            );
            return;
        };
        let (key, voters) = match &cluster.autopilot {
            Some(autopilot) => ("cluster.seeds", autopilot.seeds.len()),
            None => ("cluster.voters", cluster.voters.len()),
        };
        if voters < SAFE_VOTERS_MIN {
            self.fail(
                key,
                "With fewer than three voters, nobody can book while one of them is down.",
                "Run three or five voters, and name them here.",
            );
        } else if voters.is_multiple_of(2) {
            self.note(
                key,
                "An even number of voters survives no more losses than the odd number below it.",
                "Prefer three or five voters.",
            );
        }
        if cluster.listen.ip().is_loopback() {
            self.fail(
                "cluster.listen",
                "Only nodes on this machine can reach a loopback address, and they fail together.",
                "Give each voter its own machine, and listen on an address that the others reach.",
            );
        }
    }

    fn public_listener(&mut self, config: &Config) {
        let proxies = self.list("http.trusted_proxies");
        let has_proxy = !proxies.is_empty();
        let trusts_everybody = proxies.iter().any(|network| network.ends_with("/0"));
        let has_tls = config.transport.tls.is_some();
        if trusts_everybody {
            self.fail(
                "http.trusted_proxies",
                "Every client counts as a proxy, so it can name any address and escape its limits.",
                "List only the networks of your proxies.",
            );
        }
        if !has_proxy && config.http.ip().is_loopback() {
            self.fail(
                "http.trusted_proxies",
                "Guests reach a loopback address only through a proxy, and then share its limits.",
                "List the proxy, or change http.address and set [http.tls].",
            );
        } else if !has_proxy && !has_tls {
            self.fail(
                "http.tls",
                "Passwords, tokens and guests' data cross the network as plain HTTP.",
                "Set [http.tls], or list the proxy that ends TLS in http.trusted_proxies.",
            );
        }
        if has_proxy && config.transport.drain.is_zero() {
            self.note(
                "http.drain_ms",
                "Requests can fail when a node stops before its load balancer has noticed.",
                "Set it to more than the balancer needs to see that /readyz fails.",
            );
        }
        let Some(pages) = &config.pages else { return };
        if !pages.url.as_ref().map_or(has_tls, |url| url.starts_with("https:")) {
            self.fail(
                "pages.url",
                "Browsers also send the cookies of sessions over plain HTTP.",
                "Set it to the https address of the pages, or set pages.enabled = false.",
            );
        }
    }

    fn operations_listener(&mut self, config: &Config) {
        let address = config.ops.ip().to_canonical();
        if is_public(address) {
            self.fail(
                "ops.address",
                "The operations listener has a public address and no TLS: anybody can read the \
                 metrics, and the operator token crosses the internet as plain text.",
                "Use a private or loopback address, and [ops.tls] for operators elsewhere.",
            );
        } else if !address.is_loopback() {
            self.note(
                "ops.address",
                "Other machines can read the metrics without TLS or a token.",
                "Let only probes and your monitoring reach this port.",
            );
        }
    }

    fn limits(&mut self, config: &Config) {
        if !config.limits.strict {
            self.note(
                "limits.strict",
                "One address can keep a hotel off sale, and try cards without a limit.",
                "Set it to true, unless a program of yours needs the earlier rules.",
            );
        }
        for (key, limit) in [
            ("limits.per_principal", config.limits.per_principal),
            ("limits.per_partner", config.limits.per_partner),
            ("limits.per_agent", config.limits.per_agent),
            ("limits.agent_room_nights", config.limits.agent_room_nights),
            ("limits.per_address", config.limits.per_address),
            ("limits.connections_per_address", config.limits.connections_per_address),
        ] {
            if limit == 0 {
                self.fail(
                    key,
                    "Without this limit, one client can use up the node for all others.",
                    "Set a number above 0, or remove the key to use the default.",
                );
            }
        }
    }

    fn mirror(&mut self, config: &Config) {
        if config.mirror.as_ref().is_some_and(holdfast_mirror::Settings::is_remote_and_unverified) {
            self.note(
                "mirror.url",
                "The database's identity is not checked, so whoever can intercept the connection \
                 can read the bookings.",
                "Add sslmode=verify-full, with sslrootcert or mirror.authority_pem for a private \
                 authority.",
            );
        }
    }

    fn outgoing(&mut self, config: &Config) {
        if config.webhooks_allow_private {
            self.fail(
                "webhooks.allow_private",
                "Every partner can make the nodes send requests into your network.",
                "Set it to false.",
            );
        }
        if config.mail.as_ref().is_none_or(|mail| mail.directory().is_some()) {
            self.fail(
                "mail.smtp",
                "No mail is sent: guests get no confirmations, and cannot reset their passwords.",
                "Set mail.from, and mail.smtp or mail.ses.",
            );
        }
    }
}

/// Whether the internet may route to it. That is not known of 0.0.0.0, which every pod uses.
fn is_public(address: IpAddr) -> bool {
    let is_private = match address {
        IpAddr::V4(address) => {
            // RFC 6598; some clouds give these to pods.
            let is_shared = matches!(address.octets(), [100, 64..=127, ..]);
            address.is_private() || address.is_link_local() || is_shared
        }
        IpAddr::V6(address) => address.is_unique_local() || address.is_unicast_link_local(),
    };
    !(is_private || address.is_loopback() || address.is_unspecified())
}
