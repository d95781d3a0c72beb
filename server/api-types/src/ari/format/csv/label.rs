//! What a title, a heading, a remark or the name of a sheet says.
//!
//! **Invariant:** every word is accounted for: it is a part of the scope, is known to mean nothing,
//! or is kept as something that was not understood.

mod words;

use holdfast_engine::Night;
use holdfast_engine::money::Currency;

use self::words::{Class, Token, Word};
use super::Role;
use super::scope::{Party, Scope};
use crate::ari::Day;
use crate::ari::format::hotels::{Index, Named};
use crate::typed::{self, Period};

/// No name, period or list of days has more.
const MOST_TOKENS: usize = 24;

/// Codes and names of currencies that are more often everyday words.
const NO_CURRENCIES: &str = "all top cup try mad bob pen bath bt won rm rs rp kr kd dong kip บ đ";

/// What a label is read with.
#[derive(Clone, Copy, Default)]
pub struct Surroundings<'a> {
    pub hotel: Option<&'a Index>,
    /// What dates without a year lie in.
    pub years: Option<[Night; 2]>,
    /// The room type is known, so `Double` is a party even if a room type has that name.
    pub has_room_type: bool,
}

#[derive(Debug, Clone, Default)]
pub struct Label {
    pub scope: Scope,
    pub currency: Option<Currency>,
    /// The fields that it speaks of.
    pub topics: Vec<Role>,
    /// The nights of the years that it names alone.
    pub years: Option<[Night; 2]>,
    /// Its seasons and unknown words, by which a legend names it.
    pub name: String,
    pub has_season: bool,
    pub has_unknown_words: bool,
    pub has_amount: bool,
    /// The next four as in [`Word`].
    pub has_unit: bool,
    pub is_extra: bool,
    pub is_negated: bool,
    pub is_stamp: bool,
    pub lacks_year: bool,
}

enum Phrase {
    Name(Named),
    Word(Word),
    /// `None` if its year is unknown.
    Period(Option<Period>),
    Days(Vec<Day>),
    Party(Party),
    Currency(Currency),
}

impl Label {
    pub fn read(text: &str, around: Surroundings<'_>) -> Self {
        let text = typed::plain(text);
        let tokens = words::tokens(&text);
        let mut label = Self::default();
        let mut rest = &tokens[..];
        while let [first, ..] = rest {
            let has_room_type = around.has_room_type || label.scope.room_type.is_some();
            let window = &rest[..rest.len().min(MOST_TOKENS)];
            let Some((mut length, phrase)) =
                longest_phrase(&text, window, Surroundings { has_room_type, ..around })
            else {
                label.add_unknown(first);
                rest = &rest[1..];
                continue;
            };
            let written = &text[first.span.start..rest[length - 1].span.end];
            if matches!(phrase, Phrase::Word(Word::Including)) {
                let next = rest[length..].iter().position(|it| it.class != Class::Symbol);
                length += next
                    .filter(|at| rest[length + at].class == Class::Letters)
                    .map_or(0, |at| at + 1);
            }
            label.add(phrase, written);
            rest = &rest[length..];
        }
        // "Minimum stay 3 nights" is a condition, and not what the values are.
        label.topics.retain(|topic| *topic == Role::PRICE || !label.has_unit);
        let scope = &mut label.scope;
        scope.is_weekend.take_if(|_| scope.days.is_some());
        // Two dates may be the ends of a range, or two nights.
        label.has_amount |=
            scope.periods.len() > 1 && scope.periods.iter().any(Period::is_one_night);
        label
    }

    /// Whether its scope, currency and topic are all that it says.
    pub fn is_understood(&self) -> bool {
        !(self.has_unknown_words || self.has_amount || self.is_qualified() || self.lacks_year)
    }

    /// Whether it says nothing about values, as far as its words are known.
    pub fn is_plain(&self) -> bool {
        self.scope.is_empty() && self.currency.is_none() && !self.has_amount && !self.is_qualified()
    }

    /// Whether it is about some nights without saying which.
    pub fn lacks_dates(&self) -> bool {
        self.lacks_year
            || self.has_season
                && self.scope.periods.is_empty()
                && !(self.has_unknown_words && self.scope.has_days())
    }

    /// Whether it has a word that changes what its scope means.
    pub fn is_qualified(&self) -> bool {
        self.has_unit || self.is_extra || self.is_negated || self.is_stamp
    }

    pub fn topic(&self) -> Option<Role> {
        self.topics.first().copied().filter(|first| self.topics.iter().all(|it| it == first))
    }

    fn add(&mut self, phrase: Phrase, written: &str) {
        let scope = &mut self.scope;
        let mut name = |slot: &mut Option<String>| {
            self.has_unknown_words |=
                !slot.get_or_insert_with(|| written.to_owned()).eq_ignore_ascii_case(written);
        };
        match phrase {
            Phrase::Name(Named::RoomType) => name(&mut scope.room_type),
            Phrase::Name(Named::RatePlan) => name(&mut scope.rate_plan),
            Phrase::Name(Named::Hotel) | Phrase::Word(Word::Filler | Word::Including) => {}
            Phrase::Period(None) => self.lacks_year = true,
            Phrase::Period(Some(period)) => {
                scope.periods.retain(|outer| !period.is_part_of(outer));
                if !scope.periods.iter().any(|inner| inner.is_part_of(&period)) {
                    scope.periods.push(period);
                }
            }
            Phrase::Days(days) => {
                self.has_unknown_words |= *scope.days.get_or_insert_with(|| days.clone()) != days;
            }
            Phrase::Party(party) => scope.party.0 |= party.0,
            Phrase::Currency(it) => self.has_unit |= *self.currency.get_or_insert(it) != it,
            Phrase::Word(Word::Adults(adults)) => scope.party.0 |= 1 << adults,
            Phrase::Word(Word::Weekend(it)) => {
                self.has_unknown_words |= *scope.is_weekend.get_or_insert(it) != it;
            }
            Phrase::Word(Word::Alone) => scope.party = Party(1 << 1),
            Phrase::Word(word @ (Word::Season | Word::Holiday)) => {
                self.name += &typed::folded(written);
                self.has_season = true;
                let doubt =
                    if scope.has_days() { &mut self.has_unknown_words } else { &mut self.is_extra };
                *doubt |= word == Word::Holiday;
            }
            Phrase::Word(Word::Untaxed) => self.has_amount = true,
            Phrase::Word(Word::Topic(role)) => self.topics.push(role),
            Phrase::Word(Word::Guests) => self.has_unknown_words = true,
            Phrase::Word(Word::Unit) => self.has_unit = true,
            Phrase::Word(Word::Extra) => self.is_extra = true,
            Phrase::Word(Word::Negation) => self.is_negated = true,
            Phrase::Word(Word::Stamp) => self.is_stamp = true,
        }
    }

    fn add_unknown(&mut self, token: &Token) {
        let day = |day: &str| typed::date(&format!("{day} {}", token.key), None).ok();
        match (token.class, token.key.parse::<u16>()) {
            (Class::Digits, Ok(2021..2050 | 2564..2590)) => {
                let first = self.years.map(|[first, _]| first).or_else(|| day("1 Jan"));
                self.years = first.zip(day("31 Dec")).map(Into::into);
            }
            // As in `2027/28`.
            (Class::Digits, Ok(year))
                if self.years.is_some_and(|it| {
                    [0, 43]
                        .map(|era| (it[1].date().year() + 1 + era) % 100)
                        .contains(&year.cast_signed())
                }) =>
            {
                self.years = self.years.zip(day("31 Dec")).map(|([first, _], last)| [first, last]);
            }
            (Class::Digits, _) => self.has_amount = true,
            (Class::Letters, _) => {
                self.has_unknown_words = true;
                self.name += &token.key;
            }
            (Class::Symbol, _) => self.has_amount |= token.key == "%" || token.key == "+",
        }
    }
}

/// The longest phrase that these tokens begin with, and how many it has.
fn longest_phrase(
    text: &str,
    tokens: &[Token],
    around: Surroundings<'_>,
) -> Option<(usize, Phrase)> {
    let first = tokens.first()?;
    let written = |length: usize| &text[first.span.start..tokens[length - 1].span.end];
    let mut best = None;
    let mut key = String::new();
    let mut numbers = 0;
    let mut weekdays = 0;
    let mut may_be_date = first.class != Class::Symbol;
    for (token, length) in tokens.iter().zip(1..) {
        key += &token.key;
        numbers += usize::from(token.class == Class::Digits);
        may_be_date &=
            numbers <= 6 && (token.class != Class::Letters || Period::may_have(&token.key));
        if token.key.is_empty() {
            continue;
        }
        let is_word = may_be_date && token.class == Class::Letters && token.key.chars().count() > 2;
        weekdays += usize::from(is_word && typed::weekdays(&token.key).is_some());
        let written = written(length);
        let phrase = match (words::word(&key), written.chars().next()) {
            // As in `THB/person`.
            (_, Some('/'))
                if words::word(&format!("per{key}")).or(words::word(&format!("ต่อ{key}")))
                    == Some(Word::Unit) =>
            {
                Some(Phrase::Word(Word::Unit))
            }
            _ if first.key.is_empty() => None,
            (Some(word @ Word::Adults(_)), _) if around.has_room_type => Some(Phrase::Word(word)),
            (word, _) => around
                .hotel
                .and_then(|it| it.named(&key))
                .map(Phrase::Name)
                .or(word.map(Phrase::Word)),
        };
        // In `11/6 - 30/6 11/9 - 30/9`, the second 11 is no year.
        let goes_on = token.class == Class::Digits
            && matches!(text.as_bytes()[token.span.end..], [b'/' | b'.', b'0'..=b'9', ..])
            && token.key.len() <= 2;
        let is_date = may_be_date && token.class != Class::Symbol && !goes_on;
        let phrase = phrase
            .or_else(|| counted(&tokens[..length]))
            .or_else(|| is_date.then(|| dated(written, tokens.get(length), around))?)
            .or_else(|| (length <= 2).then(|| currency(written, around))?);
        // In `1 May - 31 Oct 2027 Sun-Thu`, Sunday is no part of the last date.
        let phrase = phrase.filter(|it| {
            weekdays != 1 || !matches!(it, Phrase::Period(Some(it)) if !it.is_one_night())
        });
        best = phrase.map(|it| (length, it)).or(best);
    }
    best
}

/// As in `2 adults`, `1-2 pax` and `3 nights`.
fn counted(tokens: &[Token]) -> Option<Phrase> {
    let (fewest, most, noun) = match tokens {
        [number, noun] => (number, number, noun),
        [fewest, between, most, noun] if matches!(&*between.key, "" | "to" | "or") => {
            (fewest, most, noun)
        }
        _ => return None,
    };
    let party = Party::of(fewest.key.parse().ok()?, most.key.parse().ok()?)?;
    match &*noun.key {
        "nights" | "คืน" if most.key != "1" => Some(Phrase::Word(Word::Unit)),
        noun => (words::word(noun)? == Word::Guests).then_some(Phrase::Party(party)),
    }
}

fn dated(written: &str, next: Option<&Token>, around: Surroundings<'_>) -> Option<Phrase> {
    let is_in_name =
        next.is_some_and(|it| it.class == Class::Letters && words::word(&it.key).is_none());
    // "We may do so at Sun Beach in Chiang Mai" has no dates.
    let is_like = |words: &[&str]| words.iter().any(|it| it.eq_ignore_ascii_case(written));
    if written.chars().count() < 3 || is_like(&["mai"]) || is_in_name && is_like(&["may", "sun"]) {
        return None;
    }
    if let Some(period) = Period::parse(written) {
        Some(Phrase::Period(Some(period)))
    } else if Period::lacks_year(written) {
        Some(Phrase::Period(around.years.and_then(|years| Period::within(written, years))))
    } else {
        typed::weekdays(written).map(Phrase::Days)
    }
}

fn currency(written: &str, around: Surroundings<'_>) -> Option<Phrase> {
    let found = typed::currency_near(written, around.hotel.map(|it| it.directory.currency))?;
    let is_word =
        NO_CURRENCIES.split(' ').any(|it| it.eq_ignore_ascii_case(written.trim_end_matches('.')));
    (!is_word).then_some(Phrase::Currency(found))
}
