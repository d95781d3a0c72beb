//! What the demo prints: the address to open, the accounts, and where the rest is.
//!
//! **Invariant:** it fits a terminal of 24 lines.

use holdfast_demo::Demo;
use holdfast_demo::showcase::{APPLICANT, RESORT};
use holdfast_marketplace::mail;

use super::accounts::{Account, Accounts};
use super::api_examples;
use crate::serve::Server;

pub async fn print(server: &Server, demo: &Demo, accounts: &Accounts) -> anyhow::Result<()> {
    let config = server.config();
    let url = config.demo_url();
    println!("\nOpen {url} in your browser. The demo has {} hotels.\n", demo.len() + 1);
    print_accounts(accounts, &url);
    println!("\n  API        {url}/docs");
    // After the passwords, which a failure here must not lose.
    let examples = api_examples::write(server).await?;
    println!("  curl       {} (tokens, and commands that book a room)", examples.display());
    if let Some(outbox) = config.mail.as_ref().and_then(mail::Settings::directory) {
        let outbox = config.data_dir.join(outbox);
        println!("  mails      {} (a file each, the newest last; none is sent)", outbox.display());
    }
    println!("  data       {}", config.data_dir.display());
    println!("  operators  http://{}", server.ops());
    println!("\nPress Ctrl-C to stop; the data is kept.");
    Ok(())
}

fn print_accounts(accounts: &Accounts, url: &str) {
    let accounts = match accounts {
        Accounts::Here(accounts) => accounts,
        Accounts::Withheld(why) => return println!("The demo makes no accounts, because {why}."),
    };
    println!("Sign in at {url}/login as one of these:\n");
    for Account { role, email, password } in accounts {
        println!("  {role:9}{email:22}{}", password.as_deref().unwrap_or("(as before)"));
    }
    println!("\nPasswords are shown once; --new-passwords makes others.");
    println!("The partner runs {RESORT} in Phuket.\n{APPLICANT} waits for the admin.");
}
