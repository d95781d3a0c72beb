//! The sections `[events]` and `[imports]`: the queues and the bus at AWS. They must be the same on
//! all nodes.

use holdfast_blobs::aws::endpoint_and_region;
use serde::Deserialize;

/// Where events are published.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Events {
    /// The URL of a queue.
    pub sqs: Option<String>,
    /// The name or the ARN of a bus.
    pub eventbridge: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileImports {
    queue: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{key} is `{found}`; it must be like https://sqs.REGION.amazonaws.com/ACCOUNT/NAME")]
    Queue { key: &'static str, found: String },
    #[error("events.eventbridge is `{0}`; it must be the name or the ARN of an event bus")]
    Bus(String),
    #[error("imports.queue needs a bucket for its files: set media.store to s3://bucket/prefix")]
    NoBucket,
    #[error("imports.queue is a FIFO queue, to which S3 cannot send; use a standard queue")]
    Fifo,
    #[error("imports.queue is also events.sqs; give each a queue of its own")]
    SameQueue,
}

impl Events {
    pub fn check(self) -> Result<Self, Error> {
        check_queue("events.sqs", self.sqs.as_deref())?;
        if let Some(bus) = &self.eventbridge {
            let arn = bus.strip_prefix("arn:").and_then(|arn| arn.split_once(":event-bus/"));
            let name = arn.map_or(bus.as_str(), |(_, name)| name);
            let is_plain = |it: char| it.is_ascii_alphanumeric() || ".-_".contains(it);
            if name.is_empty() || !name.chars().all(is_plain) {
                return Err(Error::Bus(bus.clone()));
            }
        }
        Ok(self)
    }

    /// The region of the bus, if it is given by its ARN.
    pub fn bus_region(&self) -> Option<&str> {
        self.eventbridge.as_deref()?.split(':').nth(3)
    }
}

impl FileImports {
    /// The URL of the queue, if there is one.
    pub fn check(self, has_bucket: bool, events: &Events) -> Result<Option<String>, Error> {
        check_queue("imports.queue", self.queue.as_deref())?;
        match self.queue {
            Some(_) if !has_bucket => Err(Error::NoBucket),
            Some(url) if url.ends_with(".fifo") => Err(Error::Fifo),
            Some(url) if events.sqs.as_ref() == Some(&url) => Err(Error::SameQueue),
            queue => Ok(queue),
        }
    }
}

fn check_queue(key: &'static str, url: Option<&str>) -> Result<(), Error> {
    let wrong = url.filter(|url| endpoint_and_region(url).is_none());
    wrong.map_or(Ok(()), |found| Err(Error::Queue { key, found: found.to_owned() }))
}
