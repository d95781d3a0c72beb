-- Pages of `inventory` have room, so that its updates need not touch the index.
CREATE TABLE inventory (room_type int, night int, allotment int NOT NULL, held int NOT NULL,
    sold int NOT NULL, price bigint NOT NULL, PRIMARY KEY (room_type, night)) WITH (fillfactor = 70);
CREATE TABLE holds (id bigint GENERATED ALWAYS AS IDENTITY (CACHE 1000) PRIMARY KEY,
    room_type int NOT NULL, check_in int NOT NULL, nights int NOT NULL, expires_at timestamptz NOT NULL);
CREATE INDEX holds_by_expiry ON holds (expires_at);

-- Takes the rooms first, and gives them back if a night was sold out. It raises no error, so each
-- call of a transaction is decided alone, without the cost of a savepoint.
CREATE FUNCTION hold(r int, f int, n int) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE good int;
BEGIN
    WITH taken AS (UPDATE inventory SET held = held + 1
        WHERE room_type = r AND night >= f AND night < f + n RETURNING held + sold <= allotment AS fits)
    SELECT count(*) INTO good FROM taken WHERE fits;
    IF good < n THEN
        UPDATE inventory SET held = held - 1 WHERE room_type = r AND night >= f AND night < f + n;
        RETURN false;
    END IF;
    INSERT INTO holds (room_type, check_in, nights, expires_at) VALUES (r, f, n, now() + interval '15 minutes');
    RETURN true;
END $$;

-- Leaner for a hold that has its transaction to itself: the error gives the rooms back.
CREATE FUNCTION hold_alone(r int, f int, n int) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE good int;
BEGIN
    UPDATE inventory SET held = held + 1
        WHERE room_type = r AND night >= f AND night < f + n AND held + sold < allotment;
    GET DIAGNOSTICS good = ROW_COUNT;
    IF good < n THEN RAISE EXCEPTION 'sold out'; END IF;
    INSERT INTO holds (room_type, check_in, nights, expires_at) VALUES (r, f, n, now() + interval '15 minutes');
    RETURN true;
END $$;
