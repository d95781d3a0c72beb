//! What a person does in a browser without scripts: follows links, fills in forms, and reads.

use holdfast_client::{Client, Reply, Request};

use super::html::{self, Form};
use crate::api::pages::browser::Browser;
use crate::api::test_server::shown;

/// A person on one device, with the page that they are looking at.
pub struct Person {
    pub email: &'static str,
    browser: Browser,
    page: String,
    /// The address on another site for which the page leaves by itself.
    leaves_for: Option<String>,
}

/// A file that is chosen in a form's field.
pub struct Upload<'a> {
    pub field: &'a str,
    pub file_name: &'a str,
    pub content: &'a [u8],
}

impl Person {
    pub fn new(email: &'static str, client: Client) -> Self {
        Self { email, browser: Browser::with(client), page: String::new(), leaves_for: None }
    }

    pub async fn open(&mut self, path: &str) {
        self.navigate(get(path)).await;
    }

    /// Opens the page's first link whose text contains `label`.
    pub async fn follow(&mut self, label: &str) {
        let path = html::link(&self.page, label);
        self.open(&path).await;
    }

    /// Types into the form of the button whose label begins like this, and presses that button.
    pub async fn press(&mut self, label: &str, typed: &[(&str, &str)]) {
        let form = Form::with_button(&self.page, label, typed);
        let fields =
            form_urlencoded::Serializer::new(String::new()).extend_pairs(&form.fields).finish();
        let request = if form.is_post {
            Request::post(form.action).bytes("application/x-www-form-urlencoded", fields)
        } else {
            get(&format!("{}?{fields}", form.action))
        };
        self.navigate(request).await;
    }

    /// Chooses a file in the form of this button, and presses the button.
    pub async fn upload(&mut self, label: &str, file: Upload<'_>) {
        let form = Form::with_button(&self.page, label, &[]);
        let body = multipart(&form.fields, &file);
        let request = Request::post(form.action).bytes("multipart/form-data; boundary=part", body);
        self.navigate(request).await;
    }

    pub fn sees(&self, text: &str) -> bool {
        self.page.contains(text)
    }

    #[track_caller]
    pub fn must_see(&self, text: &str) {
        assert!(self.sees(text), "{} sees no `{text}` in {}", self.email, self.page);
    }

    /// The value that the page has for this field.
    pub fn value(&self, field: &str) -> String {
        html::input_value(&self.page, field)
    }

    pub fn leaves_for(&self) -> &str {
        self.leaves_for.as_deref().unwrap_or_else(|| panic!("this page stays: {}", self.page))
    }

    /// Sends a request and follows its redirects, which must end at a page.
    async fn navigate(&mut self, request: Request) {
        let mut reply = self.send(request).await;
        while let Some(next) = reply.header("location").map(get) {
            reply = self.send(next).await;
        }
        self.page = shown(&reply);
        assert_eq!(reply.status, 200, "{}: {}", self.email, self.page);
        let refresh = reply.header("refresh").and_then(|it| it.strip_prefix("0; url="));
        self.leaves_for = refresh.map(str::to_owned);
    }

    async fn send(&mut self, request: Request) -> Reply {
        Box::pin(self.browser.send(request)).await
    }
}

/// A browser keeps the fragment of an address to itself.
fn get(address: &str) -> Request {
    Request::get(address.split('#').next().unwrap())
}

fn multipart(fields: &[(String, String)], file: &Upload<'_>) -> Vec<u8> {
    let head = |name: &str| format!("--part\r\nContent-Disposition: form-data; name=\"{name}\"");
    let mut start = String::new();
    for (name, value) in fields {
        start += &format!("{}\r\n\r\n{value}\r\n", head(name));
    }
    start += &format!("{}; filename=\"{}\"\r\n\r\n", head(file.field), file.file_name);
    [start.as_bytes(), file.content, b"\r\n--part--\r\n"].concat()
}
