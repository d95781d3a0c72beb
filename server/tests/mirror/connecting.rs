//! What the URL may say, and TLS with a private authority, as Amazon RDS has it.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use holdfast_mirror::settings::{Error, File};
use holdfast_testkit::postgres::Postgres;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

use super::rig::{Rig, section};

const PASSWORD: &str = "papaya @/?#%&'\\ ส้ม";

/// Gives the server a certificate for 127.0.0.1. Returns that of its authority.
fn certify(postgres: &Postgres) -> String {
    let mut authority = CertificateParams::new(Vec::new()).unwrap();
    authority.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    authority.distinguished_name.push(DnType::CommonName, "Test authority");
    let authority_key = KeyPair::generate().unwrap();
    let authority_pem = authority.self_signed(&authority_key).unwrap().pem();
    let key = KeyPair::generate().unwrap();
    let server = CertificateParams::new(vec!["127.0.0.1".to_owned()]).unwrap();
    let server = server.signed_by(&key, &Issuer::new(authority, authority_key)).unwrap();
    for (name, pem) in [("data/server.crt", server.pem()), ("data/server.key", key.serialize_pem())]
    {
        let file = postgres.dir().join(name);
        fs::write(&file, pem).unwrap();
        fs::set_permissions(&file, PermissionsExt::from_mode(0o600)).unwrap();
        postgres.own(&file);
    }
    authority_pem
}

/// Why it cannot connect; empty if it can.
async fn refusal(rig: &Rig, section: File) -> String {
    rig.observer(section).status().await.unwrap().error.unwrap_or_default()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_server_that_demands_tls_is_reached_or_the_cause_is_named() {
    let mut rig = Rig::empty(20).await;
    rig.found().await;
    let authority = certify(&rig.postgres);
    let other = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap().cert.pem();
    let dir = rig.postgres.dir();
    fs::write(dir.join("the bundle.pem"), format!("{other}{authority}")).unwrap();
    fs::write(dir.join("other.pem"), other).unwrap();
    let rules = "local all all trust\nhostssl all holdfast all scram-sha-256\n\
                 hostnossl all postgres all trust\n";
    fs::write(dir.join("data/pg_hba.conf"), rules).unwrap();
    rig.postgres.administer(&format!("ALTER ROLE holdfast PASSWORD $${PASSWORD}$$"));
    rig.postgres.administer("ALTER SYSTEM SET ssl = on");
    rig.postgres.crash();
    rig.postgres.resume();

    let with_password = |url: &str| File { password: Some(PASSWORD.to_owned()), ..section(url) };
    let url = rig.postgres.url();
    let misnamed = format!(
        "host=db.test hostaddr=127.0.0.1 port={} user=holdfast sslrootcert = 'the bundle.pem'",
        rig.postgres.port()
    );
    let documented = format!("{url}?sslmode=verify-full&sslrootcert=the%20bundle.pem");
    for url in [
        url.clone(),
        format!("{documented}&channel_binding=require"),
        format!("{url}?sslmode=prefer&channel_binding=require"),
        format!("{misnamed} sslmode=verify-ca"),
        // This user is admitted only without TLS.
        url.replace("holdfast@", "postgres@"),
    ] {
        assert_eq!(refusal(&rig, with_password(&url)).await, "", "{url}");
    }
    for (url, cause) in [
        (format!("{url}?sslmode=disable"), "no encryption"),
        (format!("{url}?sslmode=require"), "sslrootcert"),
        (format!("{url}?sslrootcert=system"), "sslrootcert"),
        (format!("{url}?sslmode=verify-ca&sslrootcert=other.pem"), "UnknownIssuer"),
        (misnamed, "not valid for name"),
    ] {
        let said = refusal(&rig, with_password(&url)).await;
        assert!(said.contains(cause) && !said.contains("papaya"), "{url}: {said}");
    }
    let said = refusal(&rig, section(&url.replace('@', ":mango@"))).await;
    assert!(said.contains("password authentication failed") && !said.contains("mango"), "{said}");

    let authority_pem = Some(authority.replace('\n', "\\n"));
    rig.resume_with(File { authority_pem, ..with_password(&url) });
    rig.has_equal_state().await;
    rig.stop().await;
}

#[test]
fn a_wrong_section_is_refused_with_its_cause_and_without_a_password() {
    let check = |section: File| section.check(Path::new(""));
    let unknown = |name: &str| Error::Parameter(name.to_owned());
    for (url, error) in [
        ("postgres://pim:papaya@db?sslmod=require", unknown("sslmod")),
        ("postgres://pim:pa?pa=ya@db?colour=red", unknown("colour")),
        ("host=db password=papaya sslcert=a.pem", unknown("sslcert")),
        ("host=db password=green papaya=salad", Error::AfterPassword),
        ("postgres://pim:a@b?papaya=c@db", Error::AfterPassword),
        ("postgres://db?channel_binding=yes", Error::Value("channel_binding".to_owned())),
        ("postgres://db?sslmode=yes", Error::SslMode),
        ("postgres://db?sslmode=verify-ca&sslrootcert=system", Error::AuthorityMissing),
        ("postgres://db?sslmode=prefer&sslrootcert=system", Error::AuthorityUnused),
    ] {
        assert_eq!(check(section(url)), Err(error), "{url}");
    }
    let said = check(section("postgres://db?sslrootcert=absent.pem")).unwrap_err().to_string();
    assert!(said.contains("sslrootcert: cannot read absent.pem"), "{said}");

    let papaya = || Some("papaya".to_owned());
    let twice = File { password: papaya(), ..section("postgres://pim:mango@db") };
    assert_eq!(check(twice), Err(Error::TwoPasswords));
    let twice = File { authority_pem: papaya(), ..section("postgres://db?sslrootcert=system") };
    assert_eq!(check(twice), Err(Error::TwoAuthorities));
    let said = check(File { authority_pem: papaya(), ..section("host=db") }).unwrap_err();
    assert_eq!(said.to_string(), "mirror.authority_pem: it holds no certificate");
    let both = File { password: papaya(), report_password: papaya(), ..section("host=db") };
    assert!(!format!("{:?}", check(both).unwrap()).contains("papaya"));
}
