//! The service layer: every use case, in one folder for each feature.
//!
//! The features on the path of a sale are in `core/`, which is optimised in every build, and are
//! exported from here (ADR 0063). **Invariant:** only this layer builds commands and decides
//! business rules. It reads no request and writes no reply.

pub mod accounts;
mod additions;
pub mod audit;
pub mod calendar_history;
mod hotel_page;
pub mod imports;
mod interrupted;
pub mod limits;
pub mod mail;
pub mod overview;
pub mod photos;
pub mod privacy;
pub mod publishing;
pub mod receipts;
pub mod reports;
pub mod saved_searches;
mod slips;
pub mod webhooks;

use std::ops::Deref;
use std::sync::Arc;

use holdfast_api_types::search::cards::Cards;
pub use holdfast_marketplace_core::*;

use self::accounts::Identity;
use self::audit::Audit;
use self::events::Events;
use self::imports::Imports;
pub use self::mail::Mailer;
use self::overview::Inspector;
use self::payments::provider_webhooks::Inbox;
use self::photos::Media;
use self::privacy::Privacy;
pub use self::webhooks::Webhooks;

/// The services of one node. The binary constructs them.
pub struct Marketplace {
    pub app: App,
    pub accounts: Arc<Identity>,
    pub audit: Audit,
    /// Hotels as search results show them.
    pub cards: Cards,
    /// Availability streams and partners' events.
    pub events: Events,
    pub imports: Arc<Imports>,
    pub inspector: Arc<Inspector>,
    pub mailer: Arc<Mailer>,
    pub photos: Arc<Media>,
    pub privacy: Privacy,
    pub provider_webhooks: Inbox,
    pub webhooks: Arc<Webhooks>,
}

impl Deref for Marketplace {
    type Target = App;

    #[inline]
    fn deref(&self) -> &App {
        &self.app
    }
}
