//! What the mail about lower prices says, in Thai and English.
//!
//! **Invariant:** its prices are those that the searches find when it is sent. A search that has
//! been deleted, whose mails were stopped, or whose price is up again, is left out.

use holdfast_api_types::money::Money;
use holdfast_engine::ids::{SavedSearchId, UserId};

use super::{Fall, find_fall, is_mailed};
use crate::App;
use crate::accounts::Identity;
use crate::mail::letter::Fault;
use crate::mail::page::{Page, Section};
use crate::mail::words::Words;
use crate::saved_searches::{Price, saved_searches_of};

/// `None` if nothing is left to tell.
pub(crate) fn about_price_fall(
    app: &App,
    identity: &Identity,
    user: UserId,
    falls: &[(SavedSearchId, Option<Price>)],
) -> Result<Option<Page>, Fault> {
    let searches = saved_searches_of(app, user).or(Err(Fault::Unreadable))?;
    let account = identity.account(user).ok().filter(|it| is_mailed(&it.user));
    let Some(profile) = account.map(|account| account.profile) else { return Ok(None) };
    let words = Words(profile.language);
    let listed = falls.iter().filter_map(|&(id, before)| {
        let search = searches.iter().find(|search| search.id == id && search.draft.notify)?;
        let name = &search.draft.name;
        let fall = find_fall(app, search, before)?;
        Some((name, about_fall(app, words, name, &fall, before)))
    });
    let (names, sections): (Vec<_>, Vec<_>) = listed.unzip();
    let title = words.t("Lower price");
    let subject = match names[..] {
        [] => return Ok(None),
        [name] => format!("{title}: {name}"),
        [name, ..] => format!("{title}: {name} (+{})", names.len() - 1),
    };
    let text = words
        .t("There is a better offer for a search that you have saved. The price is for the whole \
         stay, with taxes, and can change until you hold the rooms.");
    let closing =
        words.t("You get at most one such mail a day. To stop them for one search, delete it.");
    Ok(Some(Page {
        to: profile.email,
        words,
        subject,
        text: text.to_owned(),
        code: String::new(),
        sections,
        closing: closing.to_owned(),
        calendar: None,
    }))
}

fn about_fall(app: &App, words: Words, name: &str, fall: &Fall, before: Option<Price>) -> Section {
    let stay = fall.request.stay;
    let now = Price::of(&fall.offer);
    let shown = |price: Price| words.money(&Money::new(price.amount, price.currency));
    let nothing = || words.t("No offer").to_owned();
    let mut rows = vec![
        (words.t("Name"), name.to_owned()),
        (words.t("Check-in"), words.date(stay.check_in.date())),
        (words.t("Check-out"), words.date(stay.check_out.date())),
        (words.t("Hotel"), words.name(&fall.offer.hotel.draft.name)),
        (words.t("Room"), words.name(&fall.offer.room_type.draft.name)),
        (words.t("Before"), before.map_or_else(nothing, shown)),
        (words.t("Now"), shown(now)),
    ];
    let currency = fall.request.compared_in();
    if currency != now.currency
        && let Ok(rates) = app.fx_rates()
        && let Some(conversion) = rates.conversion(now.currency, currency)
        && let Some(amount) = conversion.of(now.amount)
    {
        let approx = shown(Price { amount, currency });
        let day = words.date(rates.date.date());
        rows.push((words.t("About"), format!("{approx} ({}, {day})", rates.source)));
    }
    let rows = rows.into_iter().map(|(label, value)| (label.to_owned(), value)).collect();
    Section { title: words.t("Saved search"), rows }
}
