//! The bounds of webhooks and mail, and of what a receiver can cost.

use std::time::Duration;

/// Webhooks of one organisation.
pub const WEBHOOKS_PER_PARTNER_MAX: usize = 32;
/// Webhooks of all organisations.
pub const WEBHOOKS_MAX: usize = 65_536;
/// Tests and redeliveries of one webhook that wait.
pub const WEBHOOK_REQUESTS_MAX: usize = 16;
/// How long a retry of the request that made a secret gets it again, in milliseconds.
pub const SECRET_REPLAY_MS: u64 = 60 * 60 * 1_000;
/// How long a secret still signs after its rotation, in milliseconds.
pub const SECRET_OVERLAP_MS: u64 = 24 * 60 * 60 * 1_000;

/// Timeout of one attempt, from looking up the name to the head of the answer.
pub const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause after the first failure, in milliseconds; it doubles with each further one.
pub const DELIVERY_PAUSE_FIRST_MS: u64 = 1_000;
/// The longest pause between attempts, in milliseconds.
pub const DELIVERY_PAUSE_MAX_MS: u64 = 60 * 60 * 1_000;
/// How long a webhook may fail before it is disabled, in milliseconds.
pub const DELIVERY_PATIENCE_MS: u64 = 3 * 24 * 60 * 60 * 1_000;
/// Attempts in one record of a delivery log. Part of the format.
pub const LOG_PAGE_ATTEMPTS: u64 = 16;
/// Records of one delivery log; a new one replaces the oldest. Part of the format.
pub const LOG_PAGES: u64 = 8;

/// Connections to receivers, if there are enough descriptors.
pub const OUTBOUND_CONNECTIONS_MAX: usize = 4_096;
/// The same if there are none to spare; they are part of `DESCRIPTORS_RESERVED`.
pub const OUTBOUND_CONNECTIONS_MIN: usize = 32;
/// Of those, to one organisation; never more than a quarter.
pub const OUTBOUND_PER_PARTNER_MAX: usize = 32;
/// Of those, to one webhook, each for other hotels.
pub const OUTBOUND_PER_WEBHOOK_MAX: usize = 8;
/// Names that are being looked up; each takes a thread. Failing webhooks and tests get at most half of
/// these, and half of the connections.
pub const LOOKUPS_MAX: usize = 256;
/// Addresses of one name that are tried.
pub const ADDRESSES_TRIED_MAX: usize = 4;
/// How long one of them may take to connect, unless it is the last.
pub const CONNECT_WAIT_MAX: Duration = Duration::from_secs(2);
/// Bytes that are read from one connection, TLS included.
pub const RECEIVED_BYTES_MAX: u64 = 256 * 1024;
/// How long the body of an answer is read so that its connection can be used again.
pub const ANSWER_BODY_WAIT_MAX: Duration = Duration::from_millis(100);

/// Events that a webhook sends in one turn.
pub const TURN_EVENTS_MAX: usize = 64;
/// Their size at which a turn takes no further one, in bytes.
pub const TURN_BYTES_MAX: usize = 128 * 1024;
/// Blocks of the change feed that a turn searches.
pub const TURN_BLOCKS_MAX: usize = 64;
/// Age at which a turn begins no further attempt.
pub const TURN_TIME_MAX: Duration = Duration::from_secs(2);
/// The pause of a webhook whose events cannot be read, in milliseconds.
pub const UNREADABLE_PAUSE_MS: u64 = 10_000;

/// How often a node checks whether it has to send, and which retries are due.
pub const WEBHOOKS_LOOK_EVERY: Duration = Duration::from_millis(100);
/// The pause between two reads of the newest changes, so that each finds several.
pub const WEBHOOKS_READ_PAUSE: Duration = Duration::from_millis(10);
/// How often progress is stored. What was sent since is sent again after a change of leader.
pub const PROGRESS_STORE_EVERY: Duration = Duration::from_millis(250);
/// How often it is stored if nothing was sent, and confirmed to the change feed.
pub const PROGRESS_CONFIRM_EVERY: Duration = Duration::from_secs(5);
/// Webhooks whose progress one transaction stores.
pub const PROGRESS_AT_ONCE: usize = 128;
/// Age up to which undelivered events are put into snapshots, in milliseconds.
pub const BACKLOG_CARRIED_MS: u64 = 5 * 60 * 1_000;

/// Events in one call to SQS or EventBridge; neither takes more.
pub const PUBLISH_BATCH_EVENTS_MAX: usize = 10;
/// Their bytes; a larger event is dropped. Emulators and older queues take no more than 256 KiB.
pub const PUBLISH_BATCH_BYTES_MAX: usize = 250 * 1024;
/// Timeout of one such call.
pub const PUBLISH_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause after the first failed call, in milliseconds; it doubles with each further one.
pub const PUBLISH_PAUSE_FIRST_MS: u64 = 100;
/// The longest pause between such calls, in milliseconds.
pub const PUBLISH_PAUSE_MAX_MS: u64 = 30 * 1_000;
/// How often the leader looks for events to publish.
pub const PUBLISH_LOOK_EVERY: Duration = Duration::from_millis(100);
/// How often it stores how far it has published. The next leader repeats the rest.
pub const PUBLISH_CONFIRM_EVERY: Duration = Duration::from_secs(1);

/// Mails that wait. At the limit, those about bookings wait in the feed, and others are not sent.
pub const MAILS_WAITING_MAX: usize = 1_000_000;
/// Changes of one booking that are mailed, because a guest can name any address.
pub const MAILED_CHANGES_MAX: u32 = 10;
/// Days before check-in from which a guest gets the pre-arrival mail.
pub const ARRIVAL_MAILED_DAYS: u16 = 3;
/// The hour at the hotel from which that mail is queued.
pub const ARRIVAL_HOUR_FIRST: u16 = 9;
/// The hour at the hotel from which it waits for the next day.
pub const ARRIVAL_HOUR_END: u16 = 20;
/// Age of a booking before it gets that mail, in milliseconds.
pub const ARRIVAL_BOOKED_MS_MIN: u64 = 24 * 60 * 60 * 1_000;
/// How often the leader looks for such bookings, in milliseconds of log time.
pub const ARRIVALS_LOOK_EVERY_MS: u64 = 15 * 60 * 1_000;
/// Bookings that it looks at in one step.
pub const ARRIVALS_AT_ONCE: usize = 256;
/// Mails whose results are stored together. A change of leader may send as many again.
pub const MAILS_AT_ONCE: usize = 64;
/// Connections to the mail server.
pub const SMTP_CONNECTIONS_MAX: usize = 4;
/// Bytes of one reply of the mail server.
pub const SMTP_REPLY_BYTES_MAX: u64 = 16 * 1024;
/// Timeout of one mail, from connecting to the server's last reply.
pub const MAIL_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause after the first failure, in milliseconds; it doubles with each further one.
pub const MAIL_PAUSE_FIRST_MS: u64 = 1_000;
/// The longest pause of a mail that the server has put off, in milliseconds.
pub const MAIL_PAUSE_MAX_MS: u64 = 15 * 60 * 1_000;
/// The longest pause of all mails while the server cannot be used, in milliseconds.
pub const SMTP_PAUSE_MAX_MS: u64 = 30 * 1_000;
/// The time between two mails after the server has throttled or refused the account. It doubles
/// with each further refusal, and shrinks while mails are taken.
pub const MAIL_GAP_FIRST: Duration = Duration::from_millis(80);
/// The longest such time.
pub const MAIL_GAP_MAX: Duration = Duration::from_millis(1_280);
/// How long a mail may be put off before it becomes a dead letter, in milliseconds.
pub const MAIL_PATIENCE_MS: u64 = 3 * 24 * 60 * 60 * 1_000;
/// How often the leader looks for mails to send, at most.
pub const MAILS_LOOK_EVERY: Duration = Duration::from_millis(100);
/// Waiting mails for which that pause is longer by as much again.
pub const MAILS_PER_LOOK: usize = 2_000;
/// Dead letters; a new one replaces the oldest.
pub const DEAD_LETTERS_MAX: usize = 10_000;
/// How long a dead letter is kept, in milliseconds.
pub const DEAD_LETTER_MS_KEPT: u64 = 30 * 24 * 60 * 60 * 1_000;
/// Dead letters that one request queues again.
pub const DEAD_LETTERS_RETRIED_MAX: usize = 1_000;
/// Bytes at the start of a mail's file in which an erasure looks for its recipient.
pub const MAIL_HEAD_BYTES_MAX: u64 = 4_096;

/// The least fall of a saved search's lowest price that is mailed, in basis points.
pub const PRICE_FALL_BP_MIN: u16 = 100;
/// The pause between two mails about prices to one user, in milliseconds.
pub const PRICE_MAIL_PAUSE_MS: u64 = 24 * 60 * 60 * 1_000;
/// The shortest pause between two rounds of checks of saved searches.
pub const PRICE_ROUND_PAUSE_MIN: Duration = Duration::from_millis(250);
/// After a round, the leader pauses this many times as long as the round took.
pub const PRICE_ROUND_PAUSE_FACTOR: u32 = 4;
