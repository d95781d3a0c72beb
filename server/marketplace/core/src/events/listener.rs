//! One guest's view of a hotel's available rooms, change by change.
//!
//! The feed says which nights to show; the numbers are read from the state at that moment.
//! **Invariant:** an update's numbers are at least as new as its position, and positions rise.

use std::collections::VecDeque;
use std::net::IpAddr;

use holdfast_api_types::error::Thing;
use holdfast_engine::Night;
use holdfast_engine::ids::{HotelId, RoomTypeId};
use holdfast_replication::feed::{FeedError, Position, Wanted};
use tokio::task::yield_now;

use super::hub::Subscriber;
use super::recent::Recent;
use super::seats::Seat;
use super::touch::{Span, Touch};
use super::{Events, feed_error};
use crate::limits::{EVENT_BLOCKS_READ_MAX, LISTENER_RESUME_MAX, LISTENER_STALE_MAX};
use crate::{App, Error};

/// What a listener wants to know.
#[derive(Debug, Clone, Copy)]
pub struct Interest {
    pub hotel: HotelId,
    pub from: Night,
    /// Included.
    pub to: Night,
    /// The last update that it has.
    pub after: Option<Position>,
}

/// The available rooms on some nights.
#[derive(Debug)]
pub struct Update {
    pub position: Position,
    /// It covers all nights of interest, and replaces whatever the listener knew.
    pub is_snapshot: bool,
    /// Prices or restrictions may have changed.
    pub rates: bool,
    pub rooms: Vec<Rooms>,
}

/// The available rooms of a type on consecutive nights.
#[derive(Debug)]
pub struct Rooms {
    pub room_type: RoomTypeId,
    pub from: Night,
    pub available: Vec<u32>,
}

/// Why a listener gets no more updates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    TooSlow,
    /// The hotel is no longer on sale.
    Withdrawn,
    /// This node is stopping, or cannot keep up to date.
    Unavailable,
    /// Its time is over.
    Expired,
}

pub struct Listener {
    app: App,
    interest: Interest,
    /// What happened while it was away.
    missed: VecDeque<Touch>,
    /// Where it continues after `missed`; `None` if it needs a snapshot.
    after: Option<Position>,
    subscriber: Subscriber<HotelId, Recent>,
    _seat: Seat<IpAddr>,
}

impl Events {
    /// Starts to listen to a live hotel. May read much of the feed: not for a request's thread.
    pub async fn listen(&self, interest: Interest, address: IpAddr) -> Result<Listener, Error> {
        let seat = self.listeners.take(address)?;
        // First, because a node that is behind may not know the hotel yet.
        let resumed = match interest.after {
            Some(after) if self.reach(after).await? => Some(after),
            _ => None,
        };
        self.app.visible_hotel(None, interest.hotel).map_err(|_| Thing::Hotel)?;
        let mut listener = Listener {
            app: self.app.clone(),
            interest,
            missed: VecDeque::new(),
            after: None,
            subscriber: self.hub.hotel(interest.hotel),
            _seat: seat,
        };
        if let Some(after) = resumed {
            match listener.resume(after).await {
                Ok(()) | Err(FeedError::Gone { .. } | FeedError::Fetching) => {}
                Err(error) => return Err(feed_error(error)),
            }
        }
        Ok(listener)
    }
}

impl Listener {
    /// The next update, if there is one already.
    pub fn update(&mut self) -> Result<Option<Update>, End> {
        // Before the catalogue and the cells, so that they are at least as new.
        let position = self.applied();
        let (hotel, _) =
            self.app.visible_hotel(None, self.interest.hotel).or(Err(End::Withdrawn))?;
        if self.after.is_none() {
            self.after = Some(position);
            let room_types =
                hotel.room_types.iter().filter_map(|ix| self.app.reader().room_type(*ix));
            let spans = room_types
                .filter(|it| self.app.reader().is_offered(it))
                .map(|it| Span::whole(it.id));
            let rooms = spans.filter_map(|span| self.rooms(span)).collect();
            return Ok(Some(Update { position, is_snapshot: true, rates: true, rooms }));
        }
        while let Some(Touch { position, spans, rates }) = self.touch()? {
            let rooms: Vec<_> = spans.iter().filter_map(|span| self.rooms(*span)).collect();
            if !rooms.is_empty() {
                return Ok(Some(Update { position, is_snapshot: false, rates, rooms }));
            }
        }
        Ok(None)
    }

    /// Waits until [`Self::update`] may have something new to say.
    pub async fn changed(&mut self) {
        // `update` reports a closed channel.
        let _ = self.subscriber.changes.changed().await;
    }

    /// Whether this node has lost touch with its cluster, so that silence would mislead.
    pub fn is_stale(&self) -> bool {
        self.app.node().freshness().age().is_none_or(|age| age > LISTENER_STALE_MAX)
    }

    /// Reads what was missed from the feed, unless that is too much.
    async fn resume(&mut self, mut after: Position) -> Result<(), FeedError> {
        let feed = self.app.node().change_feed();
        let applied = self.applied();
        let wanted = Wanted { hotel: Some(self.interest.hotel), partner: None };
        let mut missed = VecDeque::new();
        for _ in 0..EVENT_BLOCKS_READ_MAX {
            let batch = feed.after(Some(after), wanted).await?;
            for raw in batch.iter() {
                missed.extend(Touch::read(&raw?)?.filter(|touch| touch.position <= applied));
            }
            after = batch.next_after.min(applied);
            if missed.len() > LISTENER_RESUME_MAX {
                break;
            }
            if batch.is_newest || after == applied {
                (self.missed, self.after) = (missed, Some(after));
                break;
            }
            yield_now().await;
        }
        Ok(())
    }

    fn touch(&mut self) -> Result<Option<Touch>, End> {
        self.subscriber.changes.has_changed().or(Err(End::Unavailable))?;
        if let Some(missed) = self.missed.pop_front() {
            return Ok(Some(missed));
        }
        self.missed.shrink_to_fit();
        let recent = self.subscriber.changes.borrow();
        let after = self.after.unwrap_or_default();
        if !recent.has_all_after(after) {
            return Err(End::TooSlow);
        }
        Ok(recent.first_after(after).cloned().inspect(|touch| self.after = Some(touch.position)))
    }

    /// `None` if no night is of interest. As in offers, a night that no rate plan sells has no rooms.
    fn rooms(&self, span: Span) -> Option<Rooms> {
        let reader = self.app.reader();
        let from = span.from.max(self.interest.from);
        let to = span.to.min(self.interest.to);
        let room_type = reader.room_type_by_id(span.room_type).filter(|_| from <= to)?;
        let cells = reader.cells(room_type.ix, from, to);
        let from = cells.first()?.0;
        let mut available = vec![0; cells.len()];
        let plans = room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
        let is_offered = reader.is_offered(&room_type);
        for plan in plans.filter(|plan| !plan.removed && is_offered) {
            for (night, rate) in reader.rates(plan.ix, from, to) {
                let at = usize::from(night.0 - from.0);
                if let Some((rooms, (_, cell))) = available.get_mut(at).zip(cells.get(at))
                    && rate.price().is_some()
                    && !rate.closed()
                {
                    *rooms = cell.available();
                }
            }
        }
        Some(Rooms { room_type: span.room_type, from, available })
    }

    fn applied(&self) -> Position {
        Position::after_entry(self.app.reader().applied_index())
    }
}
