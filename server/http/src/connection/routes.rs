//! What a listener gives its requests to.

use std::convert::Infallible;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use futures_util::future::BoxFuture;
use tower::ServiceExt;

/// A request that is being answered. Its work begins when it is polled.
pub type Answering = BoxFuture<'static, Result<Response, Infallible>>;

/// A router, or any other function from requests to replies.
#[derive(Clone)]
pub struct Routes(Arc<dyn Fn(Request) -> Answering + Send + Sync>);

impl Routes {
    pub(crate) fn new(answer: impl Fn(Request) -> Answering + Send + Sync + 'static) -> Self {
        Self(Arc::new(answer))
    }

    pub(crate) fn answer(&self, request: Request) -> Answering {
        (self.0)(request)
    }
}

impl From<Router> for Routes {
    fn from(router: Router) -> Self {
        Self::new(move |request| Box::pin(router.clone().oneshot(request)))
    }
}
