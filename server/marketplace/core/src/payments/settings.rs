//! The section `[payments]`.
//!
//! **Invariant:** neither an error nor `Debug` shows a secret.

use std::net::IpAddr;

use anyhow::Context as _;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_api_types::payment::payee::{PROMPTPAY, Payee, STRIPE_PROMPTPAY};
use holdfast_api_types::secret::Secret;
use holdfast_engine::limits::TRANSFER_WINDOW_S_MAX;
use reqwest::Url;
use serde::Deserialize;

use crate::payments::limits::{STRIPE_REQUESTS_PER_SECOND_DEFAULT, TRANSFER_MINUTES_DEFAULT};
use crate::payments::promptpay::PromptPay;
use crate::payments::stripe::{self, Stripe};
use crate::payments::{Mock, PaymentProvider, Payments};

const STRIPE_API: &str = "https://api.stripe.com";
const MINUTES_MAX: u32 = TRANSFER_WINDOW_S_MAX / 60;

/// The ways to pay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub(crate) mock: bool,
    pub(crate) stripe: Option<stripe::Account>,
    /// The methods that it is used for.
    stripe_methods: Vec<&'static str>,
    promptpay: Option<PromptPay>,
    /// Signs the bank's webhooks; `None`: only people confirm transfers.
    pub(crate) bank_secret: Option<Secret<Vec<u8>>>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            mock: true,
            stripe: None,
            stripe_methods: Vec::new(),
            promptpay: None,
            bank_secret: None,
        }
    }
}

impl Settings {
    /// Adds PromptPay if it is not there, with codes that no bank takes.
    pub fn for_demo(self) -> Result<Self, Error> {
        if self.is_live() {
            return Err(Error::LiveInDemo);
        }
        let window_s = TRANSFER_MINUTES_DEFAULT * 60;
        let none = PromptPay { payee: Some(Payee::nobody()), window_s };
        Ok(Self { promptpay: self.promptpay.or(Some(none)), ..self })
    }

    /// Whether Stripe moves real money.
    pub fn is_live(&self) -> bool {
        self.stripe.as_ref().is_some_and(|account| account.is_live)
    }

    /// Whether Stripe takes test cards.
    pub fn is_sandbox(&self) -> bool {
        self.stripe.is_some() && !self.is_live()
    }

    /// Pays, captures and refunds in Stripe's sandbox, and calls `say` after each step.
    pub async fn try_stripe(&self, say: impl FnMut(&str)) -> anyhow::Result<()> {
        let account = self.stripe.clone().filter(|account| !account.is_live);
        let account = account.context("[payments.stripe] must have a key of Stripe's test mode")?;
        stripe::trial::run(&Stripe::new(account), &self.stripe_methods, say).await
    }

    pub fn open(&self) -> Payments {
        let mock = self.mock.then(|| Box::new(Mock::default()) as Box<dyn PaymentProvider>);
        let stripe = self.stripe.clone().map(Stripe::new);
        let methods = self.stripe_methods.iter();
        let of_stripe =
            methods.filter_map(|it| Some(Box::new(stripe.as_ref()?.for_method(it)) as _));
        let providers = mock.into_iter().chain(of_stripe).collect();
        Payments { providers, promptpay: self.promptpay.clone(), stripe }
    }
}

/// The section as written.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    providers: Option<Vec<String>>,
    #[serde(default)]
    stripe: FileStripe,
    #[serde(default)]
    promptpay: FilePromptPay,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileStripe {
    secret_key: Option<Secret>,
    webhook_secret: Option<Secret>,
    #[serde(default)]
    live: bool,
    account: Option<String>,
    api_base: Option<String>,
    requests_per_second: Option<u32>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct FilePromptPay {
    id: Option<String>,
    minutes: Option<u32>,
    webhook_secret: Option<Secret>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error(
        "payments.providers must name at least one of \"mock\", \"stripe\", \"stripe_promptpay\" and \"promptpay\", and no other"
    )]
    Providers,
    #[error("payments.{0} is set, but payments.providers does not name it")]
    Unused(&'static str),
    #[error(
        "payments.stripe.secret_key must be a key of Stripe's test mode: sk_test_… or rk_test_…; a live key needs payments.stripe.live = true"
    )]
    StripeKey,
    #[error(
        "payments.stripe.live is true, so secret_key must be a live key: sk_live_… or rk_live_…"
    )]
    LiveKey,
    #[error("payments.stripe.live is true, so payments.providers must not name \"mock\"")]
    LiveBesideMock,
    #[error("the demo moves no real money: remove payments.stripe.live")]
    LiveInDemo,
    #[error("payments.stripe.webhook_secret must be the signing secret of the endpoint: whsec_…")]
    StripeSecret,
    #[error(
        "payments.stripe.api_base must be an https URL without a path, or http to a loopback address"
    )]
    StripeApi,
    #[error("payments.stripe.requests_per_second must be at least 1")]
    StripeRate,
    #[error(
        "payments.promptpay.id must be a Thai mobile number such as +66812345678, without spaces, \
         or a tax id of 13 digits"
    )]
    Payee,
    #[error("payments.promptpay.minutes must be 1 to {MINUTES_MAX}")]
    Minutes,
    #[error("payments.promptpay.webhook_secret must be whsec_ and the base64 of 24 to 64 bytes")]
    BankSecret,
}

impl File {
    pub fn check(self) -> Result<Settings, Error> {
        let named = self.providers.unwrap_or_else(|| vec!["mock".to_owned()]);
        let all = ["mock", stripe::METHOD, STRIPE_PROMPTPAY, PROMPTPAY];
        if named.is_empty() || named.iter().any(|name| !all.contains(&name.as_str())) {
            return Err(Error::Providers);
        }
        let has = |method: &&str| named.iter().any(|name| name == method);
        let stripe_methods = Vec::from_iter(stripe::METHODS.into_iter().filter(has));
        let (mock, stripe, transfers) = (has(&"mock"), !stripe_methods.is_empty(), has(&PROMPTPAY));
        if mock && stripe && self.stripe.live {
            return Err(Error::LiveBesideMock);
        }
        let FilePromptPay { id, minutes, webhook_secret } = self.promptpay;
        if !stripe && self.stripe.secret_key.is_some() {
            return Err(Error::Unused("stripe.secret_key"));
        }
        if !transfers && id.is_some() {
            return Err(Error::Unused("promptpay.id"));
        }
        let minutes = minutes.unwrap_or(TRANSFER_MINUTES_DEFAULT);
        if !(1..=MINUTES_MAX).contains(&minutes) {
            return Err(Error::Minutes);
        }
        let payee = id.map(|id| id.parse().or(Err(Error::Payee))).transpose()?;
        let bank_secret = webhook_secret.map(|it| bank_secret(&it.0).ok_or(Error::BankSecret));
        Ok(Settings {
            mock,
            stripe: stripe.then(|| self.stripe.check()).transpose()?,
            stripe_methods,
            promptpay: transfers.then_some(PromptPay { payee, window_s: minutes * 60 }),
            bank_secret: bank_secret.transpose()?.filter(|_| transfers),
        })
    }
}

fn bank_secret(text: &str) -> Option<Secret<Vec<u8>>> {
    let bytes = STANDARD.decode(text.strip_prefix("whsec_")?).ok()?;
    (24..=64).contains(&bytes.len()).then_some(Secret(bytes))
}

impl FileStripe {
    fn check(self) -> Result<stripe::Account, Error> {
        let (starts, wrong_key) = match self.live {
            true => (["sk_live_", "rk_live_"], Error::LiveKey),
            false => (["sk_test_", "rk_test_"], Error::StripeKey),
        };
        let is_key = |key: &Secret| {
            starts.iter().any(|start| key.0.starts_with(start))
                && key.0.bytes().all(|byte| byte.is_ascii_graphic())
        };
        let is_secret = |secret: &Secret| secret.0.len() > 6 && secret.0.starts_with("whsec_");
        let api = Url::parse(self.api_base.as_deref().unwrap_or(STRIPE_API)).ok().filter(|url| {
            let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
            let is_here = host.parse().is_ok_and(|address: IpAddr| address.is_loopback());
            url.path() == "/" && (url.scheme() == "https" || url.scheme() == "http" && is_here)
        });
        let rate = self.requests_per_second.unwrap_or(STRIPE_REQUESTS_PER_SECOND_DEFAULT);
        Ok(stripe::Account {
            secret_key: self.secret_key.filter(is_key).ok_or(wrong_key)?,
            is_live: self.live,
            id: self.account,
            webhook_secret: self.webhook_secret.filter(is_secret).ok_or(Error::StripeSecret)?,
            api: api.ok_or(Error::StripeApi)?,
            requests_per_second: (rate > 0).then_some(rate).ok_or(Error::StripeRate)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn every_mistake_in_the_section_is_named_and_no_secret_is_shown() {
        let check = |section: Value| serde_json::from_value::<File>(section).unwrap().check();
        let stripe = |key: &str, api: &str| {
            let keys =
                json!({"secret_key": key, "webhook_secret": "whsec_sesame", "api_base": api});
            json!({"providers": ["stripe"], "stripe": keys})
        };
        let promptpay = |keys: Value| json!({"providers": ["promptpay"], "promptpay": keys});
        let mut stopped = stripe("sk_test_sesame", STRIPE_API);
        stopped["stripe"]["requests_per_second"] = 0.into();
        let live = |key: &str, providers: Value| {
            let mut section = stripe(key, STRIPE_API);
            section["stripe"]["live"] = true.into();
            section["providers"] = providers;
            section
        };
        let real = check(live("rk_live_sesame", json!(["stripe_promptpay"]))).unwrap();
        assert_eq!(real.open().methods(), ["stripe_promptpay"]);
        assert_eq!(real.for_demo(), Err(Error::LiveInDemo));
        for (section, error) in [
            (live("sk_test_sesame", json!(["stripe"])), Error::LiveKey),
            (live("sk_live_sesame", json!(["stripe", "mock"])), Error::LiveBesideMock),
            (json!({"providers": []}), Error::Providers),
            (json!({"providers": ["mock", "cash"]}), Error::Providers),
            (json!({"promptpay": {"id": "+66812345678"}}), Error::Unused("promptpay.id")),
            (stripe("sk_live_sesame", STRIPE_API), Error::StripeKey),
            (stripe("sk_test_sesame", "http://10.0.0.1"), Error::StripeApi),
            (stopped, Error::StripeRate),
            (promptpay(json!({"id": "(+66) 812345678"})), Error::Payee),
            (promptpay(json!({"minutes": 61})), Error::Minutes),
            (promptpay(json!({"webhook_secret": "whsec_c2hvcnQ="})), Error::BankSecret),
        ] {
            assert_eq!(check(section), Err(error));
        }
        assert_eq!(check(json!({})), Ok(Settings::default()));
        let settings = check(stripe("sk_test_sesame", "http://127.0.0.1:9")).unwrap();
        assert_eq!(settings.open().methods(), ["stripe"]);
        assert!(!format!("{settings:?}").contains("sesame"));
    }
}
