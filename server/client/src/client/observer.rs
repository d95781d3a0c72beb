//! An observer of all requests and their complete replies.

use std::fmt;
use std::sync::Arc;

use super::{Reply, Request};

type See = dyn Fn(&Request, &Reply) + Send + Sync;

/// Called with each request and its reply; not called if there was no reply.
#[derive(Clone)]
pub struct Observer(Arc<See>);

impl Observer {
    pub fn new(see: impl Fn(&Request, &Reply) + Send + Sync + 'static) -> Self {
        Self(Arc::new(see))
    }

    pub(super) fn see(&self, request: &Request, reply: &Reply) {
        (self.0)(request, reply);
    }
}

impl fmt::Debug for Observer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Observer")
    }
}
