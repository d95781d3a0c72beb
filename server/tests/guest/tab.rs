//! A browser without scripts, which sends forms as the pages have them.

use holdfast_server::client::Request;
use regex::Regex;

use crate::api::pages::browser::{Browser, between};

/// A browser, and the page that it shows.
pub struct Tab {
    pub browser: Browser,
    pub page: String,
}

impl Tab {
    pub async fn go(&mut self, path: &str) {
        let mut reply = Box::pin(self.browser.get(path)).await;
        if let Some(next) = reply.header("location").map(str::to_owned) {
            reply = Box::pin(self.browser.get(&next)).await;
        }
        self.page = unescaped(&reply.body);
    }

    pub async fn follow(&mut self, label: &str) {
        let end = format!("\">{label}</a>");
        self.sees(&[&end]);
        let address = self.page.split_once(&end).unwrap().0.rsplit('"').next().unwrap();
        let address = address.split('#').next().unwrap().to_owned();
        self.go(&address).await;
    }

    /// Sends the form that contains `mark`, with `typed` in place of the values of those fields.
    pub async fn send(&mut self, mark: &str, typed: &[(&str, &str)]) {
        let page = self.page.clone();
        let mut forms = page.split("<form").skip(1).map(|it| between(it, " ", "</form>"));
        let form =
            forms.find(|it| it.contains(mark)).unwrap_or_else(|| panic!("no {mark} in {page}"));
        let mut fields = values_of(form);
        for (name, value) in typed {
            assert!(form.contains(&format!("name=\"{name}\"")), "no {name} in {form}");
            fields.retain(|(other, _)| other != name);
            fields.push((*name, *value));
        }
        let action = between(form, "action=\"", "\"");
        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(&fields).finish();
        if form.contains("method=\"get\"") {
            return self.go(&format!("{action}?{body}")).await;
        }
        let request = Request::post(action).bytes("application/x-www-form-urlencoded", body);
        let reply = Box::pin(self.browser.send(request)).await;
        match reply.header("location") {
            Some(next) => self.go(next).await,
            None => self.page = unescaped(&reply.body),
        }
    }

    pub async fn preview(&mut self, typed: &[(&str, &str)]) {
        self.send("id=\"wish\"", typed).await;
    }

    pub async fn confirm(&mut self, typed: &[(&str, &str)]) {
        self.send("id=\"preview\"", typed).await;
    }

    #[track_caller]
    pub fn sees(&self, texts: &[&str]) {
        for text in texts {
            assert!(self.page.contains(text), "no {text} in {}", self.page);
        }
    }

    #[track_caller]
    pub fn lacks(&self, texts: &[&str]) {
        for text in texts {
            assert!(!self.page.contains(text), "{text} in {}", self.page);
        }
    }
}

fn unescaped(body: &[u8]) -> String {
    String::from_utf8_lossy(body).replace("&#38;", "&")
}

/// What a browser sends of a form's inputs and selects.
fn values_of(form: &str) -> Vec<(&str, &str)> {
    let controls = Regex::new("<input [^>]*>|<select .*?</select>").unwrap();
    let values = controls.find_iter(form).filter_map(|found| {
        let control = found.as_str();
        let is_box = control.contains("type=\"radio\"") || control.contains("type=\"checkbox\"");
        let chosen =
            control.split("<option").find(|it| it.contains(" selected>")).unwrap_or(control);
        let value =
            if chosen.contains(" value=\"") { between(chosen, " value=\"", "\"") } else { "" };
        (!is_box || control.contains(" checked"))
            .then(|| (between(control, " name=\"", "\""), value))
    });
    values.collect()
}
