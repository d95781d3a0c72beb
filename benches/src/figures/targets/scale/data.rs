//! Loads the demo's hotels and bookings through the API, unless a node has them already.

use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::civil::LogTimeMs;
use holdfast_server::auth::Role;
use holdfast_server::client::{Client, Limits};
use holdfast_server::clock;
use holdfast_server::demo::load::{Clients, LANES, load};
use holdfast_server::demo::{Demo, NIGHTS_DEFAULT, Settings};

use crate::cpu_time::CpuTime;
use crate::figures::targets::batches::callers;
use crate::figures::targets::catalogue::{Catalogue, Size};
use crate::figures::targets::node::Node;
use crate::peers::Work;
use crate::report::row;
use crate::rounds::until_idle;

pub fn hotels(node: &Node, hotels: usize) -> anyhow::Result<()> {
    let today = LogTimeMs(clock::wall_clock_ms()).night().plus(1).to_string().parse()?;
    let settings = Settings { seed: 1, hotels, today, nights: NIGHTS_DEFAULT };
    let demo = Demo::new(settings.load_or_store(&node.dir)?);
    let demo =
        Arc::new(if node.dir.ends_with(super::RELEASED) { demo.without_contacts() } else { demo });
    tokio::runtime::Runtime::new()?.block_on(async {
        let limits = Limits { patience: Duration::from_secs(300), ..Limits::default() };
        let anonymous = Client::new(&format!("http://{}", node.child.address), limits)?;
        let client = |role, name: &str| anyhow::Ok(anonymous.with_token(&node.token(role, name)?)?);
        let partners = (0..LANES).map(|lane| client(Role::Partner, &format!("partner-{lane}")));
        let clients = Clients {
            partners: partners.collect::<Result<_, _>>()?,
            admin: client(Role::Admin, "admin")?,
            owner: anonymous.clone(),
            applicant: anonymous.clone(),
            guests: Vec::new(),
        };
        load(demo, &clients, true).await.map(drop)
    })
}

/// At least so many, each of another guest, in large hotels of their own.
pub fn bookings(node: &Node, bookings: usize) -> anyhow::Result<()> {
    let lacking =
        || anyhow::Ok(bookings as f64 - node.metric(r#"holdfast_capacity_used{of="bookings"}"#)?);
    if bookings == 0 || lacking()? <= 0.0 {
        return Ok(());
    }
    let name = format!("bookings-{}", lacking()?);
    let partner = node.token(Role::Partner, &name)?;
    let admin = node.token(Role::Admin, &name)?;
    let catalogue = Arc::new(Catalogue::load(node.child.address, &partner, &admin, Size::FULL)?);
    let before = CpuTime::of(node.child.id());
    let mut made = 0;
    while let lacking @ 1.0.. = lacking()? {
        let client = holdfast_sdk::Client::builder([format!("http://{}", node.child.address)]);
        let client = client.token(node.token(Role::Agent, &format!("agent-{lacking}"))?);
        let time = Duration::from_secs_f64((lacking / 200_000.0).clamp(0.01, 10.0));
        made += callers(
            client.minimal_replies(true).build()?,
            &catalogue,
            Work::Book,
            lacking as u64,
            time,
        )?
        .count;
        until_idle(node.child.id());
    }
    row(
        "bookings made",
        &made.to_string(),
        &CpuTime::of(node.child.id()).since(&before).each(made),
    );
    Ok(())
}
