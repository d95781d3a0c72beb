//! The guide to going live: one node as `holdfast init` sets it up, behind nginx with TLS.
//!
//! People open only the links of their mails and pages. The hotel's rooms and rates are entered
//! through the API, in its owner's session.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use holdfast_client::{Client, Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{free_ports, until};
use holdfast_testkit::server::{Server, binary};
use holdfast_testkit::smtp::Smtp;
use serde_json::{Value, json};

use crate::api::pages::browser::{Browser, PASSWORD, between};
use crate::api::photos::files::jpeg;
use crate::api::test_server::shown;
use crate::deploy::proxies::nginx_with;
use crate::deploy::{Running, holdfast, plain};

const ADMIN: &str = "pim@example.com";
const OWNER: &str = "owner@example.com";
const DESK: &str = "desk@example.com";
const GUEST: &str = "ann@example.com";

struct Site {
    url: String,
    client: Client,
    smtp: Smtp,
}

impl Site {
    /// The path and query of the link in the mail whose subject begins like this.
    async fn link(&mut self, to: &str, subject: &str) -> String {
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

    fn browser(&self) -> Browser {
        Browser::with(self.client.clone())
    }

    async fn session(&self, email: &str) -> Client {
        let body = json!({"email": email, "password": PASSWORD});
        let reply = self.client.send(&Request::post("/v1/auth/token").json(&body)).await.unwrap();
        self.client.with_token(&reply.field("access_token").unwrap()).unwrap()
    }
}

/// Follows redirects, and returns the page.
async fn open(browser: &mut Browser, path: &str) -> String {
    let mut reply = browser.get(path).await;
    while let Some(next) = reply.header("location").map(str::to_owned) {
        reply = browser.get(&next).await;
    }
    assert_eq!(reply.status, 200, "{path}: {}", shown(&reply));
    shown(&reply)
}

/// The action of the page's form that ends like this, and the fields that are filled in.
fn form_on(page: &str, ending: &str) -> (String, Vec<(String, String)>) {
    let text = |value: &str| value.replace("&#38;", "&").replace("&amp;", "&");
    let action = |form| text(between(form, "action=\"", "\""));
    let mut forms = page.split("<form").skip(1).map(|it| it.split("</form>").next().unwrap());
    let form = forms.find(|it| action(it).ends_with(ending));
    let form = form.unwrap_or_else(|| panic!("no form {ending} in {page}"));
    let inputs = form.split("<input").skip(1).map(|it| it.split('>').next().unwrap());
    let is_filled = |it: &&str| {
        it.contains(" value=\"") && !it.contains("\"radio\"") && !it.contains("\"checkbox\"")
    };
    let field = |it| (text(between(it, "name=\"", "\"")), text(between(it, " value=\"", "\"")));
    (action(form), inputs.filter(is_filled).map(field).collect())
}

/// Sends a form of the page, and returns the next page.
async fn submit(browser: &mut Browser, page: &str, ending: &str, typed: &[(&str, &str)]) -> String {
    let (action, filled) = form_on(page, ending);
    let mut body = form_urlencoded::Serializer::new(String::new());
    let body = body.extend_pairs(typed).extend_pairs(filled).finish();
    let request = Request::post(action).bytes("application/x-www-form-urlencoded", body);
    let reply = browser.send(request).await;
    assert_eq!(reply.status, 303, "{ending}: {}", shown(&reply));
    open(browser, reply.header("location").unwrap()).await
}

async fn send_slip(browser: &mut Browser, page: &str) -> String {
    let (action, filled) = form_on(page, "/claim/upload");
    let head = |name: &str| format!("--part\r\nContent-Disposition: form-data; name=\"{name}\"");
    let fields =
        filled.iter().map(|(name, value)| [&head(name), "\r\n\r\n", value, "\r\n"].concat());
    let start = String::from_iter(fields) + &head("/slip") + "; filename=\"slip.jpg\"\r\n\r\n";
    let body = [start.as_bytes(), &jpeg(900, 1_600), b"\r\n--part--\r\n"].concat();
    let reply =
        browser.send(Request::post(action).bytes("multipart/form-data; boundary=part", body)).await;
    assert_eq!(reply.status, 303, "{}", shown(&reply));
    open(browser, reply.header("location").unwrap()).await
}

fn start(dir: &Path) -> Server {
    let mut command = Command::new(binary());
    command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0", "--config"]);
    command.arg(dir.join("holdfast.toml"));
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

/// Signs up, is approved, and puts rooms on sale.
async fn open_hotel(site: &mut Site) -> Hotel {
    let mut browser = site.browser();
    browser.enter("/register", OWNER).await;
    let page = open(&mut browser, &site.link(OWNER, "Verify").await).await;
    submit(&mut browser, &page, "/verify", &[("/password", PASSWORD)]).await;
    let name = json!({"name": "Sea Group"});
    let founded = site.session(OWNER).await.post("/v1/partner", "found", &name).await.unwrap();
    let (owner, admin) = (site.session(OWNER).await, site.session(ADMIN).await);
    let approve = format!("/v1/admin/partners/{}/approve", founded.field("id").unwrap());
    assert_eq!(admin.post(approve, "approve", &json!({})).await.unwrap().status, 200);
    let hotel = Hotel::open(&owner, &admin, &[1], 30).await;
    let flexible = json!({
        "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": false,
        "cancellation": [{"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 0}}],
    });
    let plan = Request::put(format!("/v1/rate-plans/{}", hotel.room_types[0].rate_plan));
    assert_eq!(owner.send(&plan.if_match("*").json(&flexible)).await.unwrap().status, 200);

    let page = open(&mut browser, &site.link(OWNER, "Hotel approved").await).await;
    let contact = format!("/partner/hotels/{}/contact", hotel.id);
    assert!(page.contains(&hotel.id));
    let page = open(&mut browser, &contact).await;
    submit(&mut browser, &page, "/contact", &[("/email", DESK)]).await;
    hotel
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs a proxy and Python"]
async fn from_init_to_a_guest_who_has_paid_by_promptpay_and_is_refunded() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let smtp = Smtp::start(&[]);
    let address = free_ports(1)[0];
    let url = format!("https://{address}");
    let words = format!(
        "init --dir {0} --url {url} --admin {ADMIN} --mail-from no-reply@example.com \
         --smtp smtp://127.0.0.1:{1} --backup {0}/backup --promptpay 0812345678",
        dir.display(),
        smtp.port
    );
    let (code, _, said) = holdfast(&Vec::from_iter(words.split(' ')));
    assert_eq!(code, 0, "{said}");
    let server = start(dir);
    let _nginx = proxy(dir, address, &server);
    let client = Client::trusting(&url, Limits::default(), Some(&dir.join("site.pem"))).unwrap();
    until("nginx serves", async || client.get("/login").await.is_ok_and(|it| it.status == 200))
        .await;
    let mut site = Site { url, client, smtp };

    let mut console = site.browser();
    let page = open(&mut console, &site.link(ADMIN, "Your marketplace is running").await).await;
    submit(&mut console, &page, "/password/reset", &[("/password", PASSWORD)]).await;
    let hotel = Box::pin(open_hotel(&mut site)).await;

    let mut guest = site.browser();
    let (from, to) = (hotel.night(20), hotel.night(22));
    let search = format!("/search?destination=prv_83&check_in={from}&check_out={to}&adults=2");
    let page = open(&mut guest, &search).await;
    let found = between(&page, "href=\"/hotels/", "\"").replace("&#38;", "&");
    let page = open(&mut guest, &format!("/hotels/{found}")).await;
    let page = submit(&mut guest, &page, "/holds", &[]).await;
    let order = [("/guest/name", "Ann"), ("/guest/email", GUEST), ("/payment/method", "promptpay")];
    let page = submit(&mut guest, &page, "/bookings", &order).await;
    site.link(DESK, "PromptPay transfer expected").await;
    assert!(send_slip(&mut guest, &page).await.contains("The hotel is checking your transfer"));

    let mut phone = site.browser();
    let page = open(&mut phone, &site.link(DESK, "Please confirm a transfer").await).await;
    let page =
        submit(&mut phone, &page, "/login", &[("/email", OWNER), ("/password", PASSWORD)]).await;
    assert!(page.contains("data:image/webp"));
    submit(&mut phone, &page, "/transfer", &[]).await;

    let booking = site.link(GUEST, "Booking confirmed").await;
    assert!(open(&mut guest, &booking).await.contains(&format!("{booking}/cancel")));
    let page = open(&mut guest, &format!("{booking}/cancel")).await;
    submit(&mut guest, &page, "/cancel", &[]).await;
    let page = open(&mut phone, &site.link(OWNER, "Booking cancelled").await).await;
    submit(&mut phone, &page, "/refunded", &[]).await;
    assert!(open(&mut guest, &booking).await.contains("Refunded to you"));

    assert_eq!(server.stop(), Some(0));
    let mut server = start(dir);
    let node = plain(server.url().replace("http://", ""));
    let forgot = Request::post("/v1/auth/password/forgot").json(&json!({"email": ADMIN}));
    assert_eq!(node.send(&forgot).await.unwrap().status, 202);
    site.link(ADMIN, "Reset").await;
    assert!(!server.said().contains("first admin"), "a used link is not mailed again");
}
