//! Every limit of the engine, with its unit.
//!
//! Most limits are part of the rules ([`crate::rules`]): apply reads them, so another number would
//! change what a log means. Never edit such a limit after a release. Add a constant with the new
//! number, and let `Rules` choose between the two. A test checks the value of each.

/// Blockers that a refusal names: enough for every night of the longest stay. Limited because a
/// refusal may be stored with its idempotency key.
pub const BLOCKERS_MAX: usize = 400;

/// Bookings that a refusal names because they prevent a removal or a change.
pub const NAMED_BOOKINGS_MAX: usize = 20;
/// Latest log time, in milliseconds: the start of the last night that a date can name.
pub const LOG_TIME_MS_MAX: u64 = 65_535 * 24 * 3_600 * 1_000;
/// Rooms that one cell can count: the width of its 12-bit fields.
pub const ROOMS_PER_CELL_MAX: u32 = 4_095;
/// Overbooking rooms that one cell can grant: the width of its 8-bit field.
pub const OVERBOOK_MAX: u32 = 255;
/// Greatest horizon of a deployment, in nights.
pub const HORIZON_NIGHTS_MAX: u16 = 1_100;
/// Smallest horizon of a deployment, in nights.
pub const HORIZON_NIGHTS_MIN: u16 = 30;
/// Zeroed nights between the end of the horizon and the slot that is reused next.
pub const SPARE_NIGHTS: u16 = 16;
/// Calendar words that one step zeroes for past nights. Each row counts as eight more words.
pub const RETIRE_WORDS_MAX: u32 = 32_768;
/// Longest stay a hotel may allow, in nights.
pub const MAX_STAY_MAX: u16 = 365;
/// Greatest stay limit of a rate word, in nights: 6 bits, of which 0 means "not set" and 63
/// "lifted".
pub const STAY_LIMIT_MAX: u8 = 62;
/// Greatest advance rule or cut-off, in days: no night lies further ahead.
pub const ADVANCE_DAYS_MAX: u16 = HORIZON_NIGHTS_MAX;
/// Numbers of adults for which one night of a rate plan may have its own price.
pub const OCCUPANCY_PRICES_MAX: usize = 12;
/// Nights of all rate plans of a deployment that may have an overlay entry (rules beyond their rate
/// word).
pub const OVERLAY_NIGHTS_MAX: usize = 16_000_000;
/// Of those, how many one partner may have.
pub const OVERLAY_NIGHTS_PER_PARTNER_MAX: usize = 1_000_000;
/// Price of one night in minor units: 32 bits.
pub const PRICE_MAX: i64 = u32::MAX as i64;
/// Lines of one hold.
pub const HOLD_LINES_MAX: usize = 16;
/// Guests of one room times nights, up to which a line keeps what each guest has added to the price.
/// Beyond that, the plan's supplements at the first change count.
pub const LINE_SUPPLEMENTS_MAX: usize = 2_048;
/// Lines of a changed booking.
pub const BOOKING_LINES_MAX: usize = 64;
/// Nights of a changed booking's rooms, also those that were given up. Equal neighbours count once.
pub const BOOKING_NIGHTS_MAX: usize = 8_192;
/// Bytes of the encoded terms of a changed booking.
pub const BOOKING_TERMS_BYTES_MAX: usize = 768 * 1_024;
/// Rooms of one line of a hold.
pub const LINE_QUANTITY_MAX: u16 = 1_000;
/// Children of one room.
pub const CHILDREN_MAX: usize = 16;
/// Age from which a guest is an adult, in years.
pub const ADULT_AGE: u8 = 18;
/// Lifetime of a hold whose request names none, in seconds.
pub const HOLD_TTL_S_DEFAULT: u32 = 15 * 60;
/// Longest lifetime that a request may name for a new or extended hold, in seconds from that
/// request.
pub const HOLD_TTL_S_MAX: u32 = HOLD_TTL_S_DEFAULT;
/// Shortest lifetime that a request may name for a hold, in seconds.
pub const HOLD_TTL_S_MIN: u32 = 1;
/// Latest expiry of a hold, in seconds after it was made.
pub const HOLD_LIFE_S_MAX: u32 = 45 * 60;
/// Times a hold may be extended.
pub const HOLD_EXTENSIONS_MAX: u8 = 2;
/// Longest time for which a payment in flight suspends the expiry of its hold, in milliseconds.
pub const PAYMENT_MS_MAX: u64 = 2 * 60 * 1_000;
/// Longest time for which a hold waits for a bank transfer, in seconds.
pub const TRANSFER_WINDOW_S_MAX: u32 = 60 * 60;
/// The same after the guest has said that the money is sent, in seconds.
pub const CLAIM_WINDOW_S_MAX: u32 = 24 * 60 * 60;
/// Steps in the ledger of one booking: its capture, charges, refunds and disputes.
pub const PAYMENT_STEPS_MAX: usize = 128;
/// Where a deployment limits a guest's share of a cell: one guest may hold one in this many of the
/// rooms that would be free without that guest's holds, and always at least one.
pub const QUOTA_SHARE_OF_FREE: u32 = 4;
/// Room-nights in the live holds of one agent in one hotel, unless the log names another quota.
pub const AGENT_ROOM_NIGHTS_DEFAULT: u32 = 3_000;
/// Holds that one sweep expires.
pub const SWEEP_MAX: u32 = 4_096;
/// Entries of the expiry index that one sweep reads, outdated ones included.
pub const SWEEP_LOOKS_MAX: u32 = 16_384;
/// How long the answer to an idempotency key is kept while the table has room, in milliseconds.
pub const KEY_MS_KEPT: u64 = 24 * 3_600 * 1_000;
/// How long it is kept even when the table is full, in milliseconds.
pub const KEY_MS_SURE: u64 = 3_600 * 1_000;
/// Idempotency keys kept at once. When the table is full, the oldest key makes room if it is at
/// least [`KEY_MS_SURE`] old; otherwise a new key is refused.
pub const KEYS_MAX: usize = 16_000_000;
/// Of those, how many one guest may have.
pub const KEYS_PER_GUEST_MAX: usize = 4_096;
/// Of those, how many one partner or admin may have.
pub const KEYS_PER_ORGANISATION_MAX: usize = 1_000_000;
/// Records of each kind that one tick forgets: idempotency keys, ended holds, client references and
/// ended waitlist entries.
pub const FORGET_MAX: u32 = 16_384;
/// How long an ended hold can be read while the table has room, in milliseconds.
pub const ENDED_HOLD_MS_KEPT: u64 = 24 * 3_600 * 1_000;
/// How long it can be read even when the table is full, in milliseconds.
pub const ENDED_HOLD_MS_SURE: u64 = 3_600 * 1_000;
/// Holds in memory, live and ended. When the table is full, the hold that ended first makes room if
/// that was at least [`ENDED_HOLD_MS_SURE`] ago; otherwise a new hold is refused.
pub const HOLDS_MAX: usize = 16_000_000;
/// Of those, how many one guest may have, ended ones included.
pub const HOLDS_PER_GUEST_MAX: usize = 4_096;
/// Of those, how many one partner or admin may have.
pub const HOLDS_PER_ORGANISATION_MAX: usize = 1_000_000;
/// From rules 2 on, an organisation may have this many times its shares of keys and holds, which
/// then count only what is in memory.
pub const ORGANISATION_SHARE_FACTOR: usize = 8;
/// Answers of one lane that stay in memory from rules 2 on. Older ones become cold.
pub const COLD_KEEP: u32 = 262_144;
/// Times that many may stay while their holds are live. Ended holds without an answer become cold
/// when as many have ended after them.
pub const COLD_PATIENCE: usize = 12;
/// Answers in one block of cold records.
pub const COLD_BLOCK_ANSWERS: usize = 1_024;
/// Blocks in one generation, which is one file.
pub const COLD_GENERATION_BLOCKS: u64 = 64;
/// Blocks of one lane that are kept for [`KEY_MS_KEPT`]. With more, the oldest is kept for
/// [`KEY_MS_SURE`].
pub const COLD_BLOCKS_KEPT: usize = 32_768;
/// Blocks of one lane. At this limit, nothing more becomes cold, and the tables fill.
pub const COLD_BLOCKS_MAX: usize = 262_144;
/// Bookings in memory. At this limit, a confirmation is refused.
pub const BOOKINGS_MAX: usize = 64_000_000;
/// Of those, how many one guest may have.
pub const BOOKINGS_PER_GUEST_MAX: usize = 4_096;
/// Of those, how many one partner or admin may have.
pub const BOOKINGS_PER_ORGANISATION_MAX: usize = 4_000_000;
/// Smallest delay between check-out and archiving, in days. Until then, a hotel in any time zone
/// may still report a no-show.
pub const ARCHIVE_DAYS_MIN: u16 = 3;
/// Greatest delay between check-out and archiving, in days.
pub const ARCHIVE_DAYS_MAX: u16 = 1_095;
/// Bookings that one command archives; the next one continues.
pub const ARCHIVE_MAX: u32 = 256;
/// How long after the start of the check-out day a no-show can be reported, in milliseconds.
pub const NO_SHOW_MS_MAX: u64 = 48 * 3_600 * 1_000;
/// The minute of the next day at which a night ends for the hotel's staff.
pub const NIGHT_END_MINUTE: u16 = 6 * 60;
/// Days after check-out for which a client reference stays taken.
pub const REFERENCE_DAYS_KEPT: u16 = 400;
/// Client references kept at once, of holds (also ended ones) and bookings. At this limit, a new
/// hold with a reference is refused. No reference is forgotten early.
pub const REFERENCES_MAX: usize = 64_000_000;
/// Of those, how many one guest may have.
pub const REFERENCES_PER_GUEST_MAX: usize = 10_000;
/// Of those, how many one partner or one admin may have.
pub const REFERENCES_PER_PARTNER_MAX: usize = REFERENCES_MAX / 4;
/// Blocks of one hotel, including those that are released or past. At this limit, the oldest of
/// these makes room; if there is none, a new block is refused.
pub const BLOCKS_PER_HOTEL_MAX: usize = 256;
/// Room types of one block.
pub const BLOCK_LINES_MAX: usize = 16;
/// Nights of one block.
pub const BLOCK_NIGHTS_MAX: u16 = 366;
/// Blocks that one log entry releases on their release date; the next entry continues.
pub const BLOCKS_RELEASED_MAX: u32 = 64;
/// Longest lifetime of a waitlist offer, in seconds; also the default.
pub const WAITLIST_OFFER_S_MAX: u32 = 2 * 3_600;
/// Waitlist entries of one guest that are waiting.
pub const WAITLIST_PER_GUEST_MAX: usize = 10;
/// Waitlist entries of one hotel that are waiting.
pub const WAITLIST_PER_HOTEL_MAX: usize = 256;
/// Waitlist offers made after one command; the next command continues.
pub const WAITLIST_OFFERS_MAX: u32 = 64;
/// Promotions of one partner, including removed ones. At this limit, one makes room: the oldest
/// that is removed, has no live hold and only past stays. If there is none, a new promotion is
/// refused.
pub const PROMOS_PER_PARTNER_MAX: usize = 10_000;
/// Bytes of a promotion's code.
pub const PROMO_CODE_BYTES_MAX: usize = 32;
/// Hotels that one promotion names.
pub const PROMO_HOTELS_MAX: usize = 256;
/// Registered readers of the change feed.
pub const FEED_READERS_MAX: usize = 64;
/// Bytes of the name of a reader of the change feed.
pub const FEED_READER_BYTES_MAX: usize = 64;
/// Bytes of a client reference.
pub const REFERENCE_BYTES_MAX: usize = 128;
/// Bytes in the name of a sales channel.
pub const CHANNEL_BYTES_MAX: usize = 32;
/// Bytes of the sealed personal data of one booking.
pub const SEALED_BYTES_MAX: usize = 16 * 1_024;
/// Bytes of a wrapped guest key.
pub const WRAPPED_KEY_BYTES_MAX: usize = 256;
/// Bytes of the name of a payment method.
pub const PAYMENT_METHOD_BYTES_MAX: usize = 64;
/// Bytes of the reason for a cancellation, a change or a correction of a ledger, sealed or not.
pub const REASON_BYTES_MAX: usize = 2_048;
/// Bytes of a payment provider's own reference.
pub const PROVIDER_REFERENCE_BYTES_MAX: usize = 256;
/// Hotels of one deployment.
pub const HOTELS_MAX: u32 = 1 << 20;
/// Of those, how many one partner may have.
pub const HOTELS_PER_PARTNER_MAX: usize = 65_536;
/// Hotels of one partner that are a draft or wait for approval.
pub const DRAFTS_PER_PARTNER_MAX: usize = 1_024;
/// Room types of one deployment.
pub const ROOM_TYPES_MAX: u32 = 1 << 22;
/// Of those, how many one partner may have, removed ones included.
pub const ROOM_TYPES_PER_PARTNER_MAX: usize = 1 << 18;
/// Rate plans of one deployment.
pub const RATE_PLANS_MAX: u32 = 1 << 23;
/// Of those, how many one partner may have, removed ones included.
pub const RATE_PLANS_PER_PARTNER_MAX: usize = 1 << 19;
/// Room types of one hotel.
pub const ROOM_TYPES_PER_HOTEL_MAX: usize = 256;
/// Rate plans of one room type, removed ones included.
pub const RATE_PLANS_PER_ROOM_TYPE_MAX: usize = 64;
/// Rate plans that one hotel sells; a search reads all of them.
pub const RATE_PLANS_PER_HOTEL_MAX: usize = 2_048;
/// Age bands of a hotel.
pub const AGE_BANDS_MAX: usize = 8;
/// Numbers of adults for which a rate plan may have its own price.
pub const OCCUPANCIES_MAX: usize = 16;
/// Greatest increase of a price that is computed from another price, in basis points.
pub const ADJUSTMENT_BP_MAX: i32 = 100_000;
/// Derivations between a rate plan and the plan whose prices are set directly.
pub const DERIVATION_DEPTH_MAX: usize = 3;
/// Rate plans whose prices are derived from one plan's, directly or not. Setting its price rewrites
/// all of them.
pub const DERIVED_PLANS_MAX: usize = 16;
/// Tiers of a cancellation policy.
pub const POLICY_TIERS_MAX: usize = 8;
/// Service charge, basis points of the room.
pub const SERVICE_BP_MAX: u16 = 3_000;
/// VAT, basis points of the lines it covers.
pub const VAT_BP_MAX: u16 = 3_000;
/// Provincial fee, basis points of the room.
pub const FEE_BP_MAX: u16 = 300;
/// Entries of the tax table, which only admins write.
pub const TAX_ENTRIES_MAX: usize = 1_024;
/// Bytes of one text field of the catalogue.
pub const TEXT_BYTES_MAX: usize = 16 * 1_024;
/// Lines of one replicated ARI command.
pub const ARI_LINES_MAX: usize = 4_096;
/// Nights that one replicated ARI command may write, over all its lines.
pub const ARI_NIGHTS_MAX: usize = 1_048_576;
/// Bytes of the name of an ARI source.
pub const SOURCE_BYTES_MAX: usize = 64;
/// ARI sources of one deployment.
pub const SOURCES_MAX: usize = 1_000_000;
/// Of those, how many one partner may have.
pub const SOURCES_PER_PARTNER_MAX: usize = 4_096;
/// Bytes of one encoded batch of commands.
pub const BATCH_BYTES_MAX: usize = 64 * 1_024 * 1_024;
/// Records in one table of the registry, such as users or sessions.
pub const REGISTRY_RECORDS_MAX: usize = 16_000_000;
/// Bytes of one record of the registry, and of a transaction's answer.
pub const REGISTRY_VALUE_BYTES_MAX: usize = 512 * 1_024;
/// Reads, writes and notes of one transaction, together.
pub const TRANSACTION_ITEMS_MAX: usize = 4_096;

/// Addresses of guests that have a key, from rules 2 on. At this limit, only known guests can book.
pub const GUESTS_MAX: usize = 64_000_000;
/// The greatest value of `capacity.hotels`.
pub const HOTELS_CEILING: u32 = 1 << 22;
/// The greatest value of `capacity.room_types`.
pub const ROOM_TYPES_CEILING: u32 = 1 << 24;
/// The greatest value of `capacity.rate_plans`.
pub const RATE_PLANS_CEILING: u32 = 1 << 25;
/// The greatest value of the other capacities, except for dated rules.
pub const RECORDS_CEILING: u32 = 256_000_000;
/// Records in all tables of the registry together.
pub const REGISTRY_TOTAL_MAX: usize = 512_000_000;

// No command reads what follows: any build may change it.

/// Runs of equal nights whose old and new values the event of one ARI line lists, for each
/// calendar, before rules 3. All nodes must use the same value.
pub const ARI_RUNS_MAX: usize = 32;
/// Horizon of a deployment whose operator configures none, in nights.
pub const HORIZON_NIGHTS_DEFAULT: u16 = 730;
/// Longest stay of a hotel that sets none, in nights.
pub const MAX_STAY_DEFAULT: u16 = 30;
/// Hotels that a search may pass over, by their place or its filters, for each one in its budget.
pub const SEARCH_SKIPS_PER_HOTEL: usize = 32;

/// Steps of the search for a party's cheapest split on one rate plan. If it would take more, the
/// party is split evenly.
pub const SPLIT_STEPS_MAX: usize = 12_000;
/// Steps for all rate plans of one hotel, divided evenly among them.
pub const SPLIT_STEPS_PER_HOTEL_MAX: usize = 16 * SPLIT_STEPS_MAX;
/// Steps that computing the price of one room counts as.
pub const SPLIT_PRICE_STEPS: usize = 128;
/// Default quota: active holds of one guest.
pub const QUOTA_HOLDS: u32 = 10;
/// Default quota: rooms in active holds of one guest.
pub const QUOTA_ROOMS: u32 = 20;
/// Default quota: room-nights in active holds of one guest. One room for the hotel's longest stay
/// is always allowed.
pub const QUOTA_ROOM_NIGHTS: u32 = 300;

/// Over all hotels, the visitors of one network have the quotas and shares of this many guests.
pub const GUESTS_PER_NETWORK: u32 = 128;
/// Under the strict quota, the unpaid rooms that a network may have on a night although its share is less.
pub const FAMILY_ROOMS: u32 = 3;
/// The room-nights by which it may so exceed its share of one hotel.
pub const FAMILY_ROOM_NIGHTS: u32 = 28;
/// Under the strict quota, a network's holds and unpaid bookings in one hotel. Each hold reads them all.
pub const NETWORK_STAYS_MAX: usize = 200;
/// Default delay between check-out and archiving, in days.
pub const ARCHIVE_DAYS_DEFAULT: u16 = 30;
/// Changes of a booking that the pace report knows. Later ones count from the last of these.
pub const BOOKING_REVISIONS_MAX: usize = 16;
/// When a booking leaves memory: entries of archived bookings that are dropped from the beginning
/// of its principal's list.
pub const GAPS_DROPPED_MAX: usize = 64;
/// Entries of a list of bookings that one page reads; the next page continues.
pub const LISTING_LOOKS_MAX: usize = 1_024;
/// New bookings of a hotel that wait to be sorted into its list by arrival date.
pub const ARRIVALS_NEW_MAX: usize = 128;
/// Bookings of a hotel that are read while its list is locked: the writer may wait for the lock.
pub const ARRIVALS_LOOKS_MAX: usize = 256;
/// Nights by which the dates of a stay are moved, earlier and later, to find a stay that can be
/// booked.
pub const NEAREST_SHIFT_NIGHTS: u16 = 14;
/// Nights by which a stay is made longer or shorter to find one that can be booked.
pub const NEAREST_OTHER_NIGHTS: u16 = 7;
/// Alternative stays that one answer names.
pub const NEAREST_MAX: usize = 5;
/// Blockers that one answer names, divided among its offerings; the others are only counted.
pub const BLOCKERS_NAMED_MAX: usize = 10_000;
/// Blockers that are named for each offering at least, however many offerings there are.
pub const BLOCKERS_NAMED_OF_EACH_MIN: usize = 50;
/// Days of one calendar.
pub const CALENDAR_DAYS_MAX: u16 = 366;
/// Findings that one verification keeps; the others are only counted.
pub const FINDINGS_MAX: usize = 1_000;
