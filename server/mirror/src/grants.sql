-- Lets holdfast_report read the mirror's tables and views, except for their sealed columns.
DO $$
DECLARE
    relation regclass;
    columns text;
BEGIN
    IF to_regrole('holdfast_report') IS NULL THEN
        CREATE ROLE holdfast_report NOLOGIN;
    END IF;
    EXECUTE format('GRANT USAGE ON SCHEMA %I TO holdfast_report', current_schema());
    FOR relation, columns IN
        SELECT attrelid, CASE WHEN bool_or(attname ~ '_sealed$') THEN
            '(' || string_agg(quote_ident(attname), ', ') FILTER (WHERE attname !~ '_sealed$') || ')'
        END
        FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
        WHERE relnamespace = quote_ident(current_schema())::regnamespace
            AND pg_has_role(relowner, 'USAGE') AND attnum > 0 AND NOT attisdropped
            AND (relname = ANY ('{TABLES,mirror_position}') OR relkind = 'v' AND relname ~ '^report_')
        GROUP BY attrelid
    LOOP
        EXECUTE format('REVOKE ALL ON %s FROM holdfast_report', relation);
        EXECUTE format('GRANT SELECT %s ON %s TO holdfast_report', columns, relation);
    END LOOP;
END $$;
