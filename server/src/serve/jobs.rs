//! The list of a node's background jobs, and the threads on which each runs.

use std::sync::Arc;

use holdfast_api::ops::{OpsState, doctor};
use holdfast_backup::keeper::Keeper;
use holdfast_blobs::Store;
use holdfast_http::state::AppState;
use holdfast_http::tls::{Tls, expiry};
use holdfast_marketplace::jobs::{Job, Runner};
use holdfast_marketplace::payments::lapsed::Lapsed;
use holdfast_marketplace::payments::worker::Worker;
use holdfast_marketplace::publishing::{self, Publisher};
use holdfast_marketplace::receipts::CreditNotes;
use holdfast_replication::Follower;
use holdfast_telemetry::recorder;

use super::autopilot::Copies;
use super::queues::Queues;
use crate::config::Config;
use crate::limits::TLS_LOOK_EVERY;

/// The jobs that the node tells of each entry that it applies. They exist before the log is opened.
#[derive(Default)]
pub(super) struct Workers {
    lapsed: Lapsed,
    payments: Worker,
    credit_notes: CreditNotes,
}

impl Workers {
    pub fn follower(&self) -> Follower {
        self.credit_notes.follower(self.payments.follower(self.lapsed.follower()))
    }
}

/// What the jobs need besides the services.
pub(super) struct Jobs {
    pub workers: Workers,
    pub copies: Copies,
    pub queues: Queues,
    pub certificates: Vec<Arc<Tls>>,
    pub webhook_connections: usize,
    pub backup: Option<Store>,
}

impl Jobs {
    pub fn start(self, state: &AppState, ops: &Arc<OpsState>, config: &Config) -> Runner {
        let app = &state.app;
        let mut runner = Runner::new(state.node().clone());

        // These run beside the requests of guests.
        runner.spawn(Job::graceful("audit", state.audit.clone().run(runner.stopping())));
        runner.spawn(Job::on_every_node("copies", self.copies.wait(state.clone())));
        runner.spawn(self.workers.lapsed.job(app.clone()));
        runner.spawn(app.capacities_job(config.capacities.clone()));
        runner.spawn(app.agent_quota_job(config.limits.agent_room_nights));
        runner.spawn(app.fingerprint_job(ops.key_name.0));
        runner.spawn(Job::on_every_node(
            "doctor",
            doctor::answer_questions(state.clone(), ops.clone()),
        ));
        runner.spawn(Job::on_every_node("inspection", state.inspector.clone().answer_questions()));
        runner.spawn(Job::on_every_node("metrics", recorder::keep_up()));
        let services = state.clone();
        let upkeep = async move { services.accounts.keep_up().await };
        runner.spawn(Job::on_every_node("identity", upkeep));
        if let Some(email) = config.first_admin.clone().filter(|_| config.oidc.is_none()) {
            runner.spawn(state.accounts.clone().first_admin_job(email));
        }
        // Not at low priority: writes wait while it reopens the log.
        let purge = state.privacy.clone().keep_purging(config.purge_within);
        runner.spawn(Job::on_every_node("purge", purge));
        if !self.certificates.is_empty() {
            let reload = Tls::watch(self.certificates, TLS_LOOK_EVERY);
            runner.spawn(Job::on_every_node("certificates", reload));
        }
        if let Some(files) = config.cluster.as_ref().and_then(|cluster| cluster.tls.clone()) {
            let watch = expiry::watch_cluster(files, state.node().status().node, TLS_LOOK_EVERY);
            runner.spawn(Job::on_every_node("cluster_certificates", watch));
        }
        if let Some(outside) = state.outside_issuer.as_ref().cloned() {
            let refresh = async move { outside.issuer().run().await };
            runner.spawn(Job::on_every_node("issuer_keys", refresh));
        }
        if let Some((place, settings)) = self.backup.zip(config.backup.clone()) {
            let keeper = Keeper::new(ops.backup_source(state, place), settings, ops.backup.clone());
            runner.spawn(Job::graceful("backup", keeper.run(runner.stopping())));
        }

        // These run at low priority.
        let mut bulk = vec![
            state.imports.clone().files_job(),
            state.imports.clone().runner_job(),
            state.photos.clone().files_job(),
            state.webhooks.clone().job(self.webhook_connections),
            state.mailer.clone().job(),
            app.hotel_names_job(),
            Job::on_every_node("scrub", ops.scrubber.clone().run(OpsState::owners(state))),
            self.workers.credit_notes.job(app.clone()),
            Job::on_every_node("erased_mails", state.privacy.clone().keep_up()),
        ];
        bulk.extend(state.photos.clone().uploads_job());
        bulk.extend(self.queues.inbox.map(|inbox| inbox.job(state.imports.clone())));
        publishing::describe_lag();
        for target in self.queues.targets {
            bulk.push(Publisher::new(app.clone(), target).job());
        }
        bulk.push(self.workers.payments.job(app.clone()));
        bulk.extend(app.stripe_job());
        if let Some(mirror) = &ops.mirror {
            bulk.push(Job::on_every_node("mirror", mirror.clone().run()));
        }
        for job in bulk {
            runner.spawn_on(state.lanes.bulk().handle(), job);
        }
        runner
    }
}
