//! The words of labels that are neither names nor dates, and how a label is split into words.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::LazyLock;

use crate::ari::format::csv::{Column, Role};
use crate::ari::format::name_key;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Word {
    /// It means nothing for the calendar.
    Filler,
    /// The same, and so does the word after it.
    Including,
    /// The same, but a legend may give it dates.
    Season,
    /// Prices are for nights that no calendar of ours has.
    Holiday,
    /// Something is added to the prices.
    Untaxed,
    /// One adult, whatever the room is called.
    Alone,
    Topic(Role),
    Adults(u8),
    /// After a number.
    Guests,
    /// Or else the rest of the week.
    Weekend(bool),
    /// Prices are not for one room and one night.
    Unit,
    /// Prices are those of something else than the room.
    Extra,
    Negation,
    /// Dates are not those of the stay.
    Stamp,
}

const WORDS: [(Word, &str); 22] = [
    (
        Word::Holiday,
        "holidays|public holiday|public holidays|long weekend|long weekends|วันหยุดนักขัตฤกษ์|นักขัตฤกษ์|วันหยุดยาว",
    ),
    (
        Word::Untaxed,
        "exclude vat|excludes vat|excluding vat|excl. vat|plus vat|subject to vat|exclude tax|excluding tax|plus tax|before tax|exclusive of|not include|ไม่รวม",
    ),
    (Word::Alone, "for single|as single|single use"),
    (
        Word::Filler,
        "a|all|and|are|at|between|currency|daily|date|dates|day|days|during|effective|every|for|from|in|is|night|nightly|nights|occupancy|of|on|only|or|period|per night|per room|plan|quoted|room|rooms|season|seasons|sheet|stay|stays|the|type|use|valid|validity|ห้องพัก|ห้อง|ต่อคืน|ต่อห้อง|คืน|ช่วง|ตั้งแต่|วันที่|เดือน|ประจำปี|ประจำ|สำหรับ|และ|เฉพาะ|สกุลเงิน|ซีซั่น|ซีซัน|ฤดูกาล|ประเภท|แผน",
    ),
    (Word::Including, "incl|include|includes|including|inclusive of|รวม"),
    (
        Word::Season,
        "low|lowest|high|highest|peak|mid|middle|main season|early season|late season|shoulder|green|off|super|regular|normal|summer|winter|spring|autumn|rainy|festive|โลว์|ไฮ|พีค|ปกติ",
    ),
    (
        Word::Topic(Role::Field(Column::Price)),
        "rate|rates|price|prices|pricing|tariff|price list|ราคา|อัตราค่า",
    ),
    (
        Word::Topic(Role::Field(Column::Allotment)),
        "allotment|allotments|inventory|จำนวนห้อง|โควตา|โควต้า",
    ),
    (Word::Topic(Role::RoomsLeft), "available|availability|ห้องว่าง"),
    (
        Word::Topic(Role::Field(Column::MinStayArrival)),
        "min stay|min. stay|minimum stay|minimum stays|พักขั้นต่ำ",
    ),
    (Word::Adults(1), "single|sgl|พักเดี่ยว|เดี่ยว"),
    (Word::Adults(2), "double|dbl|twin|twn|พักคู่"),
    (Word::Adults(3), "triple|trp|tpl"),
    (Word::Adults(4), "quad|quadruple"),
    (Word::Guests, "adult|adults|guest|guests|pax|person|persons|people|ท่าน|คน"),
    (Word::Weekend(true), "weekend|weekends|สุดสัปดาห์|วันหยุดสุดสัปดาห์|วันหยุด"),
    (Word::Weekend(false), "weekday|weekdays|midweek|weeknight|weeknights|วันธรรมดา"),
    (
        Word::Unit,
        "per person|per adult|per pax|per guest|per head|per bed|pp|p.p|pppn|pps|per week|weekly|per month|monthly|per stay|per hour|hourly|day use|thousand|thousands|hundreds|x1000|x1,000|satang|cents|ต่อท่าน|ต่อคน|ท่านละ|คนละ|หัวละ|ต่อหัว|ชั่วคราว|รายเดือน|ต่อเดือน|รายสัปดาห์|ต่อสัปดาห์|รายชั่วโมง|พันบาท|สตางค์",
    ),
    (
        Word::Extra,
        "extra|extra bed|extra person|extra adult|additional|supplement|supplements|surcharge|surcharges|child|children|kid|kids|infant|discount|deposit|dinner|cancelled|canceled|void|obsolete|ยกเลิก|เตียงเสริม|เสริม|เพิ่ม|เด็ก|ส่วนลด|มัดจำ",
    ),
    (Word::Negation, "except|excluding|excl|not|no|blackout|closed|stop|ยกเว้น|ไม่|งด"),
    (
        Word::Stamp,
        "printed|generated|exported|created|updated|issued|revised|as of|as at|พิมพ์|อัปเดต|ปรับปรุงเมื่อ",
    ),
    (Word::Stamp, "book by|book before|booking period|booking window"),
];

static BY_KEY: LazyLock<HashMap<String, Word>> = LazyLock::new(|| {
    WORDS.iter().flat_map(|(word, all)| all.split('|').map(|it| (name_key(it), *word))).collect()
});

/// Thai has no spaces between words. The longest come first.
static THAI: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let all = WORDS.iter().flat_map(|(_, all)| all.split('|')).filter(|it| !it.is_ascii());
    let mut all: Vec<_> = all.chain(["บาท", "ดอลลาร์", "หยวน", "ยูโร"]).collect();
    all.sort_by_key(|word| std::cmp::Reverse(word.len()));
    all
});

pub fn word(key: &str) -> Option<Word> {
    BY_KEY.get(key).copied()
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Class {
    Digits,
    Letters,
    Symbol,
}

pub struct Token {
    pub span: Range<usize>,
    pub class: Class,
    pub key: String,
}

/// `text` is plain.
pub fn tokens(text: &str) -> Vec<Token> {
    let class_of = |symbol: char| match symbol {
        '0'..='9' => Class::Digits,
        '\u{e47}'..='\u{e4e}' => Class::Letters,
        _ if symbol.is_alphabetic() => Class::Letters,
        _ => Class::Symbol,
    };
    let thai_word = |rest: &str| {
        let known = THAI.iter().take_while(|_| !rest.as_bytes()[0].is_ascii());
        known.copied().find(|word| rest.starts_with(word)).map(str::len)
    };
    let mut tokens = Vec::new();
    let mut start = 0;
    while let Some(first) = text[start..].chars().next() {
        let rest = &text[start..];
        let class = class_of(first);
        let ends = |&(at, next): &(usize, char)| {
            class == Class::Symbol || class_of(next) != class || thai_word(&rest[at..]).is_some()
        };
        let length =
            thai_word(rest).or_else(|| rest.char_indices().skip(1).find(ends).map(|it| it.0));
        let span = start..start + length.unwrap_or(rest.len());
        start = span.end;
        if first != ' ' {
            tokens.push(Token { key: name_key(&text[span.clone()]), span, class });
        }
    }
    tokens
}
