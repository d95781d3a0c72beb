-- The account of each booking, its earnings by line, and no-shows without room revenue.
--
-- The resynchronisation that follows fills the new columns; until then they are null. Views are
-- replaced in place and get their new columns last, so that users' own views keep working.

ALTER TABLE bookings
    ADD initiated_by text, ADD waived_fee_minor bigint, ADD room_revenue_minor bigint,
    ADD service_and_taxes_minor bigint, ADD retained_nights_minor bigint;
COMMENT ON COLUMN bookings.initiated_by IS
    'Whose wish the cancellation, no-show or change was that made this version: guest, hotel or '
    'marketplace. Null for other versions, and if an earlier release recorded it.';
COMMENT ON COLUMN bookings.waived_fee_minor IS
    'What its cancellation or no-show would have cost beyond fee_minor by the policy.';
COMMENT ON COLUMN bookings.room_revenue_minor IS
    'Of its sold nights: after discounts, without service charge and taxes. 0 for a no-show.';
COMMENT ON COLUMN bookings.service_and_taxes_minor IS
    'The service charge and taxes on room_revenue_minor.';
COMMENT ON COLUMN bookings.retained_nights_minor IS
    'Nights that were given up by an early check-out or a change and still cost, with taxes.';

ALTER TABLE payments
    ADD price_minor bigint, ADD goodwill_minor bigint, ADD written_off_minor bigint,
    ADD earned_minor bigint, ADD charged_back_minor bigint, ADD owed_to_guest_minor bigint,
    ADD owed_by_guest_minor bigint;
COMMENT ON COLUMN payments.price_minor IS
    'The total with what changes have retained, or the fee of a cancellation or no-show.';
COMMENT ON COLUMN payments.goodwill_minor IS 'What the hotel has given up of the price.';
COMMENT ON COLUMN payments.written_off_minor IS
    'What the guest will not pay: charged back, or given up as lost.';
COMMENT ON COLUMN payments.earned_minor IS
    'The price less goodwill and write-offs. It equals captured - refunded - charged back - '
    'owed to the guest + owed by the guest.';
COMMENT ON COLUMN payments.charged_back_minor IS 'Taken back by disputes that are open or lost.';
COMMENT ON COLUMN payments.owed_to_guest_minor IS 'Still to be refunded, whatever the status.';
COMMENT ON COLUMN payments.owed_by_guest_minor IS
    'Still to be paid, now or later, whatever the status.';
COMMENT ON COLUMN payments.owed_minor IS
    'The fee that was unpaid at a cancellation or no-show; after check-out, all that is unpaid; '
    'before, the unpaid deposit.';

CREATE OR REPLACE VIEW report_room_nights AS
SELECT b.hotel_id, i.room_type_id, i.rate_plan_id, i.check_in + n.nth::integer - 1 AS night,
    b.id AS booking_id, b.channel, h.currency, i.rooms AS sold,
    CASE WHEN b.complimentary THEN i.rooms ELSE 0 END AS complimentary,
    CASE WHEN i.currency = h.currency AND b.status <> 'no_show' THEN n.revenue ELSE 0 END
        AS room_revenue_minor,
    CASE WHEN b.status = 'no_show' AND NOT b.complimentary THEN i.rooms ELSE 0 END AS no_show_nights
FROM bookings b
JOIN hotels h ON h.id = b.hotel_id
JOIN booking_items i ON i.booking_id = b.id,
unnest(i.nightly_room_minor[1:i.sold_until - i.check_in]) WITH ORDINALITY n (revenue, nth);
COMMENT ON COLUMN report_room_nights.room_revenue_minor IS
    'After discounts, without service charge and taxes; 0 for a no-show, and if it was booked '
    'in an earlier currency.';
COMMENT ON COLUMN report_room_nights.no_show_nights IS
    'The part of sold that was kept for no-shows and is not complimentary. It has no room '
    'revenue.';

CREATE OR REPLACE VIEW report_daily AS
SELECT t.hotel_id, t.room_type_id, t.night, h.currency, rooms, t.out_of_order, t.blocked, n.sold,
    available,
    n.sold::float8 / nullif(rooms, 0) AS occupancy,
    n.sold::float8 / nullif(greatest(t.allotment - t.blocked, 0), 0) AS occupancy_sellable,
    revenue AS room_revenue_minor,
    (2 * revenue + paid) / nullif(2 * paid, 0) AS adr_minor,
    (2 * revenue + rooms) / nullif(2 * rooms, 0) AS revpar_minor,
    coalesce(s.free, 0) AS complimentary,
    (SELECT position FROM mirror_position) AS position,
    coalesce(s.missed, 0) AS no_show_nights
FROM inventory t
JOIN hotels h ON h.id = t.hotel_id
JOIN room_types k ON k.id = t.room_type_id
LEFT JOIN (
    SELECT hotel_id, room_type_id, night, sum(sold) AS sold, sum(complimentary) AS free,
        sum(no_show_nights) AS missed, sum(room_revenue_minor)::bigint AS revenue_minor
    FROM report_room_nights GROUP BY 1, 2, 3
) s ON (s.hotel_id, s.room_type_id, s.night) = (t.hotel_id, t.room_type_id, t.night),
LATERAL (
    SELECT t.allotment + t.out_of_order AS rooms, coalesce(s.sold, 0) AS sold,
        coalesce(s.sold - s.free - s.missed, 0) AS paid, coalesce(s.revenue_minor, 0) AS revenue,
        CASE WHEN t.closed THEN 0
            ELSE greatest(t.allotment + t.overbook - t.blocked - t.held - t.sold, 0) END AS available
) n
WHERE n.sold > 0 OR NOT k.removed AND rooms + t.blocked + available > 0;
COMMENT ON COLUMN report_daily.adr_minor IS
    'room_revenue_minor / (sold - complimentary - no_show_nights), rounded half up.';
COMMENT ON COLUMN report_daily.no_show_nights IS
    'The part of sold that was kept for no-shows and is not complimentary. It has no room '
    'revenue.';

CREATE OR REPLACE VIEW report_revenue AS
SELECT hotel_id, night, channel, rate_plan_id, currency, sum(sold) AS sold,
    sum(complimentary) AS complimentary, sum(room_revenue_minor)::bigint AS room_revenue_minor,
    (SELECT position FROM mirror_position) AS position, sum(no_show_nights) AS no_show_nights
FROM report_room_nights GROUP BY 1, 2, 3, 4, 5;
COMMENT ON VIEW report_revenue IS
    'Room revenue by night of the stay, channel and rate plan. Fees and retained nights are in '
    'report_earnings.';
COMMENT ON COLUMN report_revenue.no_show_nights IS
    'The part of sold that was kept for no-shows and is not complimentary. It has no room '
    'revenue.';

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
        UNION ALL
        -- A no-show keeps the rooms of its first night, and loses their revenue.
        SELECT i.check_in, 0, -i.nightly_room_minor[1], b.ended_at, NULL
        FROM booking_items i WHERE i.booking_id = b.id AND b.status = 'no_show'
    ) v,
    LATERAL (VALUES (v.valid_from, 1), (v.valid_until, -1)) m (at, sign)
    WHERE m.at IS NOT NULL
    GROUP BY 1, 2, 3, 4
) moves
WINDOW days AS (PARTITION BY hotel_id, night ORDER BY as_of);

CREATE VIEW report_earnings AS
SELECT b.hotel_id, b.check_in, b.channel, b.currency,
    sum(b.room_revenue_minor)::bigint AS room_revenue_minor,
    sum(b.service_and_taxes_minor)::bigint AS service_and_taxes_minor,
    sum(b.retained_nights_minor)::bigint AS retained_nights_minor,
    sum(CASE b.status WHEN 'cancelled' THEN b.fee_minor ELSE 0 END)::bigint
        AS cancellation_fees_minor,
    sum(CASE b.status WHEN 'no_show' THEN b.fee_minor ELSE 0 END)::bigint AS no_show_fees_minor,
    sum(p.goodwill_minor)::bigint AS goodwill_minor,
    sum(p.written_off_minor)::bigint AS written_off_minor,
    sum(p.earned_minor)::bigint AS earned_minor,
    sum(p.captured_minor)::bigint AS received_minor,
    sum(p.refunded_minor)::bigint AS refunded_minor,
    sum(p.charged_back_minor)::bigint AS charged_back_minor,
    sum(p.owed_to_guest_minor)::bigint AS owed_to_guest_minor,
    sum(p.owed_by_guest_minor)::bigint AS owed_by_guest_minor,
    sum(b.waived_fee_minor)::bigint AS waived_fees_minor,
    (SELECT position FROM mirror_position) AS position
FROM bookings b JOIN payments p ON p.booking_id = b.id
GROUP BY 1, 2, 3, 4;
COMMENT ON VIEW report_earnings IS
    'What bookings have earned and where that money is, by their date of check-in. It adds up to '
    'their ledgers.';
COMMENT ON COLUMN report_earnings.hotel_id IS 'The hotel.';
COMMENT ON COLUMN report_earnings.check_in IS 'Their first night.';
COMMENT ON COLUMN report_earnings.channel IS 'How it was sold, such as direct or partner.';
COMMENT ON COLUMN report_earnings.currency IS 'ISO 4217 code of the bookings.';
COMMENT ON COLUMN report_earnings.room_revenue_minor IS
    'Of all their sold nights: after discounts, without service charge and taxes.';
COMMENT ON COLUMN report_earnings.service_and_taxes_minor IS
    'The service charge and taxes on room_revenue_minor.';
COMMENT ON COLUMN report_earnings.retained_nights_minor IS
    'Nights that were given up by an early check-out or a change and still cost, with taxes.';
COMMENT ON COLUMN report_earnings.cancellation_fees_minor IS
    'The fees of cancellations, with taxes.';
COMMENT ON COLUMN report_earnings.no_show_fees_minor IS 'The fees of no-shows, with taxes.';
COMMENT ON COLUMN report_earnings.goodwill_minor IS
    'What the hotel has given up of these prices and fees.';
COMMENT ON COLUMN report_earnings.written_off_minor IS
    'What guests will not pay: charged back, or given up as lost.';
COMMENT ON COLUMN report_earnings.earned_minor IS
    'Room revenue, service charge and taxes, retained nights and fees, less goodwill and write- '
    'offs. It equals received - refunded - charged back - owed to guests + owed by guests.';
COMMENT ON COLUMN report_earnings.received_minor IS 'All that guests have paid.';
COMMENT ON COLUMN report_earnings.refunded_minor IS 'All that was returned to guests.';
COMMENT ON COLUMN report_earnings.charged_back_minor IS
    'Taken back by disputes that are open or lost.';
COMMENT ON COLUMN report_earnings.owed_to_guest_minor IS 'Still to be refunded.';
COMMENT ON COLUMN report_earnings.owed_by_guest_minor IS 'Still to be paid, now or later.';
COMMENT ON COLUMN report_earnings.waived_fees_minor IS
    'What cancellations and no-shows would have cost beyond their fees by the policy. It is in '
    'no other column.';
COMMENT ON COLUMN report_earnings.position IS
    'Every change up to this position of the feed is included.';
