//! Enforces the repository's rules: dependencies between crates, one table of versions and lints, the form
//! of source files, and generated pages. Reads only files; builds nothing.

use std::fs;

use xtask::root;
use xtask::tidy::dependencies::{self, Member};
use xtask::tidy::{
    self, codes, error_codes, fuzzing, guarantees, layers, limits, messages, pages, read_toml,
    sources, style, texts,
};

fn members() -> Vec<Member> {
    let members = tidy::members(root()).expect("the manifests parse");
    assert!(members.len() >= 4, "the workspace has lost its members");
    members
}

fn folders() -> Vec<String> {
    members().into_iter().map(|member| member.folder).collect()
}

fn none(complaints: &[String]) {
    assert!(complaints.is_empty(), "\n{}\n", complaints.join("\n"));
}

#[test]
fn no_crate_has_a_dependency_in_the_wrong_direction() {
    none(&dependencies::direct(&members()));
}

#[test]
fn handlers_and_pages_build_no_command_and_use_cases_choose_no_status() {
    let files = sources(root(), &["server".to_owned()]).expect("the sources can be read");
    assert!(files.iter().any(|(path, _)| path.starts_with("server/web")));
    none(&Vec::from_iter(files.iter().flat_map(|(path, text)| layers::file(path, text))));
}

#[test]
fn the_engine_does_not_depend_on_io_async_or_json() {
    let lock = read_toml(&root().join("Cargo.lock")).expect("the lock file parses");
    none(&dependencies::under_engine(&members(), &lock));
}

#[test]
fn fuzzing_builds_neither_rocksdb_nor_the_server() {
    let manifest = read_toml(&root().join("fuzz/Cargo.toml")).expect("the manifest parses");
    none(&fuzzing::heavy(&manifest, &members()));
}

#[test]
fn every_json_body_of_a_handler_is_fuzzed() {
    let seeds = fs::read_to_string(root().join(fuzzing::BODIES)).expect("the seeds are there");
    let handlers =
        sources(root(), &["server/api/src/handlers", "server/api/hot/src"].map(String::from))
            .expect("the handlers");
    let handlers: String = handlers.into_iter().map(|(_, text)| text).collect();
    none(&fuzzing::unfuzzed(&handlers, &seeds));
    let lacking = fuzzing::unfuzzed(&handlers, &seeds.replace("ExtendBody", ""));
    assert_eq!(lacking.len(), 1, "the rule sees a body without a seed: {lacking:?}");
}

#[test]
fn versions_and_lints_come_from_the_root() {
    none(&dependencies::one_table(&members()));
}

#[test]
fn every_source_file_follows_the_rules_of_form() {
    let files = sources(root(), &folders()).expect("the sources can be read");
    assert!(files.len() >= 10, "the walk found only {} files", files.len());
    let complaints: Vec<_> =
        files.iter().flat_map(|(path, text)| style::file(path, text)).collect();
    none(&complaints);
}

#[test]
fn crates_below_the_server_deny_what_could_crash_or_truncate() {
    let below = |f: &String| ["engine", "snapshot", "replication"].contains(&f.as_str());
    let mut complaints = Vec::new();
    for folder in folders().into_iter().filter(below) {
        let lib = fs::read_to_string(root().join(&folder).join("src/lib.rs")).expect("a lib.rs");
        complaints.extend(style::denies(&folder, &lib));
    }
    none(&complaints);
}

#[test]
fn every_limit_is_described_and_the_limits_page_is_current() {
    let files = limits(root()).expect("the bounds can be read");
    let bare = files.iter().flat_map(|(path, text)| limits::undescribed(path, text));
    none(&bare.collect::<Vec<_>>());
    let page =
        fs::read_to_string(root().join("docs/reference/LIMITS.md")).expect("the page is there");
    let expected = limits::page(limits::LISTED, &files).expect("every listed limit exists once");
    assert!(page == expected, "docs/reference/LIMITS.md is outdated; run ./dev fix");
}

#[test]
fn every_error_code_is_in_the_errors_page() {
    let files = codes(root()).expect("the codes can be read");
    let page =
        fs::read_to_string(root().join("docs/reference/errors.md")).expect("the page is there");
    assert!(
        page == error_codes::page(&files),
        "docs/reference/errors.md is outdated; run ./dev fix"
    );
    assert!(page.lines().filter(|line| line.starts_with("| `")).count() > 150, "rows are missing");
    let folders = ["engine".to_owned(), "server".to_owned()];
    let handlers = [
        "server/api/src/",
        "server/marketplace/core/src/",
        "server/api-types/src/",
        "server/http/src/",
    ];
    let mut complaints = Vec::new();
    for (path, text) in sources(root(), &folders).expect("the sources can be read") {
        let place = path.to_string_lossy();
        let meant = handlers.iter().any(|start| place.starts_with(start));
        if meant || ["engine/src/ari.rs", "engine/src/refusal.rs"].contains(&&*place) {
            complaints.extend(error_codes::unknown(&place, &text, &files));
        }
    }
    none(&complaints);
    let made_up = error_codes::unknown("x.rs", "let code = \"hold.made_up\";", &files);
    assert_eq!(made_up.len(), 1, "the rule sees a code without a row");
}

#[test]
fn every_text_for_clients_has_its_thai() {
    let folders = ["engine", "server"].map(str::to_owned);
    let files =
        texts(root(), &folders, &["rs", "html", "txt", "po"]).expect("the sources can be read");
    assert!(files.iter().any(|(path, _)| path.ends_with("th.po")), "the catalogue is missing");
    none(&messages::untranslated(&files));
}

#[test]
fn the_guarantees_explain_every_error_status() {
    let files = codes(root()).expect("the codes can be read");
    let page =
        fs::read_to_string(root().join("docs/reference/GUARANTEES.md")).expect("the page is there");
    none(&error_codes::unexplained(&page, &files));
    let unsaid = error_codes::unexplained(&page.replace("408", ""), &files);
    assert_eq!(unsaid.len(), 2, "the rule sees a status without a row: {unsaid:?}");
}

#[test]
fn every_promise_names_tests_that_exist() {
    let page =
        fs::read_to_string(root().join("docs/reference/GUARANTEES.md")).expect("the page is there");
    let files = sources(root(), &folders()).expect("the sources can be read");
    let tests = files.iter().flat_map(|(_, text)| guarantees::functions(text)).collect();
    none(&guarantees::unheld(&page, &tests));
}

#[test]
fn every_rule_names_tests_that_exist() {
    let page =
        fs::read_to_string(root().join("docs/reference/rules.md")).expect("the page is there");
    let files = sources(root(), &folders()).expect("the sources can be read");
    let files: Vec<_> =
        files.into_iter().map(|(path, text)| (path, guarantees::functions(&text))).collect();
    none(&guarantees::unheld_rules(&page, &files));
}

#[test]
fn every_asset_of_a_page_exists() {
    let web = root().join("server/web");
    let folders = ["src", "templates"].map(str::to_owned);
    let files = texts(&web, &folders, &["rs", "html"]).expect("the pages can be read");
    none(&pages::incomplete(&files, &|name| web.join("assets").join(name).is_file()));
}

#[test]
fn the_rust_client_has_every_public_item_that_was_released() {
    let current = tidy::sdk::of_checkout(root()).expect("the client can be read");
    let mut lists = texts(root(), &["server/tests/released".to_owned()], &["txt"]).expect("lists");
    lists.retain(|(path, _)| path.ends_with("sdk.txt"));
    assert!(!lists.is_empty(), "no release has sdk.txt");
    for (path, list) in lists {
        let gone = list.lines().filter(|line| !current.contains(*line));
        none(&Vec::from_iter(gone.map(|line| format!("{}: `{line}` is gone", path.display()))));
    }
}
