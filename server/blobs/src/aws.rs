//! Signed calls to the JSON APIs of SQS, EventBridge and SES.
//!
//! The signature and the credentials are those of the object store, so task roles and web identity
//! work. Callers own timeouts and retries.

use std::env;
use std::time::Duration;

use anyhow::Context;
use holdfast_http_client::{Options, tls};
use http::{Request, StatusCode, Uri, header};
use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey, AwsAuthorizer, AwsCredentialProvider};
use object_store::client::HttpClient;
use serde_json::Value;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// A service, as its model in AWS's SDKs describes it.
#[derive(Debug, Clone, Copy)]
pub struct Api {
    /// The end of `AWS_ENDPOINT_URL_…`.
    variable: &'static str,
    host: &'static str,
    signing_name: &'static str,
    media_type: &'static str,
    /// What precedes the action in `X-Amz-Target`. Without it, an action is a path.
    target: Option<&'static str>,
}

pub const SQS: Api = Api {
    variable: "SQS",
    host: "sqs",
    signing_name: "sqs",
    media_type: "application/x-amz-json-1.0",
    target: Some("AmazonSQS"),
};

pub const EVENTBRIDGE: Api = Api {
    variable: "EVENTBRIDGE",
    host: "events",
    signing_name: "events",
    media_type: "application/x-amz-json-1.1",
    target: Some("AWSEvents"),
};

pub const SES: Api = Api {
    variable: "SESV2",
    host: "email",
    signing_name: "ses",
    media_type: "application/json",
    target: None,
};

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The service answered with an error. `code` is its name, such as `ThrottlingException`.
    #[error("{code} ({status}): {message}")]
    Refused { status: StatusCode, code: String, message: String },
    /// There were no credentials, or no answer. The call may have had its effect.
    #[error("{0:#}")]
    Failed(#[from] anyhow::Error),
}

/// One service in one region. Clones share their connections.
#[derive(Clone)]
pub struct Client {
    api: Api,
    /// Without a slash at the end.
    endpoint: String,
    region: String,
    credentials: AwsCredentialProvider,
    http: HttpClient,
}

impl Client {
    /// The service at `AWS_ENDPOINT_URL_<SERVICE>`, or else at AWS, in `region` or `AWS_REGION`.
    pub fn from_env(api: Api, region: Option<&str>) -> anyhow::Result<Self> {
        let mut settings = AmazonS3Builder::from_env();
        if let Some(region) = region {
            settings = settings.with_region(region);
        }
        let endpoint = env::var(format!("AWS_ENDPOINT_URL_{}", api.variable));
        Self::new(api, endpoint.ok().filter(|url| !url.is_empty()), settings)
    }

    /// The SQS that has a queue: the queue's URL names the host and, at AWS, the region.
    pub fn of_queue(url: &str) -> anyhow::Result<Self> {
        let (endpoint, region) = endpoint_and_region(url).with_context(|| {
            format!("a queue's URL is like https://sqs.REGION.amazonaws.com/ACCOUNT/NAME: {url}")
        })?;
        let settings = AmazonS3Builder::from_env();
        let settings = region.into_iter().fold(settings, AmazonS3Builder::with_region);
        let named = env::var("AWS_ENDPOINT_URL_SQS").ok().filter(|url| !url.is_empty());
        Self::new(SQS, named.or(Some(endpoint)), settings)
    }

    /// A stand-in for a service, with dummy credentials; for tests.
    pub fn stand_in(api: Api, endpoint: &str) -> anyhow::Result<Self> {
        let settings = AmazonS3Builder::new().with_access_key_id("test");
        let settings = settings.with_secret_access_key("test").with_region("ap-southeast-1");
        Self::new(api, Some(endpoint.to_owned()), settings)
    }

    fn new(api: Api, endpoint: Option<String>, settings: AmazonS3Builder) -> anyhow::Result<Self> {
        tls::install_provider();
        let region = settings.get_config_value(&AmazonS3ConfigKey::Region);
        let is_name = |name: &String| {
            !name.is_empty() && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '-')
        };
        let region = region.filter(is_name);
        let region = region.context("set AWS_REGION to a region's name, such as ap-southeast-1")?;
        let endpoint = endpoint.unwrap_or(format!("https://{}.{region}.amazonaws.com", api.host));
        let options = Options { connect_timeout: Some(CONNECT_TIMEOUT), ..Options::default() };
        Ok(Self {
            api,
            endpoint: endpoint.trim_end_matches('/').to_owned(),
            region,
            // The library offers its chain of credentials only as a part of a store.
            credentials: settings.with_bucket_name("unused").build()?.credentials().clone(),
            http: HttpClient::new(holdfast_http_client::build(&endpoint, options)?),
        })
    }

    /// Makes one call. `action` is a name such as `SendMessage`, or for SES a path.
    pub async fn call(&self, action: &str, input: &Value) -> Result<Value, Error> {
        let (reply, body) = self.post(action, input).await?;
        let output = serde_json::from_slice::<Value>(&body);
        if reply.status.is_success() {
            let output = if body.is_empty() { Ok(Value::Null) } else { output };
            return Ok(output.context("the answer is not JSON")?);
        }
        let output = output.unwrap_or_default();
        let text = |name: &str| output.get(name).and_then(Value::as_str);
        let header = reply.headers.get("x-amzn-errortype").and_then(|code| code.to_str().ok());
        Err(Error::Refused {
            status: reply.status,
            code: bare(header.or(text("__type")).or(text("code")).unwrap_or("error")).to_owned(),
            message: text("message").or(text("Message")).unwrap_or_default().to_owned(),
        })
    }

    async fn post(
        &self,
        action: &str,
        input: &Value,
    ) -> anyhow::Result<(http::response::Parts, bytes::Bytes)> {
        let request = match self.api.target {
            Some(target) => Request::post(format!("{}/", self.endpoint))
                .header("x-amz-target", format!("{target}.{action}")),
            None => Request::post(format!("{}{action}", self.endpoint)),
        };
        let request = request.header(header::CONTENT_TYPE, self.api.media_type);
        let mut request = request.body(input.to_string().into())?;
        // The signer panics without one.
        request.uri().scheme().context("the endpoint must begin with https://")?;
        let credential = self.credentials.get_credential().await.context("no AWS credentials")?;
        AwsAuthorizer::new(&credential, self.api.signing_name, &self.region)
            .try_authorize(&mut request, None)?;
        let (reply, body) = self.http.execute(request).await?.into_parts();
        Ok((reply, body.bytes().await?))
    }
}

/// The name of an error without the namespace before it and the address after it.
fn bare(code: &str) -> &str {
    let code = code.split_once(':').map_or(code, |(code, _)| code);
    code.rsplit_once('#').map_or(code, |(_, code)| code)
}

/// Takes a queue's URL apart; `None` if it is none.
#[must_use]
pub fn endpoint_and_region(queue: &str) -> Option<(String, Option<String>)> {
    let url: Uri = queue.parse().ok()?;
    let scheme = url.scheme_str().filter(|scheme| ["http", "https"].contains(scheme))?;
    let (account, name) = url.path().strip_prefix('/')?.split_once('/')?;
    if account.is_empty() || name.is_empty() || name.contains('/') || queue.contains(['?', '#']) {
        return None;
    }
    let host = url.host()?;
    let region = host.strip_prefix("sqs.").and_then(|rest| rest.split_once(".amazonaws.com"));
    let endpoint = format!("{scheme}://{}", url.authority()?);
    Some((endpoint, region.map(|(region, _)| region.to_owned())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queues_url_names_its_endpoint_and_at_aws_its_region() {
        let at_aws = "https://sqs.ap-southeast-7.amazonaws.com";
        let found = endpoint_and_region(&format!("{at_aws}/123456789012/events"));
        assert_eq!(found, Some((at_aws.into(), Some("ap-southeast-7".into()))));
        let found = endpoint_and_region("http://127.0.0.1:9324/000000000000/events");
        assert_eq!(found, Some(("http://127.0.0.1:9324".into(), None)));
        for wrong in ["events", at_aws, "arn:aws:sqs:ap-southeast-1:123456789012:events"] {
            assert_eq!(endpoint_and_region(wrong), None, "{wrong}");
        }
        for path in ["/1", "/1/", "/1/events.fifo/", "/sqs/home?region=a#/queues"] {
            assert_eq!(endpoint_and_region(&format!("{at_aws}{path}")), None, "{path}");
        }
    }

    #[test]
    fn a_region_that_is_no_name_is_refused() {
        for wrong in ["", "ap-southeast-1 "] {
            let error = Client::new(SES, None, AmazonS3Builder::new().with_region(wrong)).err();
            assert!(error.expect("refused").to_string().contains("AWS_REGION"), "{wrong}");
        }
    }

    #[test]
    fn an_errors_name_loses_its_decorations() {
        assert_eq!(bare("com.amazonaws.sqs#QueueDoesNotExist"), "QueueDoesNotExist");
        assert_eq!(bare("MessageRejected:http://internal.amazon.com/coral/"), "MessageRejected");
    }
}
