//! Why a use case about webhooks failed, and the words for it.

use http::StatusCode;

use crate::message;
use crate::problem::Problem;

#[derive(Debug, Clone, Copy)]
pub enum WebhookError {
    /// This deployment does not call the URL.
    UrlForbidden,
    /// `most` tests and redeliveries of the webhook are waiting.
    Busy { most: usize },
}

impl From<WebhookError> for Problem {
    fn from(error: WebhookError) -> Self {
        match error {
            WebhookError::UrlForbidden => {
                let detail = "must begin with `https://` and name a host on the public internet";
                Self::field("/url", "url.forbidden", detail).of_request()
            }
            WebhookError::Busy { most } => {
                let detail =
                    message!("{most} tests and redeliveries are waiting; try again later.", most);
                Self::new(StatusCode::TOO_MANY_REQUESTS, "webhook.busy", detail).retry_after(10)
            }
        }
    }
}
