-- A room type is numbered 8 × its hotel + its position there, and has a column for each plan. A night
-- is the number of days since 1970. Place and occupancy are copied into every night, and the rows lie
-- in the order of place and night, so that a search reads one narrow range.
CREATE TABLE hotels (hotel int NOT NULL, place int NOT NULL, worth int NOT NULL, adds_taxes bool NOT NULL);
CREATE TABLE nights (place int NOT NULL, room int NOT NULL, price_0 int, price_1 int, price_2 int,
    night int2 NOT NULL, max_adults int2 NOT NULL, max_children int2 NOT NULL, max_guests int2 NOT NULL,
    -- The shortest stay that may begin here.
    min_stay int2 NOT NULL,
    allotment int2 NOT NULL, held int2 NOT NULL, sold int2 NOT NULL) WITH (fillfactor = 85);
CREATE TABLE holds (id bigint GENERATED ALWAYS AS IDENTITY (CACHE 1000) PRIMARY KEY, room int NOT NULL,
    check_in int2 NOT NULL, nights int2 NOT NULL, total bigint NOT NULL, expires_at timestamptz NOT NULL);
CREATE INDEX ON holds (expires_at);
CREATE TABLE bookings (hold bigint NOT NULL, room int NOT NULL, check_in int2 NOT NULL, nights int2 NOT NULL,
    total bigint NOT NULL, guest text NOT NULL);

-- Returns the hold's id and then the price of each night, or null. The look before the update keeps
-- most refusals from writing, and the error undoes the others.
CREATE FUNCTION hold(r int, plan int, f int2, n int2, ttl_s int) RETURNS bigint[] LANGUAGE plpgsql AS $$
DECLARE prices bigint[]; total bigint; made bigint;
BEGIN
    PERFORM FROM nights WHERE room = r AND night >= f AND night < f + n
        AND (held + sold >= allotment OR night = f AND min_stay > n);
    IF FOUND THEN RETURN NULL; END IF;
    WITH taken AS (UPDATE nights SET held = held + 1
        WHERE room = r AND night >= f AND night < f + n AND held + sold < allotment
        RETURNING (ARRAY[price_0, price_1, price_2])[plan + 1] AS price)
    SELECT array_agg(price), sum(price) INTO prices, total FROM taken;
    IF coalesce(cardinality(prices), 0) < n THEN RAISE EXCEPTION 'sold out'; END IF;
    INSERT INTO holds (room, check_in, nights, total, expires_at)
        VALUES (r, f, n, total, now() + make_interval(secs => ttl_s)) RETURNING id INTO made;
    RETURN made || prices;
END $$;

-- Returns the total, or null if the hold is gone.
CREATE FUNCTION book(held_as bigint, name text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE h holds;
BEGIN
    DELETE FROM holds WHERE id = held_as AND expires_at > now() RETURNING * INTO h;
    IF NOT FOUND THEN RETURN NULL; END IF;
    UPDATE nights SET held = held - 1, sold = sold + 1
        WHERE room = h.room AND night >= h.check_in AND night < h.check_in + h.nights;
    INSERT INTO bookings VALUES (h.id, h.room, h.check_in, h.nights, h.total, name);
    RETURN h.total;
END $$;

-- Ends one hold whose time is over, if there is one. After a crash it is simply ended again.
CREATE FUNCTION expire() RETURNS bool LANGUAGE plpgsql AS $$
DECLARE h holds;
BEGIN
    SET LOCAL synchronous_commit = off;
    DELETE FROM holds WHERE id = (SELECT id FROM holds WHERE expires_at <= now() ORDER BY expires_at LIMIT 1)
        RETURNING * INTO h;
    IF NOT FOUND THEN RETURN false; END IF;
    UPDATE nights SET held = held - 1
        WHERE room = h.room AND night >= h.check_in AND night < h.check_in + h.nights;
    RETURN true;
END $$;

-- Sets the prices of room types from one night to another. Each has three, of which some are null.
CREATE FUNCTION set_prices(rooms int[], prices int[], f int2, t int2) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    FOR at IN 1 .. cardinality(rooms) LOOP
        UPDATE nights SET price_0 = prices[3 * at - 2], price_1 = prices[3 * at - 1], price_2 = prices[3 * at]
            WHERE room = rooms[at] AND night BETWEEN f AND t;
    END LOOP;
END $$;
