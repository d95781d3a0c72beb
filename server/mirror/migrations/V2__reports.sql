-- Channels, complimentary stays, rooms out of order, revisions, and the views for reports.
--
-- Sums are cast to bigint and ratios are float8, because some tools read numeric wrongly.
-- The views filter quickly by hotel_id.

ALTER TABLE inventory ADD out_of_order integer NOT NULL DEFAULT 0;
COMMENT ON COLUMN inventory.allotment IS 'Rooms that the partner offers, without out_of_order.';
COMMENT ON COLUMN inventory.out_of_order IS 'Rooms that cannot be let.';

ALTER TABLE holds
    ADD channel text NOT NULL DEFAULT 'direct', ADD complimentary boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN holds.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN holds.complimentary IS 'Whether the stay is free of charge.';

ALTER TABLE bookings
    ADD channel text NOT NULL DEFAULT 'direct', ADD complimentary boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN bookings.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN bookings.complimentary IS 'Whether the stay is free of charge.';

CREATE TABLE booking_revisions (
    booking_id text COLLATE "C" NOT NULL,
    version bigint NOT NULL,
    valid_from timestamptz NOT NULL,
    valid_until timestamptz NOT NULL,
    check_in date NOT NULL,
    rooms integer NOT NULL,
    nightly_room_minor bigint[] NOT NULL,
    PRIMARY KEY (booking_id, version)
);
COMMENT ON TABLE booking_revisions IS
    'What a booking was before each of its first 16 changes of nights, rooms or price.';
COMMENT ON COLUMN booking_revisions.booking_id IS 'The booking.';
COMMENT ON COLUMN booking_revisions.version IS 'Its version before the change.';
COMMENT ON COLUMN booking_revisions.valid_from IS 'When it was confirmed, or changed before.';
COMMENT ON COLUMN booking_revisions.valid_until IS 'When it was changed.';
COMMENT ON COLUMN booking_revisions.check_in IS 'Its first night then.';
COMMENT ON COLUMN booking_revisions.rooms IS 'Rooms of all its items then.';
COMMENT ON COLUMN booking_revisions.nightly_room_minor IS
    'Room revenue of each night; element 1 is check_in.';

CREATE VIEW report_room_nights AS
SELECT b.hotel_id, i.room_type_id, i.rate_plan_id, i.check_in + n.nth::integer - 1 AS night,
    b.id AS booking_id, b.channel, h.currency, i.rooms AS sold,
    CASE WHEN b.complimentary THEN i.rooms ELSE 0 END AS complimentary,
    CASE WHEN i.currency = h.currency THEN n.revenue ELSE 0 END AS room_revenue_minor
FROM bookings b
JOIN hotels h ON h.id = b.hotel_id
JOIN booking_items i ON i.booking_id = b.id,
unnest(i.nightly_room_minor[1:i.sold_until - i.check_in]) WITH ORDINALITY n (revenue, nth);
COMMENT ON VIEW report_room_nights IS
    'One row for each sold night of each booking item: none after a cancellation, the first '
    'after a no-show, and those before an early check-out. The base of report_daily and '
    'report_revenue.';
COMMENT ON COLUMN report_room_nights.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_room_nights.room_type_id IS 'The room type.';
COMMENT ON COLUMN report_room_nights.rate_plan_id IS 'The rate plan.';
COMMENT ON COLUMN report_room_nights.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN report_room_nights.booking_id IS 'The booking.';
COMMENT ON COLUMN report_room_nights.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_room_nights.currency IS 'ISO 4217 code of the hotel''s currency.';
COMMENT ON COLUMN report_room_nights.sold IS 'The number of rooms.';
COMMENT ON COLUMN report_room_nights.complimentary IS 'The part of sold that is free of charge.';
COMMENT ON COLUMN report_room_nights.room_revenue_minor IS
    'After discounts, without service charge and taxes; 0 if it was booked in an earlier '
    'currency.';

CREATE VIEW report_daily AS
SELECT t.hotel_id, t.room_type_id, t.night, h.currency, rooms, t.out_of_order, t.blocked, n.sold,
    available,
    n.sold::float8 / nullif(rooms, 0) AS occupancy,
    n.sold::float8 / nullif(greatest(t.allotment - t.blocked, 0), 0) AS occupancy_sellable,
    revenue AS room_revenue_minor,
    (2 * revenue + paid) / nullif(2 * paid, 0) AS adr_minor,
    (2 * revenue + rooms) / nullif(2 * rooms, 0) AS revpar_minor,
    n.sold - paid AS complimentary,
    (SELECT position FROM mirror_position) AS position
FROM inventory t
JOIN hotels h ON h.id = t.hotel_id
JOIN room_types k ON k.id = t.room_type_id
LEFT JOIN (
    SELECT hotel_id, room_type_id, night, sum(sold) AS sold, sum(complimentary) AS free,
        sum(room_revenue_minor)::bigint AS revenue_minor
    FROM report_room_nights GROUP BY 1, 2, 3
) s ON (s.hotel_id, s.room_type_id, s.night) = (t.hotel_id, t.room_type_id, t.night),
LATERAL (
    SELECT t.allotment + t.out_of_order AS rooms, coalesce(s.sold, 0) AS sold,
        coalesce(s.sold - s.free, 0) AS paid, coalesce(s.revenue_minor, 0) AS revenue,
        CASE WHEN t.closed THEN 0
            ELSE greatest(t.allotment + t.overbook - t.blocked - t.held - t.sold, 0) END AS available
) n
WHERE n.sold > 0 OR NOT k.removed AND rooms + t.blocked + available > 0;
COMMENT ON VIEW report_daily IS
    'Occupancy, ADR and RevPAR by room type and night. For several rows, add up the counts and '
    'the revenue, then divide. A ratio is null if it has nothing to divide by.';
COMMENT ON COLUMN report_daily.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_daily.room_type_id IS 'The room type.';
COMMENT ON COLUMN report_daily.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN report_daily.currency IS 'ISO 4217 code of the hotel''s currency.';
COMMENT ON COLUMN report_daily.rooms IS
    'All rooms, including those out of order, without overbooking.';
COMMENT ON COLUMN report_daily.out_of_order IS 'The part of rooms that cannot be let.';
COMMENT ON COLUMN report_daily.blocked IS 'Rooms in blocks that are not picked up yet.';
COMMENT ON COLUMN report_daily.sold IS 'Rooms in bookings, complimentary ones included.';
COMMENT ON COLUMN report_daily.available IS
    'Rooms that can still be sold; for a past night, that were left.';
COMMENT ON COLUMN report_daily.occupancy IS 'sold / rooms.';
COMMENT ON COLUMN report_daily.occupancy_sellable IS 'sold / (rooms - out_of_order - blocked).';
COMMENT ON COLUMN report_daily.room_revenue_minor IS
    'After discounts, without service charge and taxes.';
COMMENT ON COLUMN report_daily.adr_minor IS
    'room_revenue_minor / (sold - complimentary), rounded half up.';
COMMENT ON COLUMN report_daily.revpar_minor IS
    'room_revenue_minor / rooms, rounded half up: ADR times the occupancy by paid rooms.';
COMMENT ON COLUMN report_daily.complimentary IS 'The part of sold that is free of charge.';
COMMENT ON COLUMN report_daily.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_revenue AS
SELECT hotel_id, night, channel, rate_plan_id, currency, sum(sold) AS sold,
    sum(complimentary) AS complimentary, sum(room_revenue_minor)::bigint AS room_revenue_minor,
    (SELECT position FROM mirror_position) AS position
FROM report_room_nights GROUP BY 1, 2, 3, 4, 5;
COMMENT ON VIEW report_revenue IS
    'Room revenue by night of the stay, channel and rate plan. Fees of cancellations and no- '
    'shows are in report_cancellations.';
COMMENT ON COLUMN report_revenue.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_revenue.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN report_revenue.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_revenue.rate_plan_id IS 'The rate plan.';
COMMENT ON COLUMN report_revenue.currency IS 'ISO 4217 code of the hotel''s currency.';
COMMENT ON COLUMN report_revenue.sold IS 'Rooms in bookings, complimentary ones included.';
COMMENT ON COLUMN report_revenue.complimentary IS 'The part of sold that is free of charge.';
COMMENT ON COLUMN report_revenue.room_revenue_minor IS
    'After discounts, without service charge and taxes.';
COMMENT ON COLUMN report_revenue.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_pace AS
SELECT hotel_id, night, as_of, currency, (sum(pickup) OVER days)::bigint AS sold, pickup,
    (sum(revenue) OVER days)::bigint AS room_revenue_minor, revenue AS room_revenue_pickup_minor,
    (SELECT position FROM mirror_position) AS position
FROM (
    SELECT b.hotel_id, v.night, (m.at AT TIME ZONE h.zone)::date AS as_of, h.currency,
        sum(m.sign * v.rooms) AS pickup,
        sum(CASE WHEN b.currency = h.currency THEN m.sign * v.revenue ELSE 0 END)::bigint AS revenue
    FROM bookings b JOIN hotels h ON h.id = b.hotel_id,
    -- Each night of each version, and the time for which it was on the books.
    LATERAL (
        SELECT r.check_in + nth::integer - 1 AS night, r.rooms, revenue, valid_from, valid_until
        FROM booking_revisions r, unnest(r.nightly_room_minor) WITH ORDINALITY n (revenue, nth)
        WHERE r.booking_id = b.id AND r.version < b.version
        UNION ALL
        SELECT i.check_in + nth::integer - 1, i.rooms, revenue, coalesce(changed_at, b.created_at),
            CASE WHEN nth > i.sold_until - i.check_in THEN b.ended_at END
        FROM booking_items i, unnest(i.nightly_room_minor) WITH ORDINALITY n (revenue, nth), (
            SELECT max(valid_until) AS changed_at FROM booking_revisions r
            WHERE r.booking_id = b.id AND r.version < b.version
        ) last
        WHERE i.booking_id = b.id
    ) v,
    LATERAL (VALUES (v.valid_from, 1), (v.valid_until, -1)) m (at, sign)
    WHERE m.at IS NOT NULL
    GROUP BY 1, 2, 3, 4
) moves
WINDOW days AS (PARTITION BY hotel_id, night ORDER BY as_of);
COMMENT ON VIEW report_pace IS
    'How each night was booked over time: one row for each day on which its bookings changed. '
    'What was on the books on any day is in the last row with as_of up to that day.';
COMMENT ON COLUMN report_pace.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_pace.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN report_pace.as_of IS
    'The day at the hotel on which bookings were made, changed or ended.';
COMMENT ON COLUMN report_pace.currency IS 'ISO 4217 code of the hotel''s currency.';
COMMENT ON COLUMN report_pace.sold IS 'Rooms on the books at the end of that day.';
COMMENT ON COLUMN report_pace.pickup IS 'What that day added to sold; negative if it lost more.';
COMMENT ON COLUMN report_pace.room_revenue_minor IS
    'On the books at the end of that day: after discounts, without service charge and taxes.';
COMMENT ON COLUMN report_pace.room_revenue_pickup_minor IS
    'What that day added to room_revenue_minor.';
COMMENT ON COLUMN report_pace.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_lead_time AS
SELECT b.hotel_id, booked_on, b.check_in, b.channel,
    greatest(b.check_in - booked_on, 0) AS lead_days, count(*) AS bookings,
    (SELECT position FROM mirror_position) AS position
FROM bookings b JOIN hotels h ON h.id = b.hotel_id,
LATERAL (SELECT (b.created_at AT TIME ZONE h.zone)::date AS booked_on) cohort
WHERE b.status <> 'cancelled' GROUP BY 1, 2, 3, 4;
COMMENT ON VIEW report_lead_time IS
    'How long before check-in guests book. Without cancelled bookings; weight a mean by '
    'bookings.';
COMMENT ON COLUMN report_lead_time.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_lead_time.booked_on IS
    'The date at the hotel on which they were booked: the cohort.';
COMMENT ON COLUMN report_lead_time.check_in IS 'Their first night.';
COMMENT ON COLUMN report_lead_time.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_lead_time.lead_days IS 'Days from booked_on to check_in.';
COMMENT ON COLUMN report_lead_time.bookings IS 'The number of bookings.';
COMMENT ON COLUMN report_lead_time.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_length_of_stay AS
SELECT b.hotel_id, (b.created_at AT TIME ZONE h.zone)::date AS booked_on, b.check_in, b.channel,
    b.check_out - b.check_in AS nights, count(*) AS bookings,
    (SELECT position FROM mirror_position) AS position
FROM bookings b JOIN hotels h ON h.id = b.hotel_id
WHERE b.status <> 'cancelled' GROUP BY 1, 2, 3, 4, 5;
COMMENT ON VIEW report_length_of_stay IS
    'How many nights guests book. Without cancelled bookings; weight a mean by bookings.';
COMMENT ON COLUMN report_length_of_stay.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_length_of_stay.booked_on IS
    'The date at the hotel on which they were booked: the cohort.';
COMMENT ON COLUMN report_length_of_stay.check_in IS 'Their first night.';
COMMENT ON COLUMN report_length_of_stay.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_length_of_stay.nights IS 'Booked nights, even if the guest left early.';
COMMENT ON COLUMN report_length_of_stay.bookings IS 'The number of bookings.';
COMMENT ON COLUMN report_length_of_stay.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_cancellations AS
SELECT b.hotel_id, (b.created_at AT TIME ZONE h.zone)::date AS booked_on, b.check_in, b.channel,
    b.currency, count(*) AS bookings, count(*) FILTER (WHERE b.status = 'cancelled') AS cancelled,
    count(*) FILTER (WHERE b.status = 'no_show') AS no_shows,
    (count(*) FILTER (WHERE b.status = 'cancelled'))::float8 / count(*) AS cancellation_rate,
    coalesce(sum(b.fee_minor), 0)::bigint AS fee_minor,
    (SELECT position FROM mirror_position) AS position
FROM bookings b JOIN hotels h ON h.id = b.hotel_id
GROUP BY 1, 2, 3, 4, 5;
COMMENT ON VIEW report_cancellations IS
    'Cancellations and no-shows so far, by the day of booking. The base is all bookings of the '
    'cohort.';
COMMENT ON COLUMN report_cancellations.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_cancellations.booked_on IS
    'The date at the hotel on which they were booked: the cohort.';
COMMENT ON COLUMN report_cancellations.check_in IS 'Their first night.';
COMMENT ON COLUMN report_cancellations.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_cancellations.currency IS 'ISO 4217 code of the fees.';
COMMENT ON COLUMN report_cancellations.bookings IS 'All bookings, cancelled ones included.';
COMMENT ON COLUMN report_cancellations.cancelled IS 'Those that were cancelled.';
COMMENT ON COLUMN report_cancellations.no_shows IS 'Those whose guest did not come.';
COMMENT ON COLUMN report_cancellations.cancellation_rate IS 'cancelled / bookings.';
COMMENT ON COLUMN report_cancellations.fee_minor IS
    'The fees of cancellations and no-shows, with taxes.';
COMMENT ON COLUMN report_cancellations.position IS
    'Every change up to this position of the feed is included.';

CREATE VIEW report_conversion AS
SELECT o.hotel_id, (o.created_at AT TIME ZONE h.zone)::date AS held_on, o.channel,
    count(*) AS holds, count(o.booking_id) AS confirmed,
    count(*) FILTER (WHERE o.status = 'released') AS released,
    count(*) FILTER (WHERE o.status = 'expired') AS expired,
    count(o.booking_id)::float8 / nullif(count(o.ended_at), 0) AS conversion,
    (SELECT position FROM mirror_position) AS position
FROM holds o JOIN hotels h ON h.id = o.hotel_id
GROUP BY 1, 2, 3;
COMMENT ON VIEW report_conversion IS
    'How many holds become bookings. The base is the holds that have ended.';
COMMENT ON COLUMN report_conversion.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_conversion.held_on IS 'The date at the hotel on which they were made.';
COMMENT ON COLUMN report_conversion.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_conversion.holds IS 'All holds, live ones included.';
COMMENT ON COLUMN report_conversion.confirmed IS 'Those that became bookings.';
COMMENT ON COLUMN report_conversion.released IS 'Those that were given back.';
COMMENT ON COLUMN report_conversion.expired IS 'Those that ran out.';
COMMENT ON COLUMN report_conversion.conversion IS 'confirmed / (confirmed + released + expired).';
COMMENT ON COLUMN report_conversion.position IS
    'Every change up to this position of the feed is included.';
