-- Takes the mirror's changes out of a copy of its tables, so that they can be made again.
SET search_path = holdfast;
ANALYZE;

CREATE UNLOGGED TABLE public.uploads AS
SELECT DISTINCT ON (subject_id) subject_id, a FROM audit_log a
WHERE type = 'inventory.changed' AND subject_id ~ '^rt_' ORDER BY subject_id, position DESC;

CREATE UNLOGGED TABLE public.sales AS
SELECT h, b, i, p, a1, a2, a3, k1, k3 FROM bookings b
JOIN holds h ON h.id = b.hold_id
JOIN booking_items i ON i.booking_id = b.id
JOIN payments p ON p.booking_id = b.id
JOIN audit_log a1 ON a1.subject_id = h.id AND a1.type = 'hold.created'
JOIN audit_log a2 ON a2.subject_id = h.id AND a2.type = 'hold.paying'
JOIN audit_log a3 ON a3.subject_id = b.id
JOIN idempotency_keys k1 ON k1.position = a1.position
JOIN idempotency_keys k3 ON k3.position = a3.position
ORDER BY a1.position;

TRUNCATE holds, bookings, booking_items, payments, audit_log, idempotency_keys;
CREATE TABLE done (at timestamptz DEFAULT now());
CREATE PUBLICATION everything FOR ALL TABLES;

CREATE PROCEDURE rewrite_cells() LANGUAGE plpgsql AS $$
DECLARE upload record;
BEGIN
    FOR upload IN TABLE public.uploads LOOP
        UPDATE inventory SET allotment = allotment + 1 WHERE room_type_id = upload.subject_id;
        INSERT INTO audit_log SELECT (upload.a).*;
        COMMIT;
    END LOOP;
END $$;

CREATE PROCEDURE book(count bigint) LANGUAGE plpgsql AS $$
DECLARE sale record; item booking_items;
BEGIN
    FOR sale IN TABLE public.sales LIMIT count LOOP
        item := sale.i;
        INSERT INTO holds SELECT (sale.h).*;
        UPDATE inventory SET held = held + 1
        WHERE room_type_id = item.room_type_id AND night >= item.check_in AND night < item.sold_until;
        INSERT INTO audit_log SELECT (sale.a1).*;
        INSERT INTO idempotency_keys SELECT (sale.k1).*;
        COMMIT;
        UPDATE holds SET status = 'confirming' WHERE id = (sale.h).id;
        INSERT INTO audit_log SELECT (sale.a2).*;
        COMMIT;
        UPDATE holds SET status = 'confirmed' WHERE id = (sale.h).id;
        UPDATE inventory SET held = held - 1, sold = sold + 1
        WHERE room_type_id = item.room_type_id AND night >= item.check_in AND night < item.sold_until;
        INSERT INTO bookings SELECT (sale.b).*;
        INSERT INTO booking_items SELECT item.*;
        INSERT INTO payments SELECT (sale.p).*;
        INSERT INTO audit_log SELECT (sale.a3).*;
        INSERT INTO idempotency_keys SELECT (sale.k3).*;
        COMMIT;
    END LOOP;
END $$;
