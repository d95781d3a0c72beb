//! `holdfast init`: writes the configuration of one node for real guests, behind a proxy.
//!
//! **Invariant:** it overwrites nothing, and leaves a file only if `config check --production` accepts it.

use std::fs;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf, absolute};

use anyhow::{Context, bail, ensure};
use holdfast_api_types::payment::payee::Payee;
use toml::Value;

use super::output::say;
use crate::config::Layers;
use crate::config::production::{self, Finding, Level};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The directory for holdfast.toml and for the data; it is created if necessary
    #[arg(long, default_value = ".")]
    dir: PathBuf,
    /// The https address at which guests open the pages
    #[arg(long)]
    url: Option<String>,
    /// The first admin, who is mailed a link at the first start
    #[arg(long, value_name = "EMAIL")]
    admin: Option<String>,
    /// The sender of all mails
    #[arg(long, value_name = "EMAIL")]
    mail_from: Option<String>,
    /// The mail server, such as smtp://user@mail.example.com:587
    #[arg(long, value_name = "URL")]
    smtp: Option<String>,
    /// A file with the password of the mail server's user
    #[arg(long, value_name = "FILE")]
    smtp_password_file: Option<PathBuf>,
    /// Where backups go: s3://bucket/prefix, or a directory that another machine keeps
    #[arg(long, value_name = "URL")]
    backup: Option<String>,
    /// The mobile number or tax id that is paid for hotels without their own
    #[arg(long, value_name = "ID")]
    promptpay: Option<String>,
    /// The marketplace's name, for the sender of its mails
    #[arg(long, value_name = "BRAND")]
    name: Option<String>,
}

pub fn run(args: Args) -> anyhow::Result<()> {
    let dir = absolute(&args.dir)?;
    let file = dir.join("holdfast.toml");
    ensure!(!file.exists(), "{} exists already; edit it, or name another --dir", file.display());
    let text = configuration(args, &dir)?;
    fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    let mut new =
        fs::File::create_new(&file).with_context(|| format!("cannot create {}", file.display()))?;
    let checked = new.write_all(text.as_bytes()).map_err(Into::into).and_then(|()| review(&file));
    let notes = checked.inspect_err(|_| drop(fs::remove_file(&file)));
    let notes = notes.context("nothing was written")?;
    say(format!("Wrote {}.", file.display()))?;
    for note in notes {
        say(format!("Note: {note}"))?;
    }
    say(format!(
        "\n1. Start it: holdfast serve --config {file}\n\
         2. Let a proxy with TLS on this machine pass requests to 127.0.0.1:8080.\n\
         3. Open the link that the first admin is mailed.\n\
         4. Save deployment.key and signing.key from {keys} apart from this machine and the backup.\n   \
         The first start makes them, and no backup can be restored without them.",
        file = file.display(),
        keys = dir.join("data/keys").display(),
    ))
}

/// The notes, if nothing is unsafe.
fn review(file: &Path) -> anyhow::Result<Vec<Finding>> {
    let findings = production::review(&Layers::of_file(Some(file))?)?;
    match findings.iter().find(|finding| finding.level == Level::Unsafe) {
        Some(finding) => bail!("{finding}"),
        None => Ok(findings),
    }
}

fn configuration(args: Args, dir: &Path) -> anyhow::Result<String> {
    let url = answer(args.url, "--url", "The address of the pages (https://hotels.example.com)")?;
    let url = if url.contains("://") { url } else { format!("https://{url}") };
    let admin = answer(args.admin, "--admin", "The e-mail address of the first admin")?;
    let from = answer(args.mail_from, "--mail-from", "The e-mail address that sends the mails")?;
    let from = match args.name {
        Some(name) => format!("\"{}\" <{from}>", name.trim().replace(['"', '\\'], "")),
        None => from,
    };
    let smtp = answer(args.smtp, "--smtp", "The mail server (smtp://user@mail.example.com:587)")?;
    let password_file = match args.smtp_password_file {
        None if smtp.contains('@') => {
            Some(answer(None, "--smtp-password-file", "A file with that user's password")?.into())
        }
        given => given,
    };
    let password = match password_file {
        Some(file) => format!("password_file = {}\n", quoted(&absolute(file)?.display())),
        None => String::new(),
    };
    let backup = answer(args.backup, "--backup", "Where backups go (s3://bucket, or a directory)")?;
    let backup = if backup.contains("://") {
        backup
    } else {
        format!("file://{}", absolute(backup)?.display())
    };
    let payee = answer(args.promptpay, "--promptpay", "Your PromptPay number or tax id")?;
    Ok(format!(
        r#"# `holdfast config reference` explains every key.
data_dir = {data}

[http]
address = "127.0.0.1:8080"
trusted_proxies = ["127.0.0.1"]

[limits]
strict = true

[pages]
url = {url}

[identity]
first_admin = {admin}

[mail]
from = {from}
smtp = {smtp}
{password}
[payments]
providers = ["promptpay"]
promptpay.id = {payee}

[backup]
to = {backup}
"#,
        data = quoted(&dir.join("data").display()),
        url = quoted(&url.trim_end_matches('/')),
        admin = quoted(&admin),
        from = quoted(&from),
        smtp = quoted(&smtp),
        payee = quoted(&Payee::normalise(&payee)),
        backup = quoted(&backup),
    ))
}

fn quoted(text: &impl ToString) -> Value {
    Value::String(text.to_string())
}

/// The flag's value, or else the next line of standard input.
fn answer(given: Option<String>, flag: &str, question: &str) -> anyhow::Result<String> {
    let mut text = given.unwrap_or_default();
    while text.trim().is_empty() {
        ensure!(io::stdin().is_terminal(), "{flag} is missing: {question}");
        write!(io::stderr(), "{question}: ")?;
        ensure!(io::stdin().read_line(&mut text)? > 0, "{flag} is missing: {question}");
    }
    Ok(text.trim().to_owned())
}
