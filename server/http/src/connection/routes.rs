//! What a listener gives its requests to.

use std::convert::Infallible;

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use futures_util::future::BoxFuture;
use tower::ServiceExt;

/// A request that is being answered. Its work begins when it is polled.
pub type Answering = BoxFuture<'static, Result<Response, Infallible>>;

/// A router with its state.
#[derive(Clone)]
pub struct Routes(Router);

impl Routes {
    pub(crate) fn answer(&self, request: Request) -> Answering {
        Box::pin(self.0.clone().oneshot(request))
    }
}

impl From<Router> for Routes {
    fn from(router: Router) -> Self {
        Self(router)
    }
}
