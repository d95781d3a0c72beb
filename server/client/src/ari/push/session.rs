//! The requests of one push: each sends what is unanswered, then new lines, while it reads results.

use std::cell::RefCell;
use std::convert::Infallible;

use anyhow::bail;
use holdfast_api_types::ari::{Counts, LineStatus, Refusal};
use holdfast_api_types::language::Message;
use indicatif::ProgressBar;
use serde::Deserialize;
use tokio::sync::Notify;
use tokio::sync::mpsc::Receiver;
use tokio::time::timeout;

use super::ledger::Ledger;
use super::numbered::Read;
use crate::ari::remote::Patience;
use crate::limits::{PUSH_AHEAD_LINES_MAX, PUSH_IDLE_MAX};
use crate::{Client, Download, Error, Request, Upload};

/// Beginnings of the codes with which a stream may end although another one would succeed.
const PASSING: [&str; 5] =
    ["engine.", "ari.idle", "request.cut", "request.too_large", "auth.issuer_unavailable"];

pub struct Session {
    pub client: Client,
    /// Encoded for a URL.
    pub source: String,
    pub patience: Patience,
    pub progress: ProgressBar,
}

/// What the two directions of a request share.
struct Exchange<'a> {
    ledger: RefCell<&'a mut Ledger>,
    answered: Notify,
}

/// A line of the reply: a result, or the summary.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Answer {
    status: Option<LineStatus>,
    code: String,
    pointer: String,
    detail: String,
    summary: Option<Counts>,
}

impl Session {
    pub async fn send_all(
        mut self,
        mut lines: Receiver<Read>,
        ledger: &mut Ledger,
    ) -> anyhow::Result<()> {
        loop {
            while ledger.is_empty() {
                let Some(line) = lines.recv().await else { return Ok(()) };
                ledger.add([line]);
                // Waiting for the input is no failure of the server.
                self.patience.renew();
            }
            let request = Request::post(format!("/v1/ari?source={}", self.source));
            let (upload, download) =
                self.client.stream(request.content_type("application/x-ndjson")).await?;
            let exchange = Exchange { ledger: RefCell::new(&mut *ledger), answered: Notify::new() };
            let ended = tokio::select! {
                biased;
                never = exchange.send(upload, &mut lines) => match never {},
                ended = self.receive(download, &exchange) => ended,
            };
            if let Err(error) = ended {
                self.progress.set_message(format!("(last retry: {error})"));
                self.patience.after(error.downcast()?).await?;
                ledger.interrupted();
            }
        }
    }

    async fn receive(
        &mut self,
        mut download: Download,
        exchange: &Exchange<'_>,
    ) -> anyhow::Result<()> {
        while let Some(answer) = download.next_json::<Answer>().await? {
            let mut ledger = exchange.ledger.borrow_mut();
            if let Some(summary) = &answer.summary {
                ledger.report.warnings.extend(summary.warnings.iter().map(|it| it.detail.clone()));
            }
            match answer {
                Answer { summary: Some(Counts { code: Some(code), detail, .. }), .. } => {
                    let why = format!("{code}: {}", detail.unwrap_or_default());
                    if PASSING.iter().any(|start| code.starts_with(start)) {
                        bail!(Error::Broken(why));
                    }
                    bail!("the server ended the stream: {why}");
                }
                Answer { summary: Some(_), .. } if ledger.is_empty() => return Ok(()),
                // Only whole lines are sent, so a partial one was cut on its way.
                Answer { status: Some(status), code, pointer, detail, .. }
                    if code != "ari.partial_line" =>
                {
                    let detail = Message::untranslated(detail);
                    ledger.answer(status, Refusal::new(&code, &pointer, detail))?;
                }
                _ => break,
            }
            exchange.answered.notify_one();
            self.patience.renew();
            self.progress.inc(1);
        }
        bail!(Error::Broken("the reply ended early".to_owned()))
    }
}

impl Exchange<'_> {
    /// Ends the request when the input ends or pauses. Never returns: the reply says how it went.
    async fn send(&self, upload: Upload, lines: &mut Receiver<Read>) -> Infallible {
        let mut text = self.ledger.borrow().unanswered();
        while upload.send(text).await.is_ok() {
            while self.ledger.borrow().is_full() {
                self.answered.notified().await;
            }
            let mut read = Vec::new();
            let more = timeout(PUSH_IDLE_MAX, lines.recv_many(&mut read, PUSH_AHEAD_LINES_MAX));
            let Ok(1..) = more.await else { break };
            text = self.ledger.borrow_mut().add(read);
        }
        upload.finish();
        std::future::pending().await
    }
}
