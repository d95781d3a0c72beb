//! What holds for every command: help for each argument, `--json`, a man page, and an example that
//! works.

use std::io::{BufRead, BufReader, pipe};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use holdfast_server::cli::manual::{command, examples};
use holdfast_server::config::{Config, Flags};
use holdfast_server::serve;
use holdfast_testkit::nodes::{Nodes, free_ports, until};
use holdfast_testkit::postgres::Postgres;
use holdfast_testkit::stripe::Stripe;
use serde_json::{Value, json};

use crate::cli::hotel::Hotel;
use crate::cli::operating::{hold, post};
use crate::cli::{HOLDFAST, Node, holdfast, production, text};

const DEMAND: &str = "hotel,is_canceled,lead_time,arrival_date_year,arrival_date_month,\
    arrival_date_day_of_month,stays_in_weekend_nights,stays_in_week_nights,adults,children,babies,\
    reserved_room_type,assigned_room_type,adr,reservation_status,reservation_status_date\n\
    Inn,0,3,2016,May,2,0,2,2,0,0,A,A,80,Check-Out,2016-05-04\n";

/// Examples that run until they are stopped, and what shows that they work.
const ENDLESS: [(&str, &str); 4] =
    [(" demo ", "Ctrl-C"), (" serve ", "serving"), ("--watch", "serving"), ("--follow", "bkg_")];

/// Every command with its full name, parents first.
fn commands() -> Vec<(String, clap::Command)> {
    let mut root = command().disable_help_subcommand(true);
    root.build();
    let (mut all, mut next) = (vec![("holdfast".to_owned(), root)], 0);
    while let Some((name, parent)) = all.get(next).cloned() {
        let inner = parent.get_subcommands();
        all.extend(inner.map(|it| (format!("{name} {}", it.get_name()), it.clone())));
        next += 1;
    }
    all
}

fn takes_json(command: &clap::Command) -> bool {
    command.get_arguments().any(|it| it.get_long() == Some("json"))
}

#[test]
fn every_command_is_documented_with_an_example() {
    let dir = tempfile::tempdir().unwrap();
    assert!(holdfast(&["man", dir.path().to_str().unwrap()]).status.success());
    let scripts = ["bash", "zsh", "fish"].map(|it| text(&holdfast(&["completions", it]).stdout));
    for (name, command) in commands() {
        let words: Vec<_> = name.split(' ').skip(1).chain(["--help"]).collect();
        let help = text(&holdfast(&words).stdout);
        let is_shown = |(_, line): (_, &str)| line.starts_with(&name) && help.contains(line);
        assert!(examples().any(is_shown), "add `{name}` to server/src/cli/examples.txt");
        for argument in command.get_arguments() {
            assert!(argument.get_help().is_some(), "{name}: {argument} is not explained");
        }
        assert!(takes_json(&command) || !name.contains("admin"), "{name}");
        let page = std::fs::read_to_string(dir.path().join(name.replace(' ', "-") + ".1")).unwrap();
        assert!(page.contains("Examples"), "{name}");
        assert!(scripts.iter().all(|script| script.contains(command.get_name())), "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn every_example_works_and_prints_no_key_and_no_guest() {
    let stage = Stage::new().await;
    let keys = ["signing.key", "deployment.key", "operator.token"];
    let keys = keys.map(|it| std::fs::read_to_string(stage.nodes.data(1).join("keys").join(it)));
    let keys = keys.map(Result::unwrap);
    for (_, line) in examples() {
        let said = stage.run(line).await;
        println!("$ {line}\n{said}");
        let hidden = ["Test Guest", "guest@test", "hfk_", "PRIVATE KEY", "\x1b"];
        for hidden in keys.iter().map(|key| key.trim()).chain(hidden) {
            // A new key is shown once.
            let is_asked_for = hidden == "hfk_" && line.starts_with("holdfast admin key create");
            assert_eq!(said.contains(hidden), is_asked_for, "{line}: {hidden:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn with_json_every_command_prints_json_and_nothing_else() {
    let (stage, commands) = (Stage::new().await, commands());
    for (_, line) in examples().filter(|(_, line)| !line.starts_with("holdfast demo")) {
        let (_, command) = commands.iter().rfind(|(name, _)| line.starts_with(name)).unwrap();
        // It prints only an id, for scripts.
        if !takes_json(command) || line.contains(" --create") {
            stage.run(line).await;
            continue;
        }
        let said = stage.run(&format!("{} --json", line.trim_end_matches(" --json"))).await;
        let values: Result<Vec<Value>, _> =
            serde_json::Deserializer::from_str(&said).into_iter().collect();
        let values = values.unwrap_or_default();
        assert!(values.first().is_some_and(Value::is_object), "{line}: {said}");
        if ["verify", "check"].contains(&command.get_name()) {
            assert_eq!(values[0]["ok"], true, "{line}");
        }
    }
}

/// A cluster, and a directory with the files and variables that the examples name.
struct Stage {
    nodes: Nodes,
    dir: tempfile::TempDir,
    variables: Value,
    _mirror: Postgres,
    _stripe: Stripe,
}

impl Stage {
    async fn new() -> Self {
        let (mut nodes, dir) = (Nodes::new(3), tempfile::tempdir().unwrap());
        let mirror = Postgres::start();
        nodes.configure(&mirror.section());
        nodes.ops.insert(1, free_ports(1)[0]);
        (1..=2).for_each(|node| nodes.start(node));
        register_a_reader(&nodes).await;
        nodes.start(3);
        nodes.all_ready().await;
        let address = nodes.extend(4);
        nodes.start(4);
        symlink(nodes.data(1), dir.path().join("data")).unwrap();
        symlink(nodes.data(1).join("keys"), dir.path().join("saved-keys")).unwrap();
        std::fs::write(dir.path().join("hotel_bookings.csv"), DEMAND).unwrap();
        let production = production::safe_configuration(nodes.file(1).parent().unwrap());
        std::fs::write(dir.path().join("production.toml"), production).unwrap();
        let stripe = Stripe::start();
        let sandbox = json!({"payments": {"providers": ["stripe"], "stripe": stripe.section()}});
        std::fs::write(dir.path().join("sandbox.toml"), toml::to_string(&sandbox).unwrap())
            .unwrap();
        let partner = nodes.client_as(1, "partner", "inn");
        let hotel = Hotel::open(&partner, &nodes.client(1, "admin"), &[1], 5).await;
        let booking = hotel.book(&partner, "one", 0).await;
        let refusal = hold(&partner, &hotel, 0, 0).await;
        let user = json!({"email": "pim@example.com", "password": "green papaya salad"});
        post(&partner, "/v1/auth/register", user).await;
        let key = json!({"name": "Rates", "scopes": ["ari:write"]});
        let key = post(&partner, "/v1/partner/api-keys", key).await;
        let token = |role| nodes.up[&1].token(role, "inn");
        let programs = Path::new(HOLDFAST).parent().unwrap().display();
        let variables = json!({
            "PATH": format!("{programs}:{}", std::env::var("PATH").unwrap()),
            "HOLDFAST_HTTP": "127.0.0.1:0", "HOLDFAST_OPS": "127.0.0.1:0",
            "HOLDFAST_TOKEN": token("partner"), "PARTNER_TOKEN": token("partner"),
            "ADMIN_TOKEN": token("admin"), "URL": nodes.url(1), "ADDRESS": address,
            "OPS_URL": format!("http://{}", nodes.ops[&1]),
            "HOTEL": hotel.id, "ROOM_TYPE": hotel.room_types[0].id, "NIGHT": hotel.night(0),
            "RATE_PLAN": hotel.room_types[0].rate_plan, "BOOKING": booking,
            "TRACE_ID": refusal["trace_id"], "KEY_ID": key["id"], "PARTNER": key["partner_id"],
        });
        Self { nodes, dir, variables, _mirror: mirror, _stripe: stripe }
    }

    /// Runs a line in a shell; returns its standard output.
    async fn run(&self, line: &str) -> String {
        let mut shell = Command::new("sh");
        let variables = self.variables.as_object().unwrap().iter();
        shell.envs(variables.map(|(name, value)| (name, value.as_str().expect(name))));
        shell.current_dir(&self.dir).args(["-uc", &format!("exec {line}")]);
        if let Some((_, sign)) = ENDLESS.iter().find(|(word, _)| line.contains(word)) {
            let (output, input) = pipe().unwrap();
            shell.stdout(input.try_clone().unwrap()).stderr(input);
            let _running = Node(shell.spawn().unwrap());
            drop(shell);
            let mut lines = BufReader::new(output).lines().map(Result::unwrap);
            return lines.find(|it| it.contains(sign)).expect(line);
        }
        let (mut said, mut is_repeated) = (String::new(), false);
        until(line, async || {
            let done = shell.output().unwrap();
            let why = text(&done.stderr);
            said = text(&done.stdout);
            if is_repeated && why.contains("already") {
                said = "{}".to_owned();
                return true;
            }
            // The doctor fails if it has a finding, and this cluster has no continuous backup.
            if line.contains(" doctor") {
                return said.contains("backup.to");
            }
            // A learner has yet to catch up, or a busy machine has caused an election.
            is_repeated = ["behind", "answer", "503", "faster"].iter().any(|it| why.contains(it));
            assert!(done.status.success() || is_repeated, "{line}\n{said}{why}");
            done.status.success()
        })
        .await;
        said
    }
}

/// Only code inside a node can do this, so node 3 runs in this process for a moment.
async fn register_a_reader(nodes: &Nodes) {
    let any = "127.0.0.1:0".parse().ok();
    let flags = Flags { http: any, ops: any, ..Flags::default() };
    let config = Config::load(Some(&nodes.file(3)), &flags).unwrap();
    let server = serve::start(config, None).await.unwrap();
    let feed = server.state().node().change_feed();
    let register = async || feed.confirm("warehouse", Some(feed.status().newest)).await.is_ok();
    until("a reader is registered", register).await;
    server.shutdown().await;
}
