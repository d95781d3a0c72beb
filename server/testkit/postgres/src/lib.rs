//! A private PostgreSQL on a free loopback port, for tests and benchmarks.
//!
//! A crate of its own, so that benchmarks need not build the rest of the test kit. **Invariant:**
//! the server and its files go when it is dropped.

pub mod ports;

use std::fs;
use std::os::unix::fs::{MetadataExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Tests stop the server but not the machine, so it need not sync.
const FOR_TESTS: &str = "-c fsync=off -c shared_buffers=32MB";

/// A server with the superuser `postgres`, and a database `holdfast` with an owner of that name.
pub struct Postgres {
    bin: PathBuf,
    dir: tempfile::TempDir,
    port: u16,
    settings: String,
    /// User and group, if this process is root: PostgreSQL refuses to run as root.
    account: Option<(u32, u32)>,
}

/// The directory with the programs of the newest installation.
pub fn installed() -> Option<PathBuf> {
    let versions = fs::read_dir("/usr/lib/postgresql").ok()?.flatten();
    let found = versions.filter_map(|entry| {
        let version: u32 = entry.file_name().to_str()?.parse().ok()?;
        let bin = entry.path().join("bin");
        bin.join("initdb").exists().then_some((version, bin))
    });
    found.max().map(|newest| newest.1)
}

impl Postgres {
    /// Creates and starts a server for a test.
    pub fn start() -> Self {
        Self::start_in(&std::env::temp_dir(), FOR_TESTS)
    }

    /// The same below `scratch`, with these options of `postgres`.
    pub fn start_in(scratch: &Path, settings: &str) -> Self {
        let is_allowed = std::env::var_os("HOLDFAST_TEST_NO_TOOLS").is_none();
        assert!(is_allowed, r#"mark this test with #[ignore = "ci: needs PostgreSQL"]"#);
        let bin = installed().expect("PostgreSQL is not installed; `./dev ci` installs it");
        let dir = tempfile::tempdir_in(scratch).unwrap();
        let account = (dir.path().metadata().unwrap().uid() == 0).then(unprivileged).flatten();
        let port = ports::free_ports(1)[0].port();
        let server = Self { bin, dir, port, settings: settings.to_owned(), account };
        server.own(server.dir());
        let how = ["--no-sync", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--locale=C"];
        server.run("initdb", &how).unwrap();
        server.resume();
        server.administer("CREATE ROLE holdfast LOGIN CREATEROLE");
        server.administer("CREATE DATABASE holdfast OWNER holdfast");
        server
    }

    /// Has the server's socket, its `log` and its `data`.
    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    pub fn port(&self) -> u16 {
        self.port
    }

    /// For the owner of the database.
    pub fn url(&self) -> String {
        format!("postgres://holdfast@127.0.0.1:{}/holdfast", self.port)
    }

    /// The part of a node's configuration that makes this its mirror.
    pub fn section(&self) -> String {
        format!("\n[mirror]\nurl = \"{}\"\n", self.url())
    }

    /// Runs SQL as the superuser in the schema `holdfast`. Returns a line for each row, with `|`
    /// between its values.
    pub fn psql(&self, sql: &str) -> String {
        self.try_psql(sql).unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    pub fn try_psql(&self, sql: &str) -> Result<String, String> {
        self.run(
            "psql",
            &["-XqAt", "-d", "dbname=holdfast options=-csearch_path=holdfast", "-c", sql],
        )
    }

    /// Runs SQL from outside the database `holdfast`.
    pub fn administer(&self, sql: &str) -> String {
        self.run("psql", &["-XqAt", "-d", "postgres", "-c", sql]).unwrap()
    }

    /// Stops at once, so that the next start has to recover.
    pub fn crash(&self) {
        self.run("pg_ctl", &["stop", "-m", "immediate"]).unwrap();
    }

    /// Starts a stopped server on the same port.
    pub fn resume(&self) {
        let options = format!("-k {} -h 127.0.0.1 {}", self.dir().display(), self.settings);
        if let Err(error) = self.run("pg_ctl", &["start", "-t", "300", "-o", &options, "-l", "log"])
        {
            panic!("{error}\n{}", fs::read_to_string(self.dir().join("log")).unwrap_or_default());
        }
    }

    /// Gives a file to the server's account.
    pub fn own(&self, path: &Path) {
        let (user, group) = self.account.unzip();
        chown(path, user, group).unwrap();
    }

    /// Runs one of PostgreSQL's programs in [`Self::dir`]; returns its output or its complaint.
    pub fn run(&self, program: &str, arguments: &[&str]) -> Result<String, String> {
        let mut command = Command::new(self.bin.join(program));
        command.args(arguments).current_dir(self.dir()).stdin(Stdio::null()).env_clear();
        command.env("PGDATA", self.dir().join("data")).env("PGHOST", self.dir());
        command.env("PGPORT", self.port.to_string()).env("PGUSER", "postgres");
        if let Some((user, group)) = self.account {
            command.uid(user).gid(group);
        }
        let ran = command.output().map_err(|error| format!("cannot run {program}: {error}"))?;
        let text = |bytes| String::from_utf8_lossy(bytes).trim().to_owned();
        if ran.status.success() { Ok(text(&ran.stdout)) } else { Err(text(&ran.stderr)) }
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        // It may be stopped already.
        let _ = self.run("pg_ctl", &["stop", "-m", "immediate"]);
    }
}

fn unprivileged() -> Option<(u32, u32)> {
    let passwd = fs::read_to_string("/etc/passwd").ok()?;
    ["postgres:", "nobody:"].iter().find_map(|name| {
        let mut fields = passwd.lines().find(|line| line.starts_with(name))?.split(':').skip(2);
        Some((fields.next()?.parse().ok()?, fields.next()?.parse().ok()?))
    })
}
