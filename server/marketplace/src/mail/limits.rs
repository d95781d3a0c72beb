//! Bounds of mail.

use std::time::Duration;

/// Changes of one booking that are mailed, because a guest can name any address.
pub const MAILED_CHANGES_MAX: u32 = 10;

/// Rows about rooms in one mail.
pub const MAILED_ROOM_ROWS_MAX: usize = 100;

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

/// When a hotel is reminded of a claim that it has not answered, in milliseconds after the claim.
pub const CLAIM_REMINDERS_AFTER_MS: [u64; 3] = [3_600_000, 6 * 3_600_000, 20 * 3_600_000];
