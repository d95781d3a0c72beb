//! Bounds of payments.

use std::time::Duration;

/// Bookings whose payments the leader works on at once.
pub const BOOKINGS_AT_ONCE: usize = 128;

/// Captures that are under way or wait for the next entry of the log, which they then share.
pub const CAPTURES_TOGETHER_MAX: usize = 1_024;

/// Changed bookings that wait for the worker; beyond that, it looks at all bookings again.
pub const CHANGED_BOOKINGS_MAX: usize = 262_144;

/// How often the worker takes the changed bookings; their steps then share log entries.
pub const PAYMENTS_LOOK_EVERY: Duration = Duration::from_millis(50);

/// Bookings that it looks at between two pauses when it looks at all.
pub const BOOKINGS_PER_TURN: usize = 4_096;

/// The pause after a step has first got no answer, in milliseconds. It doubles each time.
pub const STEP_PAUSE_FIRST_MS: u64 = 500;

/// The longest pause between two attempts at a step, in milliseconds. A step is never given up.
pub const STEP_PAUSE_MAX_MS: u64 = 15 * 60 * 1_000;

/// The longest pause between two attempts to reach a provider that is down, in milliseconds.
pub const PROVIDER_PAUSE_MAX_MS: u64 = 30 * 1_000;

/// How long rooms wait for a PromptPay transfer by default, in minutes.
pub const TRANSFER_MINUTES_DEFAULT: u32 = 15;

/// How far the timestamp of a provider's webhook may be from this node's clock, in seconds.
pub const WEBHOOK_TOLERANCE_S: u64 = 300;

/// Bytes of a bank's id for a transaction.
pub const TRANSACTION_ID_BYTES_MAX: usize = 128;

/// Requests that a node sends to Stripe in a second by default: the limit of a sandbox.
pub const STRIPE_REQUESTS_PER_SECOND_DEFAULT: u32 = 25;

/// How long a guest's request waits for Stripe, with all calls, their turns and their retries.
pub const STRIPE_WAIT_MAX: Duration = Duration::from_secs(20);

/// Attempts at one call for a guest while Stripe says that it should be repeated.
pub const STRIPE_ATTEMPTS_MAX: u32 = 10;

/// The pause after the first of these attempts, in milliseconds. It doubles each time.
pub const STRIPE_PAUSE_FIRST_MS: u64 = 250;

/// The longest pause between two of these attempts, in milliseconds.
pub const STRIPE_PAUSE_MAX_MS: u64 = 2_000;

/// Bytes of an answer from Stripe.
pub const STRIPE_ANSWER_BYTES_MAX: usize = 4 * 1_024 * 1_024;

/// Pages of 100 that are read of a list at Stripe.
pub const STRIPE_PAGES_MAX: usize = 10;

/// How long the slip of a claim without an answer is kept, in milliseconds.
pub const SLIP_MS_KEPT: u64 = 30 * 24 * 3_600 * 1_000;

/// Slips that are kept; a further one displaces that of the oldest code.
pub const SLIPS_MAX: usize = 4_096;

/// How long a guest's claims keep no rooms after a hotel has rejected one, in milliseconds.
pub const REJECTION_MS_KEPT: u64 = 90 * 24 * 3_600 * 1_000;

/// How long Stripe's page stays open if we fail to close it, in seconds. Stripe's least is 30 minutes.
pub const STRIPE_PAGE_S_OPEN: u32 = 3_600;

/// Characters of a hotel's name on Stripe's page.
pub const STRIPE_NAME_CHARS_MAX: usize = 200;

/// Characters of a hotel's name on a card's statement: what fits beside the account's longest prefix.
pub const STRIPE_SUFFIX_CHARS_MAX: usize = 10;

/// How often a node looks whether work at Stripe is due.
pub const STRIPE_UPKEEP_EVERY: Duration = Duration::from_secs(1);

/// The pause after that work has failed, in milliseconds.
pub const STRIPE_UPKEEP_PAUSE_MS: u64 = 15 * 60 * 1_000;

/// How often Stripe's lists are compared with the ledgers, in milliseconds.
pub const COMPARISON_EVERY_MS: u64 = 24 * 3_600 * 1_000;

/// How long a payment or a step may be under way before it counts as a difference, in milliseconds.
pub const DIFFERENCE_AFTER_MS: u64 = 3_600 * 1_000;

/// How long a difference is listed, and how far back refunds are compared, in milliseconds.
pub const DIFFERENCE_MS_KEPT: u64 = 30 * 24 * 3_600 * 1_000;

/// How far back disputes are compared, in milliseconds. One can take three months.
pub const DISPUTES_MS_COMPARED: u64 = 180 * 24 * 3_600 * 1_000;

/// Days after the departure for which an erased guest's card is kept: a no-show can be reported for two.
pub const CARD_DAYS_KEPT: u16 = 2;
