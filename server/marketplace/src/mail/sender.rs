//! The leader's passes over the queue: word what is due, send it, and store what became of it.
//!
//! A server or an account that cannot be used pauses all mails and costs none of them an attempt.
//! **Invariant:** a mail is sent twice only if the server's answer, or this node, was lost.

use std::time::Duration;

use futures_util::future::join_all;
use lettre::Message;
use tokio::task::yield_now;
use tokio::time::sleep;

use super::letter::{Dead, Fault, Letter};
use super::pace::Pace;
use super::settings::Transport;
use super::smtp::{self, Session, Stage};
use super::{Mailer, Settings};
use crate::accounts::private_file;
use crate::limits::TURN_TIME_MAX;
use crate::mail::limits::{
    DEAD_LETTERS_MAX, MAIL_PATIENCE_MS, MAIL_PAUSE_FIRST_MS, MAIL_PAUSE_MAX_MS, MAIL_TIMEOUT,
    MAILS_AT_ONCE, MAILS_LOOK_EVERY, MAILS_PER_LOOK, SMTP_CONNECTIONS_MAX,
};
use crate::outbound::{Breaker, Retries, Service, TimedOut};
use crate::registry::{Table, Transaction, ids_of};
use crate::{Error, clock};

const SERVER: Service = Service { name: "mail", timeout: MAIL_TIMEOUT };
const OF_A_MAIL: Retries = Retries {
    pause_first_ms: MAIL_PAUSE_FIRST_MS,
    pause_max_ms: MAIL_PAUSE_MAX_MS,
    patience_ms: MAIL_PATIENCE_MS,
};

/// What became of a mail.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Sent,
    /// What it is about is gone.
    Obsolete,
    Deferred(Fault),
    /// The server has all of it, and did not answer.
    Unsure,
    Dead(Fault),
}

type Queued = (u128, Letter);

impl Mailer {
    /// The age of the first mail in the queue, in milliseconds.
    pub fn longest_wait_ms(&self) -> Option<u64> {
        let (_, first) = self.app.rows::<Letter>(None).next()?;
        Some(self.app.now_ms().since(first.queued_ms))
    }

    pub(super) async fn keep_sending(&self, settings: &Settings) {
        let mut pace = Pace::default();
        loop {
            let waiting = self.app.reader().registry().count(Table::Letters as u8);
            metrics::gauge!("holdfast_mails_waiting").set(waiting as f64);
            let is_paused = waiting > 0 && pace.is_paused();
            metrics::gauge!("holdfast_mails_paused").set(f64::from(u8::from(is_paused)));
            if waiting > 0 && pace.is_due(self.app.now_ms()) {
                match self.pass(settings, &mut pace).await {
                    Ok(()) => pace.resume(),
                    Err(error) => pace.pause(&error, self.app.now_ms()),
                }
            }
            let looks = u32::try_from(1 + waiting / MAILS_PER_LOOK).unwrap_or(1);
            sleep(MAILS_LOOK_EVERY * looks).await;
        }
    }

    /// Tries each mail that is due, oldest first.
    async fn pass(&self, settings: &Settings, pace: &mut Pace) -> Result<(), smtp::Error> {
        let mut sessions: [Option<Session>; SMTP_CONNECTIONS_MAX] = Default::default();
        let mut after = None;
        loop {
            let some: Vec<Queued> = self.app.rows::<Letter>(after).take(MAILS_AT_ONCE).collect();
            let Some((last, _)) = some.last() else { break };
            after = Some(*last);
            let now = self.app.now_ms();
            let is_due = |it: &&Queued| it.1.breaker.is_none_or(|it| it.retry_ms <= now);
            let mut due: Vec<&Queued> = some.iter().filter(is_due).collect();
            while !due.is_empty() {
                let gap = pace.gap;
                let lanes = due.chunks(due.len().div_ceil(pace.connections())).zip(&mut sessions);
                let lanes =
                    lanes.map(|(lane, session)| self.send_some(settings, lane, session, gap));
                let (fates, errors): (Vec<_>, Vec<_>) = join_all(lanes).await.into_iter().unzip();
                let fates = fates.concat();
                self.store(&fates).await;
                if fates.iter().any(|(_, fate)| *fate == Fate::Sent) {
                    pace.resume();
                    pace.speed_up();
                }
                // A server may take fewer connections than are offered.
                let ends_pass = |error: &smtp::Error| {
                    fates.is_empty() || matches!(error, smtp::Error::Account(_))
                };
                if let Some(error) = errors.into_iter().flatten().find(ends_pass) {
                    return Err(error);
                }
                due.retain(|(id, _)| fates.iter().all(|((done, _), _)| done != id));
            }
            yield_now().await;
        }
        join_all(sessions.into_iter().flatten().map(Session::quit)).await;
        Ok(())
    }

    /// Stops when the server cannot be used, and when it is time to store what was sent.
    async fn send_some<'q>(
        &self,
        settings: &Settings,
        lane: &[&'q Queued],
        session: &mut Option<Session>,
        gap: Duration,
    ) -> (Vec<(&'q Queued, Fate)>, Option<smtp::Error>) {
        let mut fates = Vec::new();
        let end = clock::timer() + TURN_TIME_MAX;
        for &queued in lane {
            let (id, letter) = queued;
            let message = self.page(*id, &letter.content).and_then(|page| {
                let Some(page) = page else { return Ok(None) };
                let link = settings
                    .site
                    .as_ref()
                    .and_then(|site| page.link(site, &letter.content, self.app.sealer()));
                page.message(settings, *id, letter.queued_ms, link.as_ref()).map(Some)
            });
            let fate = match message {
                Ok(Some(message)) => self.send(settings, *id, &message, session).await,
                Ok(None) => Ok(Fate::Obsolete),
                Err(fault) => Ok(Fate::Dead(fault)),
            };
            match fate {
                Ok(fate) => fates.push((queued, fate)),
                Err(error) => return (fates, Some(error)),
            }
            if !gap.is_zero() {
                sleep(gap).await;
            }
            if clock::timer() >= end {
                break;
            }
        }
        (fates, None)
    }

    async fn send(
        &self,
        settings: &Settings,
        id: u128,
        message: &Message,
        session: &mut Option<Session>,
    ) -> Result<Fate, smtp::Error> {
        let mut stage = Stage::Server;
        let call = async {
            let server = match &settings.transport {
                Transport::Smtp(server) => server,
                Transport::Ses => return self.ses.send(message, &mut stage).await,
                Transport::Files => {
                    let path = self.data_dir.join(&settings.dir).join(format!("{id:032x}.eml"));
                    let bytes = self.file_of(id, message);
                    return Ok(
                        private_file::aside(move || private_file::replace(&path, &bytes)).await?
                    );
                }
            };
            // After a failure it is dropped, whatever state it is in.
            let mut open = match session.take() {
                Some(open) => open,
                None => Session::open(server, settings.from.email.domain(), &self.tls).await?,
            };
            open.send(message, &mut stage).await.map(|()| *session = Some(open))
        };
        let sent = SERVER.call(Box::pin(call)).await;
        Ok(match (sent, stage) {
            (Ok(()), _) => Fate::Sent,
            (Err(smtp::Error::Address), _) => Fate::Dead(Fault::Address),
            (Err(error @ smtp::Error::Account(_)), _) | (Err(error), Stage::Server) => {
                return Err(error);
            }
            (Err(smtp::Error::Status(status @ 500..)), _) => Fate::Dead(Fault::Refused(status)),
            (Err(smtp::Error::Status(status)), _) => Fate::Deferred(Fault::Refused(status)),
            (Err(_), Stage::Mail) => Fate::Deferred(Fault::Interrupted),
            (Err(_), Stage::Sent) => Fate::Unsure,
        })
    }

    /// Until it succeeds: without it, the same mails would be sent again and again.
    async fn store(&self, fates: &[(&Queued, Fate)]) {
        while !fates.is_empty() {
            if let Ok(done) = self.app.transact(|it| self.write(it, fates)).await {
                let dead = done.made.iter().filter(|result| **result == "dead").count();
                if dead > 0 {
                    tracing::warn!(
                        dead,
                        "mails were given up: their guests or partners do not get them. Read GET \
                         /v1/admin/dead-letters; if all are refused, correct [mail] and retry them"
                    );
                }
                for result in done.made {
                    metrics::counter!("holdfast_mails_total", "result" => result).increment(1);
                }
                return;
            }
            sleep(MAILS_LOOK_EVERY).await;
        }
    }

    /// Returns the results, as the metric names them.
    fn write(
        &self,
        transaction: &mut Transaction<'_>,
        fates: &[(&Queued, Fate)],
    ) -> Result<Vec<&'static str>, Error> {
        let now = self.app.now_ms();
        let reader = self.app.reader();
        let mut results = Vec::new();
        let mut room =
            DEAD_LETTERS_MAX.saturating_sub(reader.registry().count(Table::DeadLetters as u8));
        let mut oldest = None;
        for &(&(id, ref letter), fate) in fates {
            // Another leader may have sent it.
            if transaction.get::<Letter>(id)?.is_none() {
                continue;
            }
            let breaker = Breaker::failed(letter.breaker, OF_A_MAIL, now, 0);
            let letter = Letter { breaker: Some(breaker), ..letter.clone() };
            let (result, fault, is_retried) = match fate {
                Fate::Sent => ("sent", None, false),
                Fate::Obsolete => ("obsolete", None, false),
                Fate::Deferred(fault) => ("deferred", Some(fault), true),
                Fate::Unsure => ("unsure", Some(Fault::Interrupted), true),
                Fate::Dead(fault) => ("dead", Some(fault), false),
            };
            if is_retried && !breaker.is_exhausted(OF_A_MAIL, now) {
                transaction.put(id, &letter);
                results.push(result);
                continue;
            }
            transaction.remove::<Letter>(id);
            results.push(fault.map_or(result, |_| "dead"));
            if let Some(fault) = fault {
                if room == 0 {
                    oldest = ids_of::<Dead>(reader, oldest).next();
                    oldest.iter().for_each(|oldest| transaction.remove::<Dead>(*oldest));
                }
                room = room.saturating_sub(1);
                transaction.put(id, &Dead { letter, fault, at_ms: now });
            }
        }
        Ok(results)
    }
}

impl From<TimedOut> for smtp::Error {
    fn from(_: TimedOut) -> Self {
        Self::Io(std::io::ErrorKind::TimedOut.into())
    }
}
