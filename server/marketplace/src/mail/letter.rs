//! What is stored of a mail that is not sent yet.
//!
//! One about a stay only names it, and is worded when it is sent. **Invariant:** no record has an
//! address, a name or a token unless it is encrypted.

use bincode::{Decode, Encode};
use holdfast_engine::booking::ledger::State;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{BookingId, HoldId, HotelId, SavedSearchId, UserId};
use holdfast_replication::feed::Position;

use crate::accounts::Sealed;
use crate::mail::limits::DEAD_LETTER_MS_KEPT;
use crate::outbound::Breaker;
use crate::registry::{Row, Table};
use crate::saved_searches::Price;

/// Stored by the id that its `Message-ID` has.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Letter {
    pub content: Content,
    pub queued_ms: LogTimeMs,
    pub breaker: Option<Breaker>,
}

/// The tags of this and the next two are stored: append only.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Content {
    /// A [`crate::accounts::Written`].
    Account(Sealed),
    /// To the guest, or to an owner of the hotel.
    Booking {
        id: BookingId,
        event: Event,
        owner: Option<UserId>,
    },
    Offer {
        hold: HoldId,
        guest: UserId,
    },
    /// To the guest of a booking, or of a transfer for one.
    Payment {
        id: BookingId,
        trouble: super::payments::Trouble,
    },
    /// To the guest, some days before check-in.
    Arrival(BookingId),
    /// Saved searches whose price has fallen, each with the price before.
    PriceFall {
        user: UserId,
        falls: Vec<(SavedSearchId, Option<Price>)>,
    },
    /// A step of a booking's ledger has reached this state. To the guest, or to an owner.
    Step {
        id: BookingId,
        number: u8,
        state: State,
        owner: Option<UserId>,
    },
    /// Money that no ledger has. To the guest, or to an owner.
    Note {
        id: BookingId,
        hotel: HotelId,
        action: super::notes::Action,
        /// As the feed has it, with its currency.
        amount: String,
        owner: Option<UserId>,
    },
    /// An admin's decision, to an owner of the hotel.
    Decision {
        hotel: HotelId,
        decision: super::decisions::Decision,
        owner: UserId,
    },
    /// This and the next need [`holdfast_engine::Feature::AccountSecurity`].
    Notice(super::notices::Notice),
    /// To the address that a booking had.
    AddressChanged {
        id: BookingId,
        before: holdfast_engine::booking::Sealed,
    },
    /// A PromptPay code waits for a person. Needs [`holdfast_engine::Feature::PaymentClaims`].
    Transfer {
        id: BookingId,
        stage: super::transfers::Stage,
        owner: Option<UserId>,
    },
    /// Needs [`holdfast_engine::Feature::CalendarHistory`].
    SuspectPrice(super::prices::SuspectPrice),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Event {
    Confirmed,
    Changed,
    Cancelled,
    NoShow,
    /// A change with a free upgrade, to an owner. Only [`holdfast_engine::Feature::Rooms`] makes one.
    Upgraded,
}

/// Why a mail was not taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Fault {
    /// With this SMTP status.
    Refused(u16),
    /// The connection failed, or timed out.
    Interrupted,
    /// The address is not valid, or the server cannot take its characters.
    Address,
    /// It cannot be decrypted or worded. The log says why.
    Unreadable,
}

/// A mail that is no longer tried.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Dead {
    pub letter: Letter,
    pub fault: Fault,
    pub at_ms: LogTimeMs,
}

/// The mails about all changes up to here have been queued. The only record of its table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Followed(pub Position);

impl Row for Letter {
    type Id = u128;
    const TABLE: Table = Table::Letters;
}

impl Row for Dead {
    type Id = u128;
    const TABLE: Table = Table::DeadLetters;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.at_ms + DEAD_LETTER_MS_KEPT)
    }
}

impl Row for Followed {
    type Id = ();
    const TABLE: Table = Table::LettersFollowed;
}

impl Content {
    /// The booking that the mail is about.
    pub const fn booking(&self) -> Option<BookingId> {
        match *self {
            Self::Booking { id, .. }
            | Self::Payment { id, .. }
            | Self::Step { id, .. }
            | Self::Note { id, .. }
            | Self::AddressChanged { id, .. }
            | Self::Transfer { id, .. }
            | Self::Arrival(id) => Some(id),
            Self::Account(_)
            | Self::Notice(_)
            | Self::SuspectPrice(_)
            | Self::Offer { .. }
            | Self::Decision { .. }
            | Self::PriceFall { .. } => None,
        }
    }

    /// Whether a node that knows only the first rules can read it.
    pub const fn is_of_first_rules(&self) -> bool {
        !matches!(
            self,
            Self::Step { .. }
                | Self::Note { .. }
                | Self::Decision { .. }
                | Self::Booking { event: Event::NoShow | Event::Upgraded, .. }
        )
    }
}

impl Letter {
    pub const fn new(content: Content, queued_ms: LogTimeMs) -> Self {
        Self { content, queued_ms, breaker: None }
    }
}
