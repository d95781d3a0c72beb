-- The tables. A released migration never changes: add another one.
--
-- Ids compare bytewise (COLLATE "C"), which is fast and sorts them by age. There are no foreign
-- keys and few indexes, because each one slows every batch down.

CREATE TABLE hotels (
    id text COLLATE "C" NOT NULL,
    partner_id text COLLATE "C" NOT NULL,
    status text NOT NULL,
    name_th text NOT NULL,
    name_en text NOT NULL,
    province text NOT NULL,
    lat float8 NOT NULL,
    lon float8 NOT NULL,
    stars integer NOT NULL,
    property_type text NOT NULL,
    zone text NOT NULL,
    currency text NOT NULL,
    version bigint NOT NULL,
    created_at timestamptz NOT NULL,
    PRIMARY KEY (id)
);
COMMENT ON TABLE hotels IS 'Every hotel, whatever its status.';
COMMENT ON COLUMN hotels.id IS 'The hotel.';
COMMENT ON COLUMN hotels.partner_id IS 'The organisation that it belongs to now.';
COMMENT ON COLUMN hotels.status IS 'draft, pending, live or suspended.';
COMMENT ON COLUMN hotels.name_th IS 'Its name in Thai.';
COMMENT ON COLUMN hotels.name_en IS 'Its name in English.';
COMMENT ON COLUMN hotels.province IS 'ISO 3166-2 code, such as TH-83.';
COMMENT ON COLUMN hotels.lat IS 'Latitude in degrees.';
COMMENT ON COLUMN hotels.lon IS 'Longitude in degrees.';
COMMENT ON COLUMN hotels.stars IS 'Its star rating.';
COMMENT ON COLUMN hotels.property_type IS 'hotel, resort, hostel and so on.';
COMMENT ON COLUMN hotels.zone IS 'IANA name of the time zone of its nights.';
COMMENT ON COLUMN hotels.currency IS 'ISO 4217 code of its prices.';
COMMENT ON COLUMN hotels.version IS 'Rises with every change.';
COMMENT ON COLUMN hotels.created_at IS 'When it was added.';

CREATE TABLE room_types (
    id text COLLATE "C" NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    name_th text NOT NULL,
    name_en text NOT NULL,
    max_adults integer NOT NULL,
    max_children integer NOT NULL,
    max_occupancy integer NOT NULL,
    removed boolean NOT NULL,
    version bigint NOT NULL,
    PRIMARY KEY (id)
);
COMMENT ON TABLE room_types IS 'Every room type, removed ones included.';
COMMENT ON COLUMN room_types.id IS 'The room type.';
COMMENT ON COLUMN room_types.hotel_id IS 'Its hotel.';
COMMENT ON COLUMN room_types.name_th IS 'Its name in Thai.';
COMMENT ON COLUMN room_types.name_en IS 'Its name in English.';
COMMENT ON COLUMN room_types.max_adults IS 'Most adults in one room.';
COMMENT ON COLUMN room_types.max_children IS 'Most children in one room.';
COMMENT ON COLUMN room_types.max_occupancy IS 'Most people in one room.';
COMMENT ON COLUMN room_types.removed IS 'Whether the partner has removed it.';
COMMENT ON COLUMN room_types.version IS 'Rises with every change.';

CREATE TABLE rate_plans (
    id text COLLATE "C" NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    room_type_id text COLLATE "C" NOT NULL,
    name_th text NOT NULL,
    name_en text NOT NULL,
    meal_plan text NOT NULL,
    tax_inclusive boolean NOT NULL,
    derived_from text COLLATE "C",
    removed boolean NOT NULL,
    version bigint NOT NULL,
    PRIMARY KEY (id)
);
COMMENT ON TABLE rate_plans IS 'Every rate plan, removed ones included.';
COMMENT ON COLUMN rate_plans.id IS 'The rate plan.';
COMMENT ON COLUMN rate_plans.hotel_id IS 'Its hotel.';
COMMENT ON COLUMN rate_plans.room_type_id IS 'Its room type.';
COMMENT ON COLUMN rate_plans.name_th IS 'Its name in Thai.';
COMMENT ON COLUMN rate_plans.name_en IS 'Its name in English.';
COMMENT ON COLUMN rate_plans.meal_plan IS 'room_only, breakfast and so on.';
COMMENT ON COLUMN rate_plans.tax_inclusive IS
    'Whether its prices include service charge and taxes.';
COMMENT ON COLUMN rate_plans.derived_from IS 'The plan that its prices follow, if any.';
COMMENT ON COLUMN rate_plans.removed IS 'Whether the partner has removed it.';
COMMENT ON COLUMN rate_plans.version IS 'Rises with every change.';

CREATE TABLE rate_plan_prices (
    rate_plan_id text COLLATE "C" NOT NULL,
    night date NOT NULL,
    price_minor bigint,
    currency text NOT NULL,
    closed boolean NOT NULL,
    closed_to_arrival boolean NOT NULL,
    closed_to_departure boolean NOT NULL,
    min_stay_arrival integer,
    max_stay_arrival integer,
    min_stay_through integer,
    max_stay_through integer,
    PRIMARY KEY (rate_plan_id, night)
) PARTITION BY RANGE (night);
COMMENT ON TABLE rate_plan_prices IS
    'Prices and restrictions by night. A night with neither has no row. Past nights stay.';
COMMENT ON COLUMN rate_plan_prices.rate_plan_id IS 'The rate plan.';
COMMENT ON COLUMN rate_plan_prices.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN rate_plan_prices.price_minor IS
    'One room, in minor units; null if there is no price.';
COMMENT ON COLUMN rate_plan_prices.currency IS 'ISO 4217 code.';
COMMENT ON COLUMN rate_plan_prices.closed IS 'Whether the plan is closed.';
COMMENT ON COLUMN rate_plan_prices.closed_to_arrival IS 'Whether no stay may begin on this date.';
COMMENT ON COLUMN rate_plan_prices.closed_to_departure IS 'Whether no stay may end on this date.';
COMMENT ON COLUMN rate_plan_prices.min_stay_arrival IS
    'Fewest nights of a stay that begins here. Null: the default of the plan; 0: no limit.';
COMMENT ON COLUMN rate_plan_prices.max_stay_arrival IS
    'Most nights of a stay that begins here. Null: the default of the plan; 0: no limit.';
COMMENT ON COLUMN rate_plan_prices.min_stay_through IS
    'Fewest nights of a stay with this night. Null: the default of the plan; 0: no limit.';
COMMENT ON COLUMN rate_plan_prices.max_stay_through IS
    'Most nights of a stay with this night. Null: the default of the plan; 0: no limit.';

CREATE TABLE inventory (
    room_type_id text COLLATE "C" NOT NULL,
    night date NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    allotment integer NOT NULL,
    overbook integer NOT NULL,
    blocked integer NOT NULL,
    held integer NOT NULL,
    sold integer NOT NULL,
    closed boolean NOT NULL,
    PRIMARY KEY (room_type_id, night)
) PARTITION BY RANGE (night);
COMMENT ON TABLE inventory IS
    'Rooms by night. An open night on which all numbers are 0 has no row. Past nights stay.';
COMMENT ON COLUMN inventory.room_type_id IS 'The room type.';
COMMENT ON COLUMN inventory.night IS 'The date on which the night begins at the hotel.';
COMMENT ON COLUMN inventory.hotel_id IS 'The hotel.';
COMMENT ON COLUMN inventory.allotment IS 'Rooms that the partner offers.';
COMMENT ON COLUMN inventory.overbook IS 'Rooms that may be sold beyond the allotment.';
COMMENT ON COLUMN inventory.blocked IS 'Rooms in blocks that are not picked up yet.';
COMMENT ON COLUMN inventory.held IS 'Rooms in live holds.';
COMMENT ON COLUMN inventory.sold IS 'Rooms in bookings.';
COMMENT ON COLUMN inventory.closed IS 'Whether the room type or the hotel is closed.';

CREATE TABLE holds (
    id text COLLATE "C" NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    owner_id text COLLATE "C" NOT NULL,
    status text NOT NULL,
    check_in date NOT NULL,
    check_out date NOT NULL,
    rooms integer NOT NULL,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    booking_id text COLLATE "C",
    created_at timestamptz NOT NULL,
    expires_at timestamptz NOT NULL,
    ended_at timestamptz,
    PRIMARY KEY (id)
);
COMMENT ON TABLE holds IS 'Holds. Ended ones stay after the engine has forgotten them.';
COMMENT ON COLUMN holds.id IS 'The hold.';
COMMENT ON COLUMN holds.hotel_id IS 'Its hotel.';
COMMENT ON COLUMN holds.owner_id IS 'The user or organisation that it belongs to.';
COMMENT ON COLUMN holds.status IS 'active, confirming, confirmed, released or expired.';
COMMENT ON COLUMN holds.check_in IS 'The first night.';
COMMENT ON COLUMN holds.check_out IS 'The day of departure.';
COMMENT ON COLUMN holds.rooms IS 'Rooms of all its lines.';
COMMENT ON COLUMN holds.total_minor IS 'With service charge and taxes, in minor units.';
COMMENT ON COLUMN holds.currency IS 'ISO 4217 code.';
COMMENT ON COLUMN holds.booking_id IS 'The booking that it became, if any.';
COMMENT ON COLUMN holds.created_at IS 'When it was made, or renewed after it had expired.';
COMMENT ON COLUMN holds.expires_at IS 'When it expires, or would have.';
COMMENT ON COLUMN holds.ended_at IS 'When it ended; null while it is live.';

CREATE TABLE bookings (
    id text COLLATE "C" NOT NULL,
    created_at timestamptz NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    hold_id text COLLATE "C" NOT NULL,
    owner_id text COLLATE "C" NOT NULL,
    reference text NOT NULL,
    status text NOT NULL,
    check_in date NOT NULL,
    check_out date NOT NULL,
    rooms integer NOT NULL,
    total_minor bigint NOT NULL,
    fee_minor bigint,
    currency text NOT NULL,
    block_id text COLLATE "C",
    promo_id text COLLATE "C",
    version bigint NOT NULL,
    changed_at timestamptz NOT NULL,
    ended_at timestamptz,
    guest_sealed bytea NOT NULL,
    PRIMARY KEY (id, created_at)
) PARTITION BY RANGE (created_at);
COMMENT ON TABLE bookings IS 'Every booking in its latest version, archived ones included.';
COMMENT ON COLUMN bookings.id IS 'The booking.';
COMMENT ON COLUMN bookings.created_at IS 'When it was confirmed.';
COMMENT ON COLUMN bookings.hotel_id IS 'Its hotel.';
COMMENT ON COLUMN bookings.hold_id IS 'The hold that it was made from.';
COMMENT ON COLUMN bookings.owner_id IS 'The user or organisation that it belongs to.';
COMMENT ON COLUMN bookings.reference IS 'What the guest reads out at the desk.';
COMMENT ON COLUMN bookings.status IS 'confirmed, checked_in, checked_out, cancelled or no_show.';
COMMENT ON COLUMN bookings.check_in IS 'The first night.';
COMMENT ON COLUMN bookings.check_out IS 'The booked day of departure.';
COMMENT ON COLUMN bookings.rooms IS 'Rooms of all its items.';
COMMENT ON COLUMN bookings.total_minor IS 'With service charge and taxes, in minor units.';
COMMENT ON COLUMN bookings.fee_minor IS 'The fee for its cancellation or no-show, if any.';
COMMENT ON COLUMN bookings.currency IS 'ISO 4217 code.';
COMMENT ON COLUMN bookings.block_id IS 'The block that its rooms came from, if any.';
COMMENT ON COLUMN bookings.promo_id IS 'The promotion that it used, if any.';
COMMENT ON COLUMN bookings.version IS 'Rises with every change.';
COMMENT ON COLUMN bookings.changed_at IS 'When it last changed.';
COMMENT ON COLUMN bookings.ended_at IS 'When it was cancelled, checked out or marked as a no-show.';
COMMENT ON COLUMN bookings.guest_sealed IS
    'Name, address, phone and notes, encrypted. The key is not in this database.';

CREATE TABLE booking_items (
    booking_id text COLLATE "C" NOT NULL,
    line integer NOT NULL,
    room_type_id text COLLATE "C" NOT NULL,
    rate_plan_id text COLLATE "C" NOT NULL,
    check_in date NOT NULL,
    sold_until date NOT NULL,
    rooms integer NOT NULL,
    adults integer NOT NULL,
    children integer NOT NULL,
    room_minor bigint NOT NULL,
    discount_minor bigint NOT NULL,
    service_minor bigint NOT NULL,
    vat_minor bigint NOT NULL,
    provincial_fee_minor bigint NOT NULL,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    nightly_room_minor bigint[] NOT NULL,
    PRIMARY KEY (booking_id, line)
);
COMMENT ON TABLE booking_items IS
    'The lines of each booking. Amounts are in minor units, for all rooms of the line.';
COMMENT ON COLUMN booking_items.booking_id IS 'The booking.';
COMMENT ON COLUMN booking_items.line IS 'Its place in the booking, from 1.';
COMMENT ON COLUMN booking_items.room_type_id IS 'The room type.';
COMMENT ON COLUMN booking_items.rate_plan_id IS 'The rate plan.';
COMMENT ON COLUMN booking_items.check_in IS 'The first night.';
COMMENT ON COLUMN booking_items.sold_until IS
    'The day after the last night that counts as sold; check_in after a cancellation.';
COMMENT ON COLUMN booking_items.rooms IS 'The number of rooms.';
COMMENT ON COLUMN booking_items.adults IS 'In each room.';
COMMENT ON COLUMN booking_items.children IS 'In each room.';
COMMENT ON COLUMN booking_items.room_minor IS
    'After the discount, without service charge and taxes.';
COMMENT ON COLUMN booking_items.discount_minor IS 'What a promotion took off.';
COMMENT ON COLUMN booking_items.service_minor IS 'The service charge.';
COMMENT ON COLUMN booking_items.vat_minor IS 'VAT.';
COMMENT ON COLUMN booking_items.provincial_fee_minor IS 'The provincial fee.';
COMMENT ON COLUMN booking_items.total_minor IS 'Room, service charge, VAT and provincial fee.';
COMMENT ON COLUMN booking_items.currency IS 'ISO 4217 code.';
COMMENT ON COLUMN booking_items.nightly_room_minor IS
    'room_minor for each booked night; element 1 is check_in.';

CREATE TABLE payments (
    booking_id text COLLATE "C" NOT NULL,
    method text NOT NULL,
    provider_reference text NOT NULL,
    amount_minor bigint NOT NULL,
    refund_minor bigint NOT NULL,
    owed_minor bigint NOT NULL,
    currency text NOT NULL,
    created_at timestamptz NOT NULL,
    captured_minor bigint NOT NULL,
    refunded_minor bigint NOT NULL,
    disputed_minor bigint NOT NULL,
    PRIMARY KEY (booking_id)
);
COMMENT ON TABLE payments IS 'The payment of each booking. Amounts are in minor units.';
COMMENT ON COLUMN payments.booking_id IS 'The booking.';
COMMENT ON COLUMN payments.method IS 'The payment provider.';
COMMENT ON COLUMN payments.provider_reference IS 'The reference that the provider gave.';
COMMENT ON COLUMN payments.amount_minor IS
    'What the guest has paid and not got back, with the steps that are under way.';
COMMENT ON COLUMN payments.refund_minor IS
    'The refund of a cancellation or no-show; for other bookings, what is still to be refunded.';
COMMENT ON COLUMN payments.owed_minor IS
    'The fee that was unpaid at a cancellation or no-show; for other bookings, the unpaid deposit.';
COMMENT ON COLUMN payments.currency IS 'ISO 4217 code.';
COMMENT ON COLUMN payments.created_at IS 'When the booking was confirmed.';
COMMENT ON COLUMN payments.captured_minor IS 'All that was taken from the guest, before refunds.';
COMMENT ON COLUMN payments.refunded_minor IS 'All that was returned to the guest.';
COMMENT ON COLUMN payments.disputed_minor IS 'Disputes that are open or lost.';

CREATE TABLE users (
    id text COLLATE "C" NOT NULL,
    role text NOT NULL,
    partner_id text COLLATE "C",
    verified boolean NOT NULL,
    locked boolean NOT NULL,
    created_at timestamptz NOT NULL,
    profile_sealed bytea NOT NULL,
    PRIMARY KEY (id)
);
COMMENT ON TABLE users IS
    'Accounts of the embedded identity. Users of an external issuer have no row.';
COMMENT ON COLUMN users.id IS 'The user.';
COMMENT ON COLUMN users.role IS 'guest, partner or admin.';
COMMENT ON COLUMN users.partner_id IS 'The organisation that the user belongs to, if any.';
COMMENT ON COLUMN users.verified IS 'Whether the e-mail address is verified.';
COMMENT ON COLUMN users.locked IS 'Whether an operator has locked the account.';
COMMENT ON COLUMN users.created_at IS 'When the user registered.';
COMMENT ON COLUMN users.profile_sealed IS
    'Name and e-mail address, encrypted. The key is not in this database.';

CREATE TABLE imports (
    id text COLLATE "C" NOT NULL,
    hotel_id text COLLATE "C" NOT NULL,
    status text NOT NULL,
    dry_run boolean NOT NULL,
    bytes bigint NOT NULL,
    lines bigint NOT NULL,
    applied bigint NOT NULL,
    rejected bigint NOT NULL,
    failure text,
    created_at timestamptz NOT NULL,
    ended_at timestamptz,
    PRIMARY KEY (id)
);
COMMENT ON TABLE imports IS
    'Imports of ARI files. Ended ones stay after the engine has forgotten them.';
COMMENT ON COLUMN imports.id IS 'The import.';
COMMENT ON COLUMN imports.hotel_id IS 'Its hotel.';
COMMENT ON COLUMN imports.status IS 'pending, running, done or failed.';
COMMENT ON COLUMN imports.dry_run IS 'Whether it only lists what would change.';
COMMENT ON COLUMN imports.bytes IS 'The size of its file.';
COMMENT ON COLUMN imports.lines IS 'Lines so far.';
COMMENT ON COLUMN imports.applied IS 'Lines that changed something.';
COMMENT ON COLUMN imports.rejected IS 'Lines that were refused.';
COMMENT ON COLUMN imports.failure IS 'The error code, if it failed.';
COMMENT ON COLUMN imports.created_at IS 'When it was accepted.';
COMMENT ON COLUMN imports.ended_at IS 'When it ended, if it has.';

CREATE TABLE audit_log (
    position text COLLATE "C" NOT NULL,
    at timestamptz NOT NULL,
    type text NOT NULL,
    subject_id text COLLATE "C",
    hotel_id text COLLATE "C",
    partner_id text COLLATE "C",
    role text NOT NULL,
    principal text COLLATE "C",
    actor text COLLATE "C",
    door text,
    trace_id text,
    details json
) PARTITION BY RANGE (at);
CREATE INDEX ON audit_log USING brin (at);
COMMENT ON TABLE audit_log IS
    'One row for each change of the feed. A row of type mirror.resynchronised reports any gap.';
COMMENT ON COLUMN audit_log.position IS
    'Its position in the feed. Positions sort in the order of the log.';
COMMENT ON COLUMN audit_log.at IS 'When it happened.';
COMMENT ON COLUMN audit_log.type IS 'What happened, such as booking.confirmed.';
COMMENT ON COLUMN audit_log.subject_id IS
    'The hold, booking, room type, rate plan or account concerned, if any.';
COMMENT ON COLUMN audit_log.hotel_id IS 'The hotel concerned, if any.';
COMMENT ON COLUMN audit_log.partner_id IS 'The organisation concerned, if any.';
COMMENT ON COLUMN audit_log.role IS 'guest, partner, admin, operator or system.';
COMMENT ON COLUMN audit_log.principal IS 'The user or organisation in whose name it was done.';
COMMENT ON COLUMN audit_log.actor IS 'The user or API key that did it.';
COMMENT ON COLUMN audit_log.door IS 'The operationId of the request.';
COMMENT ON COLUMN audit_log.trace_id IS 'The trace id of the request.';
COMMENT ON COLUMN audit_log.details IS
    'Values before and after, without personal data. Null for holds and new bookings.';

CREATE TABLE idempotency_keys (
    key_digest text COLLATE "C" NOT NULL,
    position text COLLATE "C" NOT NULL,
    created_at timestamptz NOT NULL
) PARTITION BY RANGE (created_at);
COMMENT ON TABLE idempotency_keys IS
    'One row for each change that a request with an Idempotency-Key made. Retries add none.';
COMMENT ON COLUMN idempotency_keys.key_digest IS 'A digest of caller, method, path and key.';
COMMENT ON COLUMN idempotency_keys.position IS 'The change in audit_log.';
COMMENT ON COLUMN idempotency_keys.created_at IS 'When it happened.';

CREATE TABLE mirror_position (
    only_row boolean NOT NULL DEFAULT true CHECK (only_row),
    cluster_id text NOT NULL,
    term bigint NOT NULL DEFAULT 0,
    position text NOT NULL DEFAULT repeat('0', 24),
    changed_at timestamptz,
    written_at timestamptz NOT NULL DEFAULT now(),
    snapshot_index bigint NOT NULL DEFAULT 0,
    imports_index bigint NOT NULL DEFAULT 0,
    first_night date NOT NULL DEFAULT '1970-01-01',
    schema_version bigint NOT NULL DEFAULT 0,
    resyncs_asked bigint NOT NULL DEFAULT 0,
    resyncs_done bigint NOT NULL DEFAULT 0,
    PRIMARY KEY (only_row)
);
COMMENT ON TABLE mirror_position IS
    'How far the mirror is. Written in the same transaction as the rows.';
COMMENT ON COLUMN mirror_position.only_row IS 'Keeps the table at one row.';
COMMENT ON COLUMN mirror_position.cluster_id IS 'The deployment that writes this schema.';
COMMENT ON COLUMN mirror_position.term IS 'Rises whenever a node takes over.';
COMMENT ON COLUMN mirror_position.position IS
    'Every change up to this position of the feed is in the tables.';
COMMENT ON COLUMN mirror_position.changed_at IS
    'When the change at that position happened, if known.';
COMMENT ON COLUMN mirror_position.written_at IS 'The last sign of life of the node that writes.';
COMMENT ON COLUMN mirror_position.snapshot_index IS 'The log index of the last resynchronisation.';
COMMENT ON COLUMN mirror_position.imports_index IS 'The log index up to which imports are written.';
COMMENT ON COLUMN mirror_position.first_night IS
    'Earlier nights have left the engine.';
COMMENT ON COLUMN mirror_position.schema_version IS
    'The migration for which the tables were filled; 0 before that.';
COMMENT ON COLUMN mirror_position.resyncs_asked IS 'How often a resynchronisation was requested.';
COMMENT ON COLUMN mirror_position.resyncs_done IS 'How many of those requests are done.';

CREATE FUNCTION make_partitions(parent text, first_day date, last_day date, fillfactor integer)
RETURNS void LANGUAGE plpgsql SET search_path FROM CURRENT SET timezone = 'UTC' AS $$
DECLARE
    month date;
    child text;
BEGIN
    FOR month IN SELECT generate_series(date_trunc('month', first_day), last_day, '1 month') LOOP
        child := parent || to_char(month, '_YYYY_MM');
        CONTINUE WHEN to_regclass(child) IS NOT NULL;
        -- Unlike PARTITION OF, attaching neither waits for readers nor blocks them.
        EXECUTE format('CREATE TABLE %I (LIKE %I INCLUDING COMMENTS) WITH (fillfactor = %s)',
            child, parent, fillfactor);
        EXECUTE format('ALTER TABLE %I ATTACH PARTITION %I FOR VALUES FROM (%L) TO (%L)',
            parent, child, month, (month + interval '1 month')::date);
        EXECUTE format('COMMENT ON TABLE %I IS %L', child, 'One month of ' || parent || '.');
    END LOOP;
END $$;
COMMENT ON FUNCTION make_partitions IS 'Adds the missing monthly partitions of a table.';

COMMENT ON TABLE refinery_schema_history IS 'The migrations that were applied.';
COMMENT ON COLUMN refinery_schema_history.version IS 'Its number.';
COMMENT ON COLUMN refinery_schema_history.name IS 'Its name.';
COMMENT ON COLUMN refinery_schema_history.applied_on IS 'When it was applied.';
COMMENT ON COLUMN refinery_schema_history.checksum IS 'A checksum of its text.';
