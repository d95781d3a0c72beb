//! The role `holdfast_analyst`, and the views without sealed columns.

use holdfast_mirror::settings::File;

use super::rig::{Rig, section};

/// Runs a query as the analyst.
fn query(rig: &Rig, password: &str, sql: &str) -> Result<String, String> {
    let password = password.replace('\\', "\\\\").replace('\'', "\\'");
    let login = format!("dbname=holdfast user=holdfast_analyst password='{password}'");
    rig.postgres.run("psql", &["-XqAtw", "-d", &login, "-c", sql])
}

async fn take_over(rig: &mut Rig, password: &str) {
    rig.pause().await;
    let term = rig.sql("SELECT term FROM mirror_position");
    let report_password = Some(password.to_owned());
    rig.resume_with(File { report_password, ..section(&rig.postgres.url()) });
    rig.sees(&format!("SELECT term > {term} FROM mirror_position")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn an_analyst_signs_in_and_selects_all_that_is_not_sealed() {
    let mut rig = Rig::start(19).await;
    let rules =
        "local all holdfast_analyst scram-sha-256\nlocal all all trust\nhost all all all trust\n";
    std::fs::write(rig.postgres.dir().join("data/pg_hba.conf"), rules).unwrap();
    rig.sql("ALTER ROLE holdfast SET log_statement = 'ddl'; SELECT pg_reload_conf()");
    let password = "papaya'; $$ \\ ส้มตำ";
    take_over(&mut rig, password).await;
    for table in ["bookings", "users", "payments", "report_daily"] {
        query(&rig, password, &format!("SELECT * FROM {table}")).unwrap();
    }
    let comment = "SELECT count(*) = (SELECT count(id) FROM holdfast.bookings),
        col_description('bookings'::regclass, 1) FROM bookings";
    assert_eq!(query(&rig, password, comment).unwrap(), "t|The booking.");
    for sql in ["SELECT guest_sealed FROM holdfast.bookings", "DELETE FROM bookings"] {
        assert!(query(&rig, password, sql).unwrap_err().contains("permission denied"), "{sql}");
    }
    let log = std::fs::read_to_string(rig.postgres.dir().join("log")).unwrap();
    assert!(log.contains("PASSWORD 'SCRAM-SHA-256$") && !log.contains("papaya"));

    // As a later migration might leave it.
    rig.sql("ALTER TABLE bookings ADD later integer; DROP VIEW holdfast_report.users");
    take_over(&mut rig, "mango").await;
    rig.mirror.resync().await.unwrap();
    query(&rig, "mango", "SELECT later FROM bookings; SELECT * FROM users").unwrap();
    assert!(query(&rig, password, "SELECT").unwrap_err().contains("authentication failed"));
    rig.stop().await;
}
