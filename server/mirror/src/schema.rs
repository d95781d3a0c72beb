//! Brings the schema to the version that the log allows, and gives the reporting roles their rights.
//!
//! **Invariant:** nothing is written to a schema that a later build has migrated, and no migration is
//! applied while a member could still return to a build that lacks it.

use holdfast_engine::Feature;
use postgres_protocol::password::scram_sha_256;
use refinery::error::Kind;
use refinery::{Migration, Runner, Target};
use tokio_postgres::error::SqlState;

use crate::database::Database;
use crate::rows::{HISTORY, STATE};
use crate::{Error, Mirror, Settings};

/// Each with the feature that the log must have first. Columns of a new one go into `Table::added`.
const MIGRATIONS: &[(&str, Option<Feature>, &str)] = &[
    ("V1__tables", None, include_str!("../migrations/V1__tables.sql")),
    ("V2__reports", None, include_str!("../migrations/V2__reports.sql")),
    ("V3__earnings", Some(Feature::FullLedger), include_str!("../migrations/V3__earnings.sql")),
    ("V4__rooms", Some(Feature::Rooms), include_str!("../migrations/V4__rooms.sql")),
];

/// The oldest schema that this build can write.
const OLDEST_WRITTEN: i64 = 3;

/// The number of the newest migration.
const VERSION: i64 = MIGRATIONS.len() as i64;

impl Mirror {
    /// The newest migration that every member knows. A build that lacks one could never write the
    /// schema again.
    pub(crate) fn schema_version(&self) -> i64 {
        let has = |feature| self.node.reader().has(feature);
        MIGRATIONS.iter().take_while(|(_, feature, _)| feature.is_none_or(has)).count() as i64
    }

    /// Until it may, the mirror is left to the nodes that are not upgraded.
    pub(crate) fn may_migrate(&self) -> bool {
        self.schema_version() >= OLDEST_WRITTEN
    }
}

impl Database {
    /// For the holder of the lock: migrates, and makes the staging tables anew.
    pub async fn prepare(&mut self, mirror: &Mirror) -> Result<(), Error> {
        self.migrate(mirror.schema_version()).await?;
        self.serve_analysts(&mirror.settings).await?;
        self.run("DISCARD TEMP").await?;
        self.create_temporary("stage_").await
    }

    async fn migrate(&mut self, version: i64) -> Result<(), Error> {
        let query = "SELECT current_setting('server_encoding'), current_schema() IS NULL";
        let found = self.client.query_one(query, &[]).await?;
        let encoding: String = found.try_get(0)?;
        if encoding != "UTF8" {
            return Err(Error::Encoding(encoding));
        }
        // `IF NOT EXISTS` would need the right to create it, even if it exists.
        if found.try_get(1)? {
            self.run(&format!("CREATE SCHEMA \"{}\"", self.schema)).await?;
        }
        let all = MIGRATIONS.iter().map(|(name, _, sql)| Migration::unapplied(name, sql));
        let runner = Runner::new(&all.collect::<Result<Vec<_>, _>>()?)
            .set_grouped(true)
            .set_target(Target::Version(version as i32));
        runner.run_async(&mut self.client).await.map_err(|error| match error.kind() {
            Kind::MissingVersion(it) if i64::from(it.version()) > VERSION => {
                Error::SchemaAhead(it.version().into())
            }
            _ => error.into(),
        })?;
        // The schema is ahead of the log if this node lags, or after a restore.
        let newest = "SELECT max(version)::int8 FROM refinery_schema_history";
        self.version = self.client.query_one(newest, &[]).await?.try_get(0)?;
        let mut tables = self.state();
        tables.extend(HISTORY.map(|table| table.at(self.version)));
        for table in &tables {
            self.check_types(table).await?;
        }
        self.grant().await
    }

    /// Makes the views without sealed columns, and the analysts' role. They are no migration, so a
    /// build that does not know them can still write the schema, and dropped ones come back.
    async fn serve_analysts(&self, settings: &Settings) -> Result<(), Error> {
        // A name has at most 63 bytes.
        let views = format!("{:.56}_report", self.schema);
        let tables = STATE.map(|table| table.name).join(",");
        let make = include_str!("views.sql").replace("VIEWS", &views).replace("TABLES", &tables);
        if let Some(error) = self.refusal_of(&make).await? {
            tracing::warn!(
                %error, schema = %views,
                "the views without sealed columns cannot be made: analysts must name the columns \
                 that they read. Guests are not affected. Let the mirror's user create or own this \
                 schema, then restart this node"
            );
        }
        let Some(password) = &settings.report_password else { return Ok(()) };
        // The server may log the statement. A verifier hides the password, and needs no escaping.
        let make = format!(
            "{} ALTER ROLE holdfast_analyst LOGIN PASSWORD '{}'",
            include_str!("analyst.sql").replace("VIEWS", &views),
            scram_sha_256(password.0.as_bytes()),
        );
        if let Some(error) = self.refusal_of(&make).await? {
            tracing::warn!(
                %error,
                "the role holdfast_analyst cannot be set up: mirror.report_password has no effect. \
                 Guests are not affected. Give the mirror's user CREATEROLE, and ADMIN OPTION on \
                 holdfast_report and holdfast_analyst, then restart this node"
            );
        }
        Ok(())
    }

    /// Runs statements that the mirror can do without. Returns the server's refusal, if any.
    async fn refusal_of(&self, sql: &str) -> Result<Option<Error>, Error> {
        match self.client.batch_execute(sql).await {
            Ok(()) => Ok(None),
            Err(error) if error.code().is_some() => Ok(Some(error.into())),
            Err(error) => Err(error.into()),
        }
    }

    /// Not a migration, because the role may be created later, and a restore may lose its rights.
    async fn grant(&self) -> Result<(), Error> {
        let names: Vec<_> = STATE.iter().chain(&HISTORY).map(|table| table.name).collect();
        match self.run(&include_str!("grants.sql").replace("TABLES", &names.join(","))).await {
            Err(error) if error.is(&SqlState::INSUFFICIENT_PRIVILEGE) => {
                tracing::warn!(
                    %error,
                    "the role holdfast_report cannot be set up: only its owner can read the mirror. \
                     Guests are not affected. Run `CREATE ROLE holdfast_report` as an \
                     administrator, then restart this node"
                );
                Ok(())
            }
            granted => granted,
        }
    }
}
