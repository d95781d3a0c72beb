-- The numbered rooms of bookings, and items with dates of their own.
--
-- The resynchronisation that follows fills the new table and columns.

ALTER TABLE rate_plans ADD date_changes text;
COMMENT ON COLUMN rate_plans.date_changes IS
    'When a guest may move the dates: always, or while_free (while cancelling is free).';

ALTER TABLE booking_items ADD check_out date, ADD room_numbers integer[];
COMMENT ON COLUMN booking_items.check_in IS 'Its first night, which may be after the booking''s.';
COMMENT ON COLUMN booking_items.check_out IS 'The day after its last booked night.';
COMMENT ON COLUMN booking_items.room_numbers IS
    'Its rooms in booking_rooms. A room whose guests move is in several items.';
COMMENT ON COLUMN bookings.rooms IS 'Rooms of all its items. One whose guests move counts once.';

ALTER TABLE booking_revisions ADD nightly_rooms integer[];
COMMENT ON COLUMN booking_revisions.rooms IS 'Its rooms then: the most on any night.';
COMMENT ON COLUMN booking_revisions.nightly_rooms IS
    'The rooms of each night; element 1 is check_in. Null if all nights had equally many.';

CREATE TABLE booking_rooms (
    booking_id text COLLATE "C" NOT NULL,
    number integer NOT NULL,
    status text NOT NULL,
    room_type_id text COLLATE "C" NOT NULL,
    check_in date NOT NULL,
    check_out date NOT NULL,
    adults integer NOT NULL,
    children integer NOT NULL,
    meal_plan text,
    agreed_price boolean NOT NULL,
    total_minor bigint NOT NULL,
    retained_minor bigint NOT NULL,
    currency text NOT NULL,
    PRIMARY KEY (booking_id, number)
);
COMMENT ON TABLE booking_rooms IS 'Each room of each booking, also those that were given up.';
COMMENT ON COLUMN booking_rooms.booking_id IS 'The booking.';
COMMENT ON COLUMN booking_rooms.number IS 'Its number in the booking, from 1. It never changes.';
COMMENT ON COLUMN booking_rooms.status IS 'given_up, or else the status of the booking.';
COMMENT ON COLUMN booking_rooms.room_type_id IS 'The room type of its first night.';
COMMENT ON COLUMN booking_rooms.check_in IS 'Its first night.';
COMMENT ON COLUMN booking_rooms.check_out IS 'Its booked day of departure.';
COMMENT ON COLUMN booking_rooms.adults IS 'The number of adults.';
COMMENT ON COLUMN booking_rooms.children IS 'The number of children.';
COMMENT ON COLUMN booking_rooms.meal_plan IS 'Of its first night, as sold. Null if an earlier release did not record it.';
COMMENT ON COLUMN booking_rooms.agreed_price IS 'Whether staff have agreed its price.';
COMMENT ON COLUMN booking_rooms.total_minor IS
    'With service charge and taxes; 0 once it is given up. The rooms add up to the booking''s total.';
COMMENT ON COLUMN booking_rooms.retained_minor IS
    'What changes have made it cost beyond total_minor. 0 if an earlier release made the last change.';
COMMENT ON COLUMN booking_rooms.currency IS 'ISO 4217 code.';

CREATE OR REPLACE VIEW report_pace AS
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
        SELECT r.check_in + nth::integer - 1 AS night,
            coalesce(r.nightly_rooms[nth], r.rooms) AS rooms, revenue, valid_from, valid_until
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
        UNION ALL
        -- A no-show keeps the rooms of its first night, and loses their revenue.
        SELECT i.check_in, 0, -i.nightly_room_minor[1], b.ended_at, NULL
        FROM booking_items i
        WHERE i.booking_id = b.id AND b.status = 'no_show' AND i.sold_until > i.check_in
    ) v,
    LATERAL (VALUES (v.valid_from, 1), (v.valid_until, -1)) m (at, sign)
    WHERE m.at IS NOT NULL
    GROUP BY 1, 2, 3, 4
) moves
WINDOW days AS (PARTITION BY hotel_id, night ORDER BY as_of);
