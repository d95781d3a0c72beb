//! The language of one mail, and how it writes dates, times and amounts.
//!
//! Thai dates have the year of the Buddhist era, and say so.

use holdfast_api_types::instant::Local;
use holdfast_api_types::language::{Language, buddhist_year};
use holdfast_api_types::message;
use holdfast_api_types::money::Money;
use holdfast_engine::catalogue::Text;
use jiff::civil::{Date, DateTime};

#[derive(Debug, Clone, Copy)]
pub struct Words(pub Language);

impl Words {
    /// A text of the catalogue. The argument is always a literal, so that a test can find it.
    pub fn t(self, english: &'static str) -> &'static str {
        self.0.text_in("mail", english)
    }

    pub const fn tag(&self) -> &'static str {
        self.0.tag()
    }

    pub fn name(self, name: &Text) -> String {
        self.0.of(name).to_owned()
    }

    pub fn money(self, money: &Money) -> String {
        money.display(self.0)
    }

    pub fn date(self, date: Date) -> String {
        match self.0 {
            Language::En => date.strftime("%a %-d %B %Y").to_string(),
            Language::Th => {
                format!("{} {} พ.ศ. {}", date.day(), self.0.month(date), buddhist_year(date))
            }
        }
    }

    pub fn at(self, date: Date, minute: u16) -> String {
        let time = holdfast_api_types::check::minute_text(minute);
        message!("{date}, {time}", date = self.date(date), time).in_language(self.0)
    }

    /// As the clock of its place shows it, with the offset: an hour may occur twice.
    pub fn instant(self, instant: Local) -> String {
        let text = instant.to_string();
        let Ok(local) = text.parse::<DateTime>() else { return text };
        let minute = u16::from(local.hour().unsigned_abs()) * 60;
        let at = self.at(local.date(), minute + u16::from(local.minute().unsigned_abs()));
        format!("{at} (UTC{})", &text[text.len() - "+00:00".len()..])
    }
}
