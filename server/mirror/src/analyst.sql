-- The login role for people. It finds the views without sealed columns before the tables.
DO $$
BEGIN
    IF to_regrole('holdfast_analyst') IS NULL THEN
        CREATE ROLE holdfast_analyst;
    END IF;
    IF NOT pg_has_role('holdfast_analyst', 'holdfast_report', 'MEMBER') THEN
        GRANT holdfast_report TO holdfast_analyst;
    END IF;
    EXECUTE format('ALTER ROLE holdfast_analyst IN DATABASE %I SET search_path = "VIEWS", %I',
        current_database(), current_schema());
END $$;
