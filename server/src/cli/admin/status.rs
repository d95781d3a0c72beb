//! `holdfast admin status`: what one node is doing.

use std::path::Path;

use comfy_table::{Cell, Color};
use holdfast_api::ops::{NodeStatus, VersionInForce};

use super::node;
use super::watch::Watch;
use crate::cli::output;

pub async fn run(data_dir: &Path, watch: &Watch, json: bool) -> anyhow::Result<()> {
    // A new client each time, because a restarted node may have another port.
    watch.show(json, async || node::get(&node::client(data_dir)?, "status", &()).await, table).await
}

fn table(status: &NodeStatus) -> String {
    let colour = if status.phase == "serving" { Color::Green } else { Color::Yellow };
    let mut rows = vec![[Cell::new("phase"), Cell::new(&status.phase).fg(colour)]];
    for (name, value) in [
        ("role", status.role.clone()),
        ("version", status.version.clone()),
        ("node", status.node.to_string()),
        ("term", status.term.to_string()),
        ("leader", status.leader.map_or_else(|| "unknown".to_owned(), |id| id.to_string())),
        ("stuck", status.stuck.clone().unwrap_or_else(|| "no".to_owned())),
        ("age", status.age_ms.map_or_else(|| "unknown".to_owned(), |age| format!("{age} ms"))),
        ("applied", status.applied_index.to_string()),
        ("first entry of the log", status.first_index.to_string()),
        ("last entry", status.last_index.to_string()),
        ("queued commands", status.queued.to_string()),
        ("log time", status.log_time.clone()),
        ("horizon", format!("{} nights", status.horizon_nights)),
        ("hotels", status.hotels.to_string()),
    ] {
        rows.push([name.into(), value.into()]);
    }
    for VersionInForce { of, in_force, newest } in &status.versions {
        let value = if in_force == newest {
            in_force.clone()
        } else {
            format!("{in_force}; this node supports {newest} and waits for the other members")
        };
        rows.push([of.into(), value.into()]);
    }
    output::table(&[], rows)
}
