//! Bounds of connections, requests and streams.

use std::time::Duration;

/// Largest JSON request body, in bytes; above it the reply is 413.
pub const BODY_BYTES_MAX: usize = 256 * 1024;

/// The same for a batch of holds or bookings.
pub const BATCH_BODY_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Largest request head (request line and headers), in bytes. Above it the reply is 431 without a
/// body, because there is no request yet that a handler could answer.
pub const HEAD_BYTES_MAX: usize = 32 * 1024;

/// Most header lines in a request.
pub const HEADERS_MAX: usize = 64;

/// Timeout for receiving a request head: the first one from the accept on, later ones from their
/// first byte on.
pub const HEAD_READ_TIMEOUT: Duration = Duration::from_secs(15);

/// Timeout for receiving the body of an ordinary request; shorter than that of the whole request,
/// so that the reply is 408 and not 504.
pub const BODY_READ_TIMEOUT: Duration = Duration::from_secs(20);

/// Timeout of a connection without requests; with HTTP/2 even if its client answers pings.
pub const CONNECTION_IDLE_MAX: Duration = Duration::from_secs(75);

/// Age at which a connection ends after its current replies, so that load balancers can
/// redistribute clients.
pub const CONNECTION_AGE_MAX: Duration = Duration::from_secs(60 * 60);

/// Timeout of a client that reads nothing of a waiting reply.
pub const WRITE_STALL_MAX: Duration = Duration::from_secs(20);

/// Minimum rate at which a client must read waiting replies, in bytes per second; slower reading
/// adds up to [`WRITE_STALL_MAX`].
pub const TAKEN_BYTES_PER_S_MIN: u64 = 1_024;

/// Connections examined to find one that can be closed for a new one.
pub const EVICTION_LOOKS_MAX: usize = 128;

/// How often to look for a connection to close while all of them wait for this node.
pub const EVICTION_TRIED_EVERY: Duration = Duration::from_millis(10);

/// Longest interval between checks of a connection; it is closed at most this much late.
pub const CONNECTION_LOOK_EVERY: Duration = Duration::from_secs(5);

/// How long the rest of a refused request is discarded, so that its client gets to read the
/// refusal; at most the timeout of a body.
pub const LINGER_MAX: Duration = Duration::from_secs(10);

/// Silence after which the rest of a refused request is no longer awaited.
pub const LINGER_SILENCE_MAX: Duration = Duration::from_secs(2);

/// Most bytes of a refused request that are discarded.
pub const LINGER_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// Timeout of an ordinary request. Streams have [`STREAM_IDLE_TIMEOUT`].
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// Timeout of a request whose body is a file; longer than the time for receiving it.
pub const FILE_REQUEST_TIMEOUT: Duration = Duration::from_secs(32 * 60);

/// Bytes of a file that are received before other work gets a turn.
pub const FILE_PIECE_BYTES: usize = 16 * 1024;

/// Bytes of a form that are not its file, including a few pieces that are being parsed.
pub const FORM_OVERHEAD_BYTES_MAX: u64 = 128 * 1024;

/// Timeout of a bulk stream without an accepted line.
pub const STREAM_IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// Default limit of connections from one address (one /64 for IPv6) to the public listener.
pub const CONNECTIONS_PER_ADDRESS_DEFAULT: u32 = 2_000;

/// Default limit of requests per second of one guest or admin.
pub const PER_PRINCIPAL_DEFAULT: u32 = 50;

/// Default limit of requests per second of one partner.
pub const PER_PARTNER_DEFAULT: u32 = 200;

/// Default limit of requests per second of one agent.
pub const PER_AGENT_DEFAULT: u32 = 1_000;

/// Default limit of requests per second from one address (one /64 for IPv6).
pub const PER_ADDRESS_DEFAULT: u32 = 1_000;

/// Longest `Host`, in bytes: the longest possible name, and a port.
pub const HOST_BYTES_MAX: usize = 253 + 6;

/// Operator requests that run at once.
pub const OPS_CALLS_MAX: usize = 32;

/// Largest value in `http.timeouts`, in milliseconds.
pub const TIMEOUT_MS_MAX: u64 = 24 * 60 * 60 * 1_000;

/// Largest reply that is never compressed, in bytes. Most holds and bookings are smaller.
pub const COMPRESSED_FROM_BYTES: u64 = 4 * 1_024;

/// How long a browser may cache that an origin is allowed.
pub const CORS_REMEMBERED: Duration = Duration::from_secs(60 * 60);

/// Hops of a forwarding header that are examined, starting with the nearest.
pub const FORWARDED_HOPS_MAX: usize = 16;

/// Fewest connections with which an address that has half of all raises the alarm.
pub const ADDRESS_ALARM_CONNECTIONS_MIN: usize = 100;

/// Requests that are examined after an address exceeded its rate; if it sends half of them, it
/// raises an alarm too.
pub const ADDRESS_ALARM_REQUESTS: u32 = 1_000;

/// Shortest interval between log lines of each of these alarms.
pub const ADDRESS_ALARM_EVERY: Duration = Duration::from_secs(60);

/// Concurrent streams of one HTTP/2 connection.
pub const HTTP2_STREAMS_MAX: u32 = 128;

/// Unread bytes of request bodies per HTTP/2 stream; four times that per connection.
pub const HTTP2_WINDOW_BYTES: u32 = 256 * 1024;

/// Bytes of one HTTP/2 stream's reply in its send buffer.
pub const HTTP2_SEND_BUFFER_BYTES: usize = 64 * 1024;

/// Size of the pieces in which a reply is passed to an HTTP/2 stream.
pub const HTTP2_REPLY_PIECE_BYTES: usize = 16 * 1024;

/// Unread bytes of replies per HTTP/2 connection, above which its further requests wait.
pub const HTTP2_REPLIES_BYTES_MAX: usize = 4 * 1024 * 1024;

/// What a request counts for among them before its reply is known.
pub const HTTP2_REPLY_BYTES_ASSUMED: usize = 64 * 1024;

/// Interval of pings to an HTTP/2 client.
pub const HTTP2_PING_EVERY: Duration = Duration::from_secs(30);

/// How long `Engine-Read: linearizable` waits for a read index, also while a disk hangs.
pub const LINEARIZABLE_WAIT: Duration = Duration::from_secs(15);

/// How long a request waits for this node to catch up to `Min-Engine-Index`, or for a confirmation
/// of the state for `Max-Engine-Age`.
pub const FRESH_WAIT: Duration = Duration::from_secs(2);

/// Highest `http.drain_ms`: how long a node keeps accepting requests after a stop signal.
pub const DRAIN_MS_MAX: u64 = 60_000;

/// The fewest characters of the operator's token.
pub const OPERATOR_TOKEN_CHARS_MIN: usize = 32;

/// How long requests in flight may continue after that.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);

/// Longest `Idempotency-Key`, in characters.
pub const IDEMPOTENCY_KEY_CHARS_MAX: usize = 255;

/// Open bulk streams per partner.
pub const ARI_STREAMS_PER_PARTNER_MAX: usize = 16;

/// Open bulk streams per node.
pub const ARI_STREAMS_MAX: usize = 128;

/// Unread results of one bulk stream, in bytes: about 50,000 lines. At the limit, no further line
/// is read.
pub const ARI_REPLY_BYTES_MAX: u32 = 4 * 1024 * 1024;

/// Timeout of a bulk stream whose client reads none of the waiting results.
pub const ARI_UNREAD_MAX: Duration = Duration::from_secs(30);

/// How long the rest of a bulk stream that ended early is read and dropped, so that the client
/// receives the reason.
pub const ARI_DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Size of a rate limit's bucket, in seconds of its rate.
pub const RATE_BURST_S: u32 = 5;

/// Callers that one rate limit remembers; a new one replaces the least active.
pub const RATE_CALLERS_MAX: usize = 65_536;

/// Threads that serve the connections of the public listener: one for each processor, up to this.
pub const REQUEST_THREADS_MAX: usize = 32;

/// Reads per processor that have a place; the others queue. A thread runs one at a time, and goes
/// on to the next without waiting to be woken.
pub const READS_PER_PROCESSOR: usize = 32;

/// Requests at work, for each processor, up to which a search runs on the thread of its connection.
pub const FEW_PER_PROCESSOR: usize = 8;

/// The `nice` value of the threads that run reads and bulk work.
pub const READS_NICE: i32 = 10;

/// Share of all processors, in percent, that the node must use before queued reads get that
/// priority.
pub const BUSY_PERCENT: u32 = 50;

/// How often a node measures that share.
pub const BUSY_LOOK_EVERY: Duration = Duration::from_millis(100);

/// Requests of each other class (holds and changes; bookings) that run at once, without those that
/// wait for a body or a payment. There is no limit per caller, because the log accepts at most half
/// as many writes from one caller at once.
pub const LANE_PLACES: usize = 4_096;

/// Requests of one class that may wait for a place.
pub const LANE_QUEUE_MAX: usize = 4_096;

/// How long a request waits for a place in its class.
pub const LANE_WAIT_MAX: Duration = Duration::from_millis(250);

/// How often a node measures its lag.
pub const LAG_LOOK_EVERY: Duration = Duration::from_millis(20);

/// Measurements whose minimum is the standing lag, so that a single long task does not count.
pub const LAG_LOOKS: usize = 4;

/// Standing lag above which reads are shed, increasingly.
pub const LAG_READS_MAX: Duration = Duration::from_millis(6);

/// Standing lag above which holds and partners' changes are shed too.
pub const LAG_HOLDS_MAX: Duration = Duration::from_millis(50);

/// Standing lag up to which a hold that was refused for lack of rooms lets another pass unshed.
pub const LAG_SOLD_OUT_MAX: Duration = Duration::from_millis(150);

/// Holds that may pass in that way after the last such refusal.
pub const SHED_SPARED_MAX: u32 = 256;

/// Standing lag above which bookings are shed too.
pub const LAG_BOOKINGS_MAX: Duration = Duration::from_millis(250);

/// Other requests that must be at work for one to be shed because of a lag.
pub const SHED_OTHERS_MIN: usize = 2;

/// By how many of a thousand requests shedding increases with each measurement above the limit.
pub const SHED_MORE: u32 = 50;

/// By how many of a thousand it decreases with each measurement below the limit.
pub const SHED_LESS: u32 = 10;

/// Maximum shed requests of a thousand; the others show when there is capacity again.
pub const SHED_MAX: u32 = 950;

/// Processor use, in per cent of one core, above which a lag counts as this process's own and not
/// the machine's.
pub const LAG_BUSY_PERCENT: u32 = 70;
