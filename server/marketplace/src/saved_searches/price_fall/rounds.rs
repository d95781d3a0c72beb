//! Which saved searches the leader checks: those whose area and nights a change has touched.
//!
//! No position in the feed is stored. A check compares the state with the watch's own price, so a
//! new leader checks every watch once and misses nothing. **Invariant:** without a watch, the feed
//! is not read.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::HotelId;
use holdfast_replication::feed::{FeedError, Kind, Position, Raw, Wanted, What};
use tokio::task::yield_now;
use tokio::time::sleep;

use super::check_price;
use crate::interrupted::Error;
use crate::limits::PROGRESS_CONFIRM_EVERY;
use crate::registry::{Table, ids_of};
use crate::saved_searches::limits::{PRICE_ROUND_PAUSE_FACTOR, PRICE_ROUND_PAUSE_MIN};
use crate::saved_searches::{Shelf, Spot, Watch};
use crate::{App, clock};

/// The first and the last night that changes have touched.
type Nights = (Night, Night);
/// Watches that were touched during their user's pause, by the end of that.
type Postponed = BTreeSet<(LogTimeMs, u128)>;

const ALL_NIGHTS: Nights = (Night(0), Night(u16::MAX));

pub(crate) async fn keep_watching_prices(app: &App) {
    loop {
        if has_watches(app)
            && let Err(error) = watch_prices(app).await
        {
            tracing::warn!(
                %error,
                "saved searches cannot be checked, which is tried again: guests learn late of \
                 lower prices. Check the disk, the cluster and holdfast_mails_waiting if this \
                 goes on"
            );
            sleep(PROGRESS_CONFIRM_EVERY).await;
        }
        sleep(PRICE_ROUND_PAUSE_MIN).await;
    }
}

fn has_watches(app: &App) -> bool {
    app.reader().registry().count(Table::PriceWatches as u8) > 0
}

/// Checks all watches, and then those that changes touch, until there are none.
async fn watch_prices(app: &App) -> Result<(), Error> {
    let reader = app.reader();
    let mut after = Position::after_entry(reader.applied_index());
    let mut postponed = Postponed::new();
    for id in ids_of::<Watch>(reader, None) {
        check_if(app, id, |_| true, &mut postponed).await?;
    }
    while has_watches(app) {
        let began = clock::timer();
        for (shelf, touched) in touched_hotels(app, &mut after).await? {
            let is_touched = |watch: &Watch| {
                // The day of departure has rules too.
                let (check_in, check_out) = watch.nights;
                touched.iter().any(|&(spot, (from, to))| {
                    from <= check_out && check_in <= to && watch.reach.contains(spot)
                })
            };
            for id in shelf.ids(reader) {
                check_if(app, id, is_touched, &mut postponed).await?;
            }
        }
        while let Some(&(_, id)) = postponed.first().filter(|it| it.0 <= app.now_ms()) {
            postponed.pop_first();
            check_if(app, id, |_| true, &mut postponed).await?;
        }
        let took = clock::timer() - began;
        sleep(PRICE_ROUND_PAUSE_MIN.max(took * PRICE_ROUND_PAUSE_FACTOR)).await;
    }
    Ok(())
}

async fn check_if(
    app: &App,
    id: u128,
    is_due: impl Fn(&Watch) -> bool,
    postponed: &mut Postponed,
) -> Result<(), Error> {
    if let Some(watch) = app.row(id).ok().flatten().filter(is_due)
        && let Some(until) = check_price(app, id, &watch).await?
    {
        postponed.insert((until, id));
    }
    // Mails are sent by the same task.
    yield_now().await;
    Ok(())
}

/// The hotels that have changed after a position, by the shelves of the watches that may reach
/// them. Moves the position on.
async fn touched_hotels(
    app: &App,
    after: &mut Position,
) -> Result<BTreeMap<Shelf, Vec<(Spot, Nights)>>, Error> {
    let node = app.node();
    let reader = app.reader();
    let feed = node.change_feed();
    let end = reader.applied_index();
    let mut hotels: BTreeMap<HotelId, Nights> = BTreeMap::new();
    loop {
        let batch = feed.after(Some(*after), Wanted::default()).await?;
        for raw in batch.iter() {
            let raw = raw.map_err(FeedError::from)?;
            if let Some((hotel, (from, to))) = raw.hotel.zip(nights_of(&raw)?) {
                let all = hotels.entry(hotel).or_insert((from, to));
                *all = (from.min(all.0), to.max(all.1));
            }
        }
        *after = batch.next_after;
        if batch.is_newest || after.index > end {
            break;
        }
        yield_now().await;
    }
    if !node.freshness().wait_applied(after.index, PROGRESS_CONFIRM_EVERY).await {
        return Err(Error::Behind);
    }
    let mut shelves: BTreeMap<Shelf, Vec<_>> = BTreeMap::new();
    for (hotel, nights) in hotels {
        let Some(spot) = reader.hotel_by_id(hotel).map(|it| Spot::of(&it)) else { continue };
        spot.shelves().for_each(|it| shelves.entry(it).or_default().push((spot, nights)));
    }
    Ok(shelves)
}

/// The nights on which a partner's or an admin's change may have lowered a hotel's price.
fn nights_of(raw: &Raw<'_>) -> Result<Option<Nights>, FeedError> {
    Ok(match raw.kind() {
        Some(Kind::InventoryChanged) => match raw.change()?.what {
            What::InventoryChanged(written) => Some((written.from, written.to)),
            _ => None,
        },
        Some(
            Kind::HotelChanged
            | Kind::HotelStatusChanged
            | Kind::RoomTypeChanged
            | Kind::RatePlanAdded
            | Kind::RatePlanChanged,
        ) => Some(ALL_NIGHTS),
        _ => None,
    })
}
