//! Mail about saved searches whose lowest price has fallen (`docs/guides/saved-searches.md`, ADR 0049).
//!
//! **Invariant:** a mail is queued in one transaction with the prices that it tells and with the
//! user's pause. So no fall is mailed twice, and no user gets two mails within a pause.

mod rounds;
mod text;

use holdfast_api_types::saved_search::SavedQuery;
use holdfast_api_types::search::request::SearchRequest;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{SavedSearchId, UserId};
use holdfast_engine::money::share;

pub(crate) use self::rounds::keep_watching_prices;
pub(crate) use self::text::about_price_fall;
use crate::App;
use crate::accounts::users::User;
use crate::interrupted::Error;
use crate::limits::MAILS_WAITING_MAX;
use crate::mail::letter::{Content, Letter};
use crate::registry::Transaction;
use crate::saved_searches::limits::{PRICE_FALL_BP_MIN, PRICE_MAIL_PAUSE_MS};
use crate::saved_searches::{Pause, Price, SavedSearch, Watch, saved_searches_of};
use crate::search::FoundOffer;

/// A saved search that now finds a lower price.
struct Fall {
    request: SearchRequest,
    offer: FoundOffer,
}

/// Queues a mail if the price of this watch has fallen. If its user is in a pause, returns the
/// end of that instead.
async fn check_price(app: &App, id: u128, watch: &Watch) -> Result<Option<LogTimeMs>, Error> {
    let user = watch.user;
    // What cannot be read is logged, and must not keep the other users from their mails.
    if !app.row::<User>(user).ok().flatten().is_some_and(|user| is_mailed(&user)) {
        return Ok(None);
    }
    if let Ok(Some(Pause(until))) = app.row(user) {
        return Ok(Some(until));
    }
    let searches = saved_searches_of(app, user).unwrap_or_default();
    let search = searches.iter().find(|search| search.watch == Some(id));
    metrics::counter!("holdfast_price_checks_total").increment(1);
    if search.is_some_and(|search| find_fall(app, search, watch.known).is_some()) {
        app.transact(|transaction| queue_falls(app, transaction, user, &searches)).await?;
    }
    Ok(None)
}

/// One mail tells of all the user's searches whose price has fallen.
fn queue_falls(
    app: &App,
    transaction: &mut Transaction<'_>,
    user: UserId,
    searches: &[SavedSearch],
) -> Result<(), Error> {
    if transaction.get::<Pause>(user)?.is_some() {
        return Err(Error::Replaced);
    }
    transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
    let mut falls: Vec<(SavedSearchId, Option<Price>)> = Vec::new();
    for search in searches {
        if let Some(id) = search.watch
            && let Some(watch) = transaction.get::<Watch>(id)?
            && let Some(fall) = find_fall(app, search, watch.known)
        {
            falls.push((search.id, watch.known));
            transaction.put(id, &Watch { known: Some(Price::of(&fall.offer)), ..watch });
        }
    }
    if !falls.is_empty() {
        let now = app.now_ms();
        transaction.put(app.mint(0), &Letter::new(Content::PriceFall { user, falls }, now));
        transaction.put(user, &Pause(now + PRICE_MAIL_PAUSE_MS));
    }
    Ok(())
}

/// Runs the search. One that is refused, such as for dates that are past, finds nothing.
fn find_fall(app: &App, search: &SavedSearch, known: Option<Price>) -> Option<Fall> {
    let request = SavedQuery::of(&search.draft).ok()?.params().check().ok()?;
    let offer = app.cheapest(&request).ok()??;
    let Some(known) = known else { return Some(Fall { request, offer }) };
    let now = Price::of(&offer);
    // Both at today's rate, so that a change of rates alone is no fall.
    let before = if known.currency == now.currency {
        known.amount
    } else {
        app.fx_rates().ok()?.conversion(known.currency, now.currency)?.of(known.amount)?
    };
    let has_fallen =
        now.amount < before && before - now.amount >= share(before, PRICE_FALL_BP_MIN)?;
    has_fallen.then_some(Fall { request, offer })
}

/// Anybody can register an address, so only one that is verified gets these mails.
const fn is_mailed(user: &User) -> bool {
    user.is_verified && !user.is_locked
}
