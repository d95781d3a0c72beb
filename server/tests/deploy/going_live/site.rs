//! The site that an operator sets up: the node, nginx with TLS before it, and a mail server.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use holdfast_client::{Client, Limits};
use holdfast_testkit::nodes::{free_ports, until};
use holdfast_testkit::server::{Server, binary};
use holdfast_testkit::smtp::Smtp;
use serde_json::Value;
use tempfile::TempDir;

use super::ADMIN;
use super::accounts::Accounts;
use super::person::Person;
use crate::deploy::proxies::nginx_with;
use crate::deploy::{Running, holdfast};

pub struct Site {
    pub accounts: Accounts,
    pub server: Server,
    url: String,
    client: Client,
    smtp: Smtp,
    _nginx: Running,
    /// It is last, so that it is removed after the processes have ended.
    dir: TempDir,
}

impl Site {
    pub async fn start(accounts: Accounts) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let smtp = Smtp::start(&[]);
        let address = free_ports(1)[0];
        let url = format!("https://{address}");
        init(dir.path(), &url, &smtp);
        if matches!(accounts, Accounts::External(_)) {
            remove_first_admin(dir.path());
        }
        let server = serve(dir.path(), &accounts);
        let nginx = proxy(dir.path(), address, &server);
        let certificate = dir.path().join("site.pem");
        let client = Client::trusting(&url, Limits::default(), Some(&certificate)).unwrap();
        until("nginx serves", async || client.get("/login").await.is_ok_and(|it| it.status == 200))
            .await;
        Self { accounts, server, url, client, smtp, _nginx: nginx, dir }
    }

    /// Stops the node and starts it again, on a new port that nginx does not know.
    pub fn restarted(mut self) -> Self {
        let code = self.server.stop();
        assert_eq!(code, Some(0));
        self.server = serve(self.dir.path(), &self.accounts);
        self
    }

    /// This person on a device that has not been to the site.
    pub fn person(&self, email: &'static str) -> Person {
        Person::new(email, self.client.clone())
    }

    /// The person opens the link in their mail whose subject begins like this.
    pub async fn open_mail(&mut self, person: &mut Person, subject: &str) {
        let link = self.link(person.email, subject).await;
        person.open(&link).await;
    }

    /// The path and query of the link in the mail whose subject begins like this.
    pub async fn link(&mut self, to: &str, subject: &str) -> String {
        let mut found = None;
        until(subject, async || {
            let is_it = |mail: &Value| mail["subject"].as_str().unwrap().starts_with(subject);
            found = self.smtp.with("to", to).into_iter().find(is_it);
            found.is_some()
        })
        .await;
        let mail = found.unwrap();
        let mut words = mail["text"].as_str().unwrap().split_whitespace();
        words.find_map(|word| word.strip_prefix(&self.url)).expect("a link").to_owned()
    }
}

fn init(dir: &Path, url: &str, smtp: &Smtp) {
    let words = format!(
        "init --dir {0} --url {url} --admin {ADMIN} --mail-from no-reply@example.com \
         --smtp smtp://127.0.0.1:{1} --backup {0}/backup --promptpay 0812345678",
        dir.display(),
        smtp.port
    );
    let (code, _, said) = holdfast(&Vec::from_iter(words.split(' ')));
    assert_eq!(code, 0, "{said}");
}

/// Terraform names no first admin, so the issuer's group alone must make one.
fn remove_first_admin(dir: &Path) {
    let file = dir.join("holdfast.toml");
    let text = fs::read_to_string(&file).unwrap();
    assert!(text.contains("\nfirst_admin = "), "{text}");
    fs::write(file, text.replace("\nfirst_admin = ", "\n# first_admin = ")).unwrap();
}

fn serve(dir: &Path, accounts: &Accounts) -> Server {
    let mut command = Command::new(binary());
    command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--config"]);
    command.arg(dir.join("holdfast.toml"));
    if let Accounts::External(cognito) = accounts {
        command.envs(cognito.settings());
    }
    Server::run(command, &dir.join("data")).unwrap_or_else(|ended| panic!("{}", ended.said))
}

fn proxy(dir: &Path, address: SocketAddr, server: &Server) -> Running {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    fs::write(dir.join("site.pem"), made.cert.pem()).unwrap();
    fs::write(dir.join("site.key"), made.signing_key.serialize_pem()).unwrap();
    let node = server.url().replace("http://", "");
    let listen =
        format!("listen {address} ssl; ssl_certificate site.pem; ssl_certificate_key site.key");
    nginx_with(listen, [&node; 3].map(String::clone), dir)
}
