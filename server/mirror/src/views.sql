-- For each table with a sealed column, a view of the same name without it, in the schema VIEWS.
DO $$
DECLARE
    description constant text := 'The table of this name in the mirror, without its sealed columns.';
    source record;
    target text;
    note record;
BEGIN
    IF to_regnamespace('"VIEWS"') IS NULL THEN
        CREATE SCHEMA "VIEWS";
    END IF;
    FOR source IN
        SELECT attrelid, relname,
            string_agg(quote_ident(attname), ', ' ORDER BY attnum) FILTER (WHERE attname !~ '_sealed$') AS columns
        FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
        WHERE relnamespace = quote_ident(current_schema())::regnamespace
            AND relname = ANY ('{TABLES}') AND attnum > 0 AND NOT attisdropped
        GROUP BY attrelid, relname HAVING bool_or(attname ~ '_sealed$')
    LOOP
        target := format('"VIEWS".%I', source.relname);
        IF to_regclass(target) IS NOT NULL
            AND obj_description(to_regclass(target), 'pg_class') IS DISTINCT FROM description THEN
            RAISE '% exists, and the mirror has not made it', target;
        END IF;
        -- Replacing a view waits for its readers, so it is done only for new columns.
        IF source.columns IS DISTINCT FROM (
            SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum)
            FROM pg_attribute WHERE attrelid = to_regclass(target) AND attnum > 0
        ) THEN
            EXECUTE format('CREATE OR REPLACE VIEW %s AS SELECT %s FROM %I.%I',
                target, source.columns, current_schema(), source.relname);
            EXECUTE format('COMMENT ON VIEW %s IS %L', target, description);
        END IF;
        FOR note IN
            SELECT attname, col_description(attrelid, attnum) AS comment FROM pg_attribute
            WHERE attrelid = source.attrelid AND attnum > 0 AND NOT attisdropped AND attname !~ '_sealed$'
        LOOP
            EXECUTE format('COMMENT ON COLUMN %s.%I IS %L', target, note.attname, note.comment);
        END LOOP;
        EXECUTE format('GRANT SELECT ON %s TO holdfast_report', target);
    END LOOP;
    GRANT USAGE ON SCHEMA "VIEWS" TO holdfast_report;
END $$;
