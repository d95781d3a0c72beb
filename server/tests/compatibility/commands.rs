//! The command line: its commands, flags and values, and what each command requires.

use std::collections::BTreeSet;

use clap::{Arg, Command};
use holdfast_server::cli::manual;

use super::{assert_list_is_kept, list_breaks};

fn lines_of(mut program: Command) -> BTreeSet<String> {
    program.build();
    let mut lines = BTreeSet::new();
    add_command(program.get_name(), &program, &mut lines);
    lines
}

fn add_command(words: &str, command: &Command, lines: &mut BTreeSet<String>) {
    lines.insert(words.to_owned());
    if command.is_subcommand_required_set() {
        lines.insert(format!("{words} requires a subcommand"));
    }
    for group in command.get_groups().filter(|group| group.is_required_set()) {
        lines.insert(format!("{words} requires one of {}", group.get_id()));
    }
    for argument in command.get_arguments().filter(|it| it.get_long() != Some("help")) {
        let names = names_of(argument);
        if argument.is_required_set() {
            lines.insert(format!("{words} requires {}", names[0]));
        }
        for value in values_of(argument) {
            lines.extend(names.iter().map(|name| format!("{words} {name}{value}")));
        }
    }
    for subcommand in command.get_subcommands().filter(|it| it.get_name() != "help") {
        for name in subcommand.get_all_aliases().chain([subcommand.get_name()]) {
            add_command(&format!("{words} {name}"), subcommand, lines);
        }
    }
}

/// The spellings of a flag, or `<1>` for the first positional argument.
fn names_of(argument: &Arg) -> Vec<String> {
    let aliases = argument.get_all_aliases().unwrap_or_default();
    let longs = argument.get_long().into_iter().chain(aliases).map(|long| format!("--{long}"));
    let short = argument.get_short().map(|short| format!("-{short}"));
    let position = argument.get_index().map(|index| format!("<{index}>"));
    longs.chain(short).chain(position).collect()
}

/// What may follow the name: nothing, any value, or one of some words.
fn values_of(argument: &Arg) -> Vec<String> {
    let count = argument.get_num_args().unwrap();
    let words = argument.get_possible_values();
    let mut values: Vec<_> = words.iter().map(|word| format!(" {}", word.get_name())).collect();
    if count.takes_values() && values.is_empty() {
        values.push(" VALUE".to_owned());
    }
    if count.min_values() == 0 {
        values.push(String::new());
    }
    values
}

#[test]
fn every_released_command_and_flag_is_accepted() {
    assert_list_is_kept("commands.txt", &lines_of(manual::command()));
}

#[test]
fn removed_flags_and_values_and_new_requirements_are_breaks() {
    let flag = |name: &'static str| Arg::new(name).long(name);
    let token = Command::new("token")
        .arg(flag("role").value_parser(["guest"]))
        .arg(flag("subject").alias("sub"))
        .arg(flag("ttl").required(true));
    let added = Command::new("added").arg(flag("url").required(true));
    let current = lines_of(Command::new("p").subcommands([token, added]));
    let frozen = "p demo\np token\np token --json\np token --role admin\np token --role guest\n\
                  p token --sub VALUE\np token --ttl VALUE\np token requires --role\n";
    let expected = [
        "`p demo` is gone",
        "`p token --json` is gone",
        "`p token --role admin` is gone",
        "`p token` newly requires --ttl",
    ];
    assert_eq!(list_breaks(frozen, &current), expected);
}
