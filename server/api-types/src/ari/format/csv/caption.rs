//! The rows around a table: titles, totals and footers, and what they say about its values.

use holdfast_engine::money::Currency;

use super::headings::key;
use super::month::TitledMonth;
use super::{Column, Role, SEPARATORS};
use crate::ari::format::hotels::is_id;
use crate::ari::format::limits::LABEL_BYTES_MAX;
use crate::typed;

/// Words by which a title shows what a grid holds.
const TOPICS: [(Role, &[&str]); 4] = [
    (Role::Field(Column::Price), &["rate", "price", "pricing", "ราคา"]),
    (Role::Field(Column::Allotment), &["allotment", "inventory", "จำนวนห้อง", "โควต"]),
    (Role::RoomsLeft, &["availab", "ห้องว่าง"]),
    (Role::Field(Column::MinStayArrival), &["minstay", "minimumstay", "พักขั้นต่ำ"]),
];

const TOTALS: &str = "total|totals|subtotal|grandtotal|sum|average|avg|summe|gesamt|รวม|ยอดรวม|\
                      ผลรวม|รวมทั้งหมด|รวมทั้งสิ้น|เฉลี่ย|ค่าเฉลี่ย";

const PARTS_OF_WEEK: &str = "weekday|weekend|midweek|วันธรรมดา|สุดสัปดาห์|วันหยุดสุดสัปดาห์";

/// What the name of a sheet and its titles have said so far.
#[derive(Debug, Clone, Copy, Default)]
pub struct Caption {
    pub topic: Option<Role>,
    pub currency: Option<Currency>,
    pub month: TitledMonth,
    /// One of them was the name of a plan, at a hotel that has others.
    pub names_rate_plan: bool,
    /// One of them was like "Weekend rates".
    pub names_part_of_week: bool,
}

impl Caption {
    pub fn note(&mut self, text: &str) {
        self.month.note(text);
        // "Generated on Monday" is not about rates.
        let whole = key(text).replace("generated", "");
        let bare = TOPICS[0].1.iter().fold(whole.clone(), |rest, word| rest.replace(word, ""));
        let bare = bare.trim_end_matches('s');
        self.names_part_of_week |= PARTS_OF_WEEK.split('|').any(|word| word == bare);
        let mentions = |words: &[&str]| words.iter().any(|word| whole.contains(&key(word)));
        let mut topics = TOPICS.iter().filter(|(_, words)| mentions(words));
        if let Some((topic, _)) = topics.next() {
            self.topic = topics.next().is_none().then_some(*topic);
        }
        if mentions(TOPICS[0].1) || mentions(&["currency", "สกุลเงิน"]) {
            self.currency = named_currency(text).or(self.currency);
        }
    }
}

/// As in "Rates in USD" or "Rates (USD)". `ALL` and `TOP` are codes too, but not in "ALL RATES".
pub fn named_currency(text: &str) -> Option<Currency> {
    let is_gap = |it: char| it.is_whitespace() || it.is_ascii_punctuation();
    let words = text.split(is_gap).filter(|word| !word.contains(char::is_lowercase));
    let is_word = |word: &&str| ["ALL", "TOP", "CUP", "TRY", "MAD", "BOB", "PEN"].contains(word);
    let codes = words.filter(|word| word.len() == 3 && !is_word(word));
    // Other names, such as "won" and "RM", are also everyday words.
    let is_name = |word: &&str| {
        ["€", "£", "US$", "usd", "eur", "euro", "euros"]
            .iter()
            .any(|it| it.eq_ignore_ascii_case(word))
    };
    let names = text.split([' ', '(', ')', ',', ';', '.', '"', '\t']).filter(is_name);
    let mut codes = codes.chain(names).filter_map(typed::currency);
    codes.next().filter(|first| codes.all(|other| other == *first))
}

/// Whether a cell is the label of a row or a column of totals.
pub fn is_total(text: &str) -> bool {
    let first_word = text.split_whitespace().next().unwrap_or_default();
    let is = |text: &str| TOTALS.split('|').any(|word| word == text);
    // As Excel labels its subtotals.
    let is_subtotal = text.ends_with(" Total") || text.ends_with(" ผลรวม");
    text.len() <= LABEL_BYTES_MAX && (is_subtotal || is(&key(text)) || is(&key(first_word)))
}

/// Whether a line has an id, or a date and a number, with whichever separator.
pub fn looks_like_values(text: &str) -> bool {
    let pieces = || text.split(SEPARATORS).map(|piece| piece.trim_matches([' ', '"']));
    pieces().any(is_id)
        || pieces().any(typed::is_date)
            && pieces().any(|piece| typed::is_number(piece) && !typed::is_date(piece))
}
