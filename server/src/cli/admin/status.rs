//! `holdfast admin status`: what one node is doing.

use comfy_table::{Cell, Color};
use holdfast_api::ops::{NodeStatus, VersionInForce};

use super::node;
use super::target::Target;
use super::watch::Watch;
use crate::cli::output;

pub async fn run(target: &Target, watch: &Watch, json: bool) -> anyhow::Result<()> {
    // A new client each time, because a restarted node may have another port.
    watch.show(json, async || node::get(&target.client()?, "status", &()).await, table).await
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
    rows.extend(status.versions.iter().map(|version| version_row(version).map(Cell::new)));
    output::table(&[], rows)
}

/// The version in force, and the newer one that waits, if there is one.
pub fn version_row(VersionInForce { of, in_force, newest }: &VersionInForce) -> [String; 2] {
    if in_force == newest {
        return [of.clone(), in_force.clone()];
    }
    let waits = "waits for the other members, or for `holdfast admin version switch`";
    [of.clone(), format!("{in_force}; this node supports {newest}, which {waits}")]
}
