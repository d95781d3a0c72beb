//! Bounds of the use cases.

use std::time::Duration;

/// Payments of expired holds that are remembered until the providers have voided them.
pub const LAPSED_PAYMENTS_MAX: usize = 65_536;

/// Of those, how many per principal; beyond that, their own oldest one is dropped.
pub const LAPSED_PER_PRINCIPAL_MAX: usize = 1_024;

/// Bookings of a hotel examined for one page; the next page continues.
pub const LISTED_BOOKINGS_MAX: usize = 10_000;

/// How long a request waits for a payment provider that has no limit of its own, before it answers
/// that the result is unknown.
pub const PAYMENT_WAIT_MAX: Duration = Duration::from_secs(4);

/// How long a capture, charge, refund or void may take before it is tried again.
pub const PAYMENT_STEP_WAIT_MAX: Duration = Duration::from_secs(20);

/// The pauses after which a void is repeated while the provider does not find the payment.
pub const VOID_PAUSES: [Duration; 4] = [
    Duration::from_secs(2),
    Duration::from_secs(60),
    Duration::from_secs(600),
    Duration::from_secs(3_600),
];

/// Steps in a booking's ledger up to which further charges are made; then the guest pays at the
/// hotel.
pub const CHARGE_STEPS_MAX: usize = 48;

/// The same for refunds; then the hotel refunds by hand.
pub const REFUND_STEPS_MAX: usize = 120;

/// How long an answer of the mock provider takes with `tok_slow`.
pub const MOCK_SLOW: Duration = Duration::from_secs(2);

/// Calls that the mock provider remembers for `tok_lost`.
pub const MOCK_LOST_ANSWERS_MAX: usize = 65_536;

/// How long rooms wait for a guest who is on a card provider's page, in seconds.
pub const CHECKOUT_WINDOW_S: u32 = 20 * 60;

/// How long such a payment is kept, in milliseconds: longer than the provider's page can be open.
pub const CHECKOUT_MS_KEPT: u64 = 2 * 24 * 3_600 * 1_000;

/// Such payments that are kept; then new ones are refused.
pub const CHECKOUTS_MAX: usize = 1_000_000;

/// PromptPay transfers that are kept; then new ones are refused.
pub const TRANSFERS_MAX: usize = 1_000_000;

/// PromptPay codes that one guest may leave unpaid in a day.
pub const CODES_PER_GUEST_MAX: u32 = 20;

/// The same for a partner, an agent or an admin.
pub const CODES_PER_ORGANISATION_MAX: u32 = 2_000;

/// Under `strict`, declined cards of one guest in an hour.
pub const DECLINES_PER_GUEST_MAX: u32 = 5;
/// A network gets no new holds in a hotel after the unpaid codes or declined cards of this many guests there.
pub const FAILING_GUESTS_PER_HOTEL: u32 = 4;
/// E-mail addresses that one account, or one booking, can have over time.
pub const ADDRESSES_MAX: usize = 100;
/// Holds that an account remembers to have paid for although it made them as a visitor; the oldest gives way.
pub const ADOPTED_HOLDS_MAX: usize = 200;
/// How long it is known who has put an address on a booking: longer than a stay can lie ahead; in milliseconds.
pub const ADDRESS_GRANT_MS: u64 = 4 * 365 * 86_400_000;

/// How long a transfer for which no money came is kept after its window, in milliseconds.
pub const TRANSFER_UNPAID_MS_KEPT: u64 = 7 * 24 * 3_600 * 1_000;

/// How long one that made its booking is kept after its last payment, in milliseconds.
pub const TRANSFER_PAID_MS_KEPT: u64 = 30 * 24 * 3_600 * 1_000;

/// Payments that are recorded for one PromptPay code.
pub const TRANSFER_PAYMENTS_MAX: usize = 16;

/// How long a write that this node would refuse waits for a leader to confirm the node's state;
/// long enough for an election.
pub const CONFIRM_WAIT: Duration = Duration::from_secs(5);

/// Requests with idempotency keys in flight on this node.
pub const KEYS_IN_FLIGHT_MAX: usize = 65_536;

/// Of those, how many per guest.
pub const IN_FLIGHT_PER_GUEST_MAX: usize = 64;

/// Of those, how many per partner, agent or admin.
pub const IN_FLIGHT_PER_ORGANISATION_MAX: usize = 4_096;

/// Requests that continue at once after waiting for an event that may wake thousands at the same
/// moment.
pub const TURNS_MAX: usize = 2;

/// Availability streams of a node, in per cent of its connections.
pub const LISTENERS_PERCENT: usize = 70;

/// Changes of its hotel by which an availability stream may fall behind; then it ends.
pub const LISTENER_BEHIND_MAX: usize = 16_384;

/// Changes of all hotels that a node keeps for its availability streams.
pub const LISTENERS_CHANGES_MAX: usize = 131_072;

/// Missed changes that a resumed availability stream sends; after more, it sends a snapshot.
pub const LISTENER_RESUME_MAX: usize = 2_048;

/// Age of a node's state at which its silent availability streams end.
pub const LISTENER_STALE_MAX: Duration = Duration::from_secs(10);

/// Long polls for events that wait at a node, in per cent of its connections.
pub const POLLS_PERCENT: usize = 10;

/// Of those, how many per partner.
pub const POLLS_PER_PARTNER_MAX: usize = 64;

/// Blocks of the change feed that are read for one page of events, or to resume one stream.
pub const EVENT_BLOCKS_READ_MAX: usize = 256;

/// Radius of a search around a hotel, in metres.
pub const AROUND_HOTEL_M: u32 = 5_000;

/// How long replaced reference rates are kept for the later pages of searches, in milliseconds.
pub const FX_REPLACED_MS_KEPT: u64 = 24 * 60 * 60 * 1_000;

/// Nights, in all rows, that one change of the calendar writes.
pub const CALENDAR_CELLS_CHANGED_MAX: usize = 250_000;

/// Headings of columns whose meaning is remembered for a hotel; the oldest gives way.
pub const REMEMBERED_COLUMNS_MAX: usize = 64;

/// How often a transaction is decided while others change what it reads; then the answer is 503.
pub const TRANSACTION_ATTEMPTS_MAX: usize = 64;

/// Ids that a list takes from the registry at a time.
pub const REGISTRY_IDS_AT_ONCE: usize = 256;

/// Organisations that wait for approval; approving or suspending one makes room.
pub const PARTNERS_PENDING_MAX: usize = 1_000;

/// Requests that an organisation may send to change something before it is approved.
pub const PENDING_WRITES_MAX: u32 = 300;

/// How often a node checks whether the voters have changed, and then fetches the files that it lacks.
pub const VOTERS_LOOK_EVERY: Duration = Duration::from_millis(250);

/// How often the leader checks that the log has its configured quota of agents.
pub const AGENT_QUOTA_LOOK_EVERY: Duration = Duration::from_millis(250);

/// Stages that are noted for one sampled request. Later ones count as part of the last.
pub const STAGE_MARKS_MAX: usize = 32;

/// Changed hotels that one suggestion puts into the index of names before it is answered.
pub const HOTEL_NAMES_AT_ONCE: usize = 512;

/// How often a node puts changed hotels into that index by itself.
pub const HOTEL_NAMES_LOOK_EVERY: Duration = Duration::from_secs(1);

/// Hotels whose calendars one search reads for a caller without an account, and for a page.
pub const SEARCH_HOTELS_ANONYMOUS: usize = 8_192;

/// Hotels of an area above which its searches yield to other work.
pub const SEARCH_HOTELS_LARGE: usize = 4_096;

/// Receipts and credit notes in memory: those of bookings that are not archived.
pub const RECEIPTS_MAX: usize = 16_000_000;

/// Photos with files in the deployment, deleted ones included.
pub const PHOTOS_MAX: usize = 8_000_000;

/// Webhooks of all organisations.
pub const WEBHOOKS_MAX: usize = 65_536;

/// Users with saved searches.
pub const SAVING_USERS_MAX: usize = 1_000_000;

/// Saved searches of all users whose price is watched.
pub const PRICE_WATCHES_MAX: usize = 1_000_000;

/// How often the leader compares the configured capacities with those in the log.
pub const CAPACITIES_LOOK_EVERY: Duration = Duration::from_secs(1);

/// More entries than any log gains in a millisecond. Indexes stay below 2^53 until the year 2255.
pub const FORK_ENTRIES_PER_MS: u64 = 1_000;

/// The least distance from the last known entry to the first of the next history, if the clock is behind.
pub const FORK_GAP_MIN: u64 = 1 << 32;

/// Guests' keys that are tried to see whether the deployment key is the right one.
pub const KEYS_SAMPLED: usize = 1_000;

/// How often a leader tries to put the deployment key's fingerprint into the log.
pub const FINGERPRINT_LOOK_EVERY: Duration = Duration::from_secs(2);
