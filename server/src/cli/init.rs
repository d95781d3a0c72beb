//! `holdfast init`: writes the configuration of one node for real guests, behind a proxy.
//!
//! **Invariant:** it overwrites nothing, and leaves a file only if `config check --production` accepts it.

use std::fs;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf, absolute};

use anyhow::{Context, bail, ensure};
use holdfast_api_types::account::check_email;
use holdfast_api_types::check::Check;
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
    let url =
        answer(args.url, "--url", "The address of the pages (https://hotels.example.com)", site)?;
    let admin = answer(args.admin, "--admin", "The e-mail address of the first admin", email)?;
    let from =
        answer(args.mail_from, "--mail-from", "The e-mail address that sends the mails", email)?;
    let from = match args.name {
        Some(name) => format!("\"{}\" <{from}>", name.trim().replace(['"', '\\'], "")),
        None => from,
    };
    let smtp = answer(
        args.smtp,
        "--smtp",
        "The mail server (smtp://user@mail.example.com:587)",
        mail_server,
    )?;
    let password_file = match args.smtp_password_file {
        None if smtp.contains('@') => Some(
            answer(
                None,
                "--smtp-password-file",
                "A file with that user's password",
                existing_file,
            )?
            .into(),
        ),
        given => given,
    };
    let password = match password_file {
        Some(file) => format!("password_file = {}\n", quoted(&absolute(file)?.display())),
        None => String::new(),
    };
    let question = "Where backups go (s3://bucket, or a directory)";
    let backup = answer(args.backup, "--backup", question, |text| backup_place(text, dir))?;
    let payee = answer(args.promptpay, "--promptpay", "Your PromptPay number or tax id", payee)?;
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
        url = quoted(&url),
        admin = quoted(&admin),
        from = quoted(&from),
        smtp = quoted(&smtp),
        payee = quoted(&payee),
        backup = quoted(&backup),
    ))
}

fn quoted(text: &impl ToString) -> Value {
    Value::String(text.to_string())
}

/// The flag's value as `check` gives it. Without the flag, it asks until `check` accepts the answer.
fn answer(
    given: Option<String>,
    flag: &str,
    question: &str,
    check: impl Fn(&str) -> anyhow::Result<String>,
) -> anyhow::Result<String> {
    if let Some(text) = given {
        return check(text.trim()).with_context(|| format!("{flag} is wrong"));
    }
    ensure!(io::stdin().is_terminal(), "{flag} is missing: {question}");
    loop {
        write!(io::stderr(), "{question}: ")?;
        let mut text = String::new();
        ensure!(io::stdin().read_line(&mut text)? > 0, "{flag} is missing: {question}");
        match check(text.trim()) {
            Ok(checked) => return Ok(checked),
            Err(error) => writeln!(io::stderr(), "That is not usable: {error}.")?,
        }
    }
}

fn site(text: &str) -> anyhow::Result<String> {
    let host = text.strip_prefix("https://").unwrap_or(text).trim_end_matches('/');
    let is_host = !host.is_empty() && !host.contains(['/', ' ']);
    ensure!(is_host, "it must be an https address without a path");
    Ok(format!("https://{host}"))
}

fn email(text: &str) -> anyhow::Result<String> {
    let email = Check::one(|check| check_email(text, check)).ok();
    let is_whole = |email: &String| email.rsplit('@').next().is_some_and(|it| it.contains('.'));
    email.filter(is_whole).context("it must be an e-mail address such as pim@example.com")
}

fn mail_server(text: &str) -> anyhow::Result<String> {
    let is_url = text.starts_with("smtp://") || text.starts_with("smtps://");
    ensure!(is_url, "it must begin with smtp:// or smtps://");
    Ok(text.to_owned())
}

fn existing_file(text: &str) -> anyhow::Result<String> {
    ensure!(Path::new(text).is_file(), "there is no such file");
    Ok(text.to_owned())
}

/// A relative path is refused, because `s3:/bucket` and `~/backup` would pass for one.
fn backup_place(text: &str, dir: &Path) -> anyhow::Result<String> {
    if text.starts_with("s3://") {
        return Ok(text.to_owned());
    }
    let path = Path::new(text.strip_prefix("file://").unwrap_or(text));
    ensure!(path.is_absolute(), "it must be s3://bucket/prefix, or a path that begins with /");
    ensure!(!path.starts_with(dir.join("data")), "a backup must not lie among the node's own data");
    Ok(format!("file://{}", path.display()))
}

fn payee(text: &str) -> anyhow::Result<String> {
    let payee = Payee::normalise(text);
    ensure!(
        payee.parse::<Payee>().is_ok(),
        "it must be a Thai mobile number, or a tax id of 13 digits"
    );
    Ok(payee)
}
