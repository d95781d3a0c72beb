//! What readers see: calendars, catalogue and live tables, all readable while the writer writes.

use std::hash::RandomState;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwap;
use dashmap::DashMap;

use super::arrivals::Arrivals;
use super::booking_table::BookingTable;
use super::bounds::Bounds;
use super::cooling::ColdIndex;
use super::directory::Directory;
use super::guest_keys::GuestKeys;
use super::history::History;
use super::keys::Keys;
use super::listing::{Booker, Listing};
use super::lookups::Lookups;
use super::promos::Codes;
use super::registry::Registry;
use super::usage::Usages;
use super::versions::Versions;
use crate::admission::escrow::{Escrow, Leases};
use crate::archive::OldRecord;
use crate::block::Block;
use crate::booking::Booking;
use crate::catalogue::{Hotel, Partner, RatePlan, RoomType, TaxProfile};
use crate::civil::{LogTimeMs, Night};
use crate::command::Genesis;
use crate::hash::BuildFolded;
use crate::hold::{Hold, Record};
use crate::ids::{
    BlockId, BookingId, HoldId, HotelIx, PartnerId, PromoId, RatePlanIx, RoomTypeIx, WaitId,
};
use crate::inventory::{OutOfOrder, Rows};
use crate::limits::{HOTELS_CEILING, RATE_PLANS_CEILING, ROOM_TYPES_CEILING};
use crate::promo::Promo;
use crate::quote::Taxes;
use crate::quote::tax;
use crate::rates::{Overlays, PackedRate};
use crate::search::{Places, Summaries};
use crate::storage::{Ids, Marked, Marks, Slots, Table};
use crate::sync::{AtomicU32, AtomicU64, AtomicUsize, Mutex};
use crate::version::Able;
use crate::waitlist::Entry;

/// A small table, derived from others, that doors read while apply writes it.
pub type Live<K, V> = DashMap<K, V, BuildFolded>;

/// A table that every search uses. Lookups take no lock.
pub type Names<K, V> = papaya::HashMap<K, V, BuildFolded>;

/// The readable state. Only the [`super::Writer`] changes it.
pub struct Shared {
    settings: OnceLock<Genesis>,
    pub(crate) versions: Versions,
    applied_index: AtomicU64,
    begun_index: AtomicU64,
    log_time_ms: AtomicU64,
    next_expiry_ms: AtomicU64,
    next_block_release_ms: AtomicU64,
    /// [`NO_NIGHT`] if no booking is in memory.
    first_check_out: AtomicU32,
    /// The first night that can be written and the one after the last, packed `first << 16 | end`.
    window: AtomicU64,
    pub(crate) cells: Rows<AtomicU64>,
    pub(crate) rates: Rows<PackedRate>,
    pub(crate) overlays: Overlays,
    pub(crate) out_of_order: Table<RoomTypeIx, OutOfOrder>,
    pub(crate) history: History,
    pub(crate) escrow: Arc<Escrow>,
    pub(crate) leases: Leases,
    quote_versions: Marks,
    promised_at: Marks,
    earliest_expiries: Marks,
    taxes: ArcSwap<tax::Table>,
    tax_version: AtomicU32,
    pub(crate) partners: Table<PartnerId, Arc<Partner>>,
    pub(crate) partner_hotels: Live<PartnerId, Arc<Vec<HotelIx>>>,
    pub(crate) hotels: Slots<Hotel>,
    pub(crate) room_types: Slots<RoomType>,
    pub(crate) rate_plans: Slots<RatePlan>,
    pub(crate) hotel_ids: Ids,
    pub(crate) room_type_ids: Ids,
    pub(crate) rate_plan_ids: Ids,
    pub(crate) directory: Mutex<Directory>,
    pub(crate) lookups: Lookups,
    /// The writer captures it.
    pub(super) usage: Arc<Usages>,
    pub(crate) references_count: AtomicUsize,
    pub(crate) places: Places,
    pub(crate) summaries: Summaries,
    pub(crate) holds: Table<HoldId, Record>,
    pub(crate) bookings: BookingTable,
    pub(crate) bookings_of: Table<Booker, Listing>,
    pub(crate) arrivals: Arrivals,
    /// Archived bookings that the archive has not confirmed yet.
    pub(crate) leaving: Live<BookingId, Arc<Booking>>,
    pub(crate) leaving_records: Live<crate::registry::Key, Arc<OldRecord>>,
    pub(crate) keys: Keys,
    pub(crate) cold: ColdIndex,
    /// See [`Self::may_have_legacy_keys`]: the log time at which that ends, or 0 afterwards.
    pub(super) legacy_keys_until: AtomicU64,
    pub(crate) guest_keys: GuestKeys,
    /// Hashed with a secret, because partners choose the names.
    pub(crate) sources: Table<(PartnerId, String), u64, RandomState>,
    pub(crate) blocks: Table<BlockId, Block>,
    pub(crate) blocks_of: Table<HotelIx, Vec<BlockId>>,
    pub(crate) waitlist: Table<WaitId, Arc<Entry>>,
    pub(crate) promos: Table<PromoId, Promo>,
    pub(crate) promo_codes: Live<PartnerId, Codes>,
    pub(crate) registry: Registry,
}

/// Stands for "no night".
const NO_NIGHT: u32 = u32::MAX;

impl Shared {
    pub(super) fn new(bounds: &Bounds, able: &Able) -> Self {
        let escrow = Arc::new(Escrow::new(ROOM_TYPES_CEILING));
        Self {
            settings: OnceLock::new(),
            versions: Versions::new(able),
            applied_index: AtomicU64::new(0),
            begun_index: AtomicU64::new(0),
            log_time_ms: AtomicU64::new(0),
            next_expiry_ms: AtomicU64::new(u64::MAX),
            next_block_release_ms: AtomicU64::new(u64::MAX),
            first_check_out: AtomicU32::new(NO_NIGHT),
            window: AtomicU64::new(0),
            cells: Rows::new(ROOM_TYPES_CEILING),
            rates: Rows::new(RATE_PLANS_CEILING),
            overlays: Overlays::new(RATE_PLANS_CEILING, bounds.overlay_nights),
            out_of_order: Table::default(),
            history: History::default(),
            leases: Leases::of(&escrow),
            escrow,
            quote_versions: Marks::new(RATE_PLANS_CEILING),
            promised_at: Marks::new(ROOM_TYPES_CEILING),
            earliest_expiries: Marks::new(HOTELS_CEILING),
            taxes: ArcSwap::default(),
            tax_version: AtomicU32::new(tax::Table::default().version()),
            partners: Table::default(),
            partner_hotels: Live::default(),
            hotels: Slots::new(HOTELS_CEILING),
            room_types: Slots::new(ROOM_TYPES_CEILING),
            rate_plans: Slots::new(RATE_PLANS_CEILING),
            hotel_ids: Ids::default(),
            room_type_ids: Ids::default(),
            rate_plan_ids: Ids::default(),
            directory: Mutex::default(),
            lookups: Lookups::default(),
            usage: Arc::default(),
            references_count: AtomicUsize::new(0),
            places: Places::default(),
            summaries: Summaries::default(),
            holds: Table::default(),
            bookings: BookingTable::default(),
            bookings_of: Table::default(),
            arrivals: Arrivals::default(),
            leaving: Live::default(),
            leaving_records: Live::default(),
            keys: Keys::default(),
            cold: ColdIndex::default(),
            legacy_keys_until: AtomicU64::new(0),
            guest_keys: GuestKeys::default(),
            sources: Table::default(),
            blocks: Table::default(),
            blocks_of: Table::default(),
            waitlist: Table::default(),
            promos: Table::default(),
            promo_codes: Live::default(),
            registry: Registry::default(),
        }
    }

    /// The settings of the deployment; `None` before its first command.
    #[must_use]
    pub fn settings(&self) -> Option<Genesis> {
        self.settings.get().copied()
    }

    pub(crate) fn configure(&self, settings: Genesis) {
        self.cells.set_horizon(settings.horizon_nights);
        self.rates.set_horizon(settings.horizon_nights);
        self.escrow.set_horizon(settings.horizon_nights);
        self.summaries.set_horizon(settings.horizon_nights);
        self.settings.get_or_init(|| settings);
    }

    /// First night kept and first night beyond the horizon; `None` before the first command.
    #[must_use]
    #[allow(clippy::cast_possible_truncation)] // Two packed 16-bit halves.
    pub fn window(&self) -> Option<(Night, Night)> {
        // Acquire: pairs with the Release in `set_window`: the window's slots are ready by then.
        match self.window.load(Ordering::Acquire) {
            0 => None,
            packed => Some((Night((packed >> 16) as u16), Night(packed as u16))),
        }
    }

    pub(crate) fn set_window(&self, first: Night, end: Night) {
        // Release: pairs with the Acquire in `window`.
        self.window.store(u64::from(first.0) << 16 | u64::from(end.0), Ordering::Release);
    }

    /// Index of the last applied entry; 0 before any.
    #[must_use]
    pub fn applied_index(&self) -> u64 {
        // Acquire: pairs with the Release in `publish`: the state is at least as new as the index.
        self.applied_index.load(Ordering::Acquire)
    }

    /// What was read before this call has no change of a later entry.
    #[must_use]
    pub fn begun_index(&self) -> u64 {
        // Relaxed: the Acquire that saw a change of an entry has ordered this load after its beginning.
        self.begun_index.load(Ordering::Relaxed).max(self.applied_index())
    }

    pub(super) fn begin_entry(&self, index: u64) {
        // Relaxed: the Release of each change publishes it.
        self.begun_index.store(index, Ordering::Relaxed);
    }

    /// Log time as of the last entry, in milliseconds; 0 before any.
    #[must_use]
    pub fn log_time_ms(&self) -> LogTimeMs {
        // Acquire: as in `applied_index`.
        LogTimeMs(self.log_time_ms.load(Ordering::Acquire))
    }

    /// No hold expires and no block is released automatically before this instant;
    /// [`LogTimeMs::MAX`] if there are none.
    #[must_use]
    pub fn next_expiry_ms(&self) -> LogTimeMs {
        // Relaxed: a hint for the proposer.
        LogTimeMs(self.next_expiry_ms.load(Ordering::Relaxed)).min(self.next_block_release_ms())
    }

    /// No block is released automatically before this instant; [`LogTimeMs::MAX`] if none will be.
    #[must_use]
    pub fn next_block_release_ms(&self) -> LogTimeMs {
        // Relaxed: a hint for the proposer and for admission.
        LogTimeMs(self.next_block_release_ms.load(Ordering::Relaxed))
    }

    pub(super) fn publish_block_release(&self, at: Option<LogTimeMs>) {
        // Relaxed: a hint.
        self.next_block_release_ms.store(at.unwrap_or(LogTimeMs::MAX).0, Ordering::Relaxed);
    }

    /// Whether a booking in memory checked out `days` or more before the first night kept: an
    /// [`crate::command::Archive`] would archive it.
    #[must_use]
    pub fn archive_is_due(&self, days: u16) -> bool {
        // Relaxed: a hint for the proposer.
        let first = self.first_check_out.load(Ordering::Relaxed);
        first != NO_NIGHT
            && self.window().is_some_and(|(kept, _)| first + u32::from(days) <= u32::from(kept.0))
    }

    pub(super) fn publish_check_out(&self, first: Option<Night>) {
        let first = first.map_or(NO_NIGHT, |night| u32::from(night.0));
        // Relaxed: a hint.
        self.first_check_out.store(first, Ordering::Relaxed);
    }

    pub(super) fn publish(&self, index: u64, now: LogTimeMs, next_expiry: Option<LogTimeMs>) {
        // Relaxed: a hint.
        self.next_expiry_ms.store(next_expiry.unwrap_or(LogTimeMs::MAX).0, Ordering::Relaxed);
        // Release: pairs with the Acquires above.
        self.log_time_ms.store(now.0, Ordering::Release);
        self.applied_index.store(index, Ordering::Release);
    }

    /// The version of everything that the plan's quotes depend on.
    #[must_use]
    #[allow(clippy::cast_possible_truncation)] // Compared for equality only; wrapping takes 2³² writes.
    pub fn quote_version(&self, rate_plan: RatePlanIx) -> u32 {
        self.quote_versions.get(rate_plan.0) as u32
    }

    pub(crate) fn bump_quote_version(&self, rate_plan: RatePlanIx) {
        self.quote_versions.set(rate_plan.0, self.quote_versions.get(rate_plan.0) + 1);
    }

    /// The current tax table.
    #[must_use]
    pub fn taxes(&self) -> Arc<tax::Table> {
        self.taxes.load_full()
    }

    /// The version of the tax table that new quotes use.
    #[must_use]
    pub fn tax_version(&self) -> u32 {
        // Acquire: pairs with the Release in `set_taxes`: the table is not older than the version.
        self.tax_version.load(Ordering::Acquire)
    }

    pub(crate) fn set_taxes(&self, table: Arc<tax::Table>) {
        let version = table.version();
        self.taxes.store(table);
        // Release, after the table: a quote made in between has the old version and is made again.
        self.tax_version.store(version, Ordering::Release);
    }

    /// What a hotel adds to its price for a supply on a night, by the current tax table.
    #[must_use]
    pub fn taxes_of(&self, hotel: &Hotel, supply: Night) -> Taxes {
        let draft = &hotel.draft;
        self.taxes.load().now(draft.province, supply).under(draft.tax_profile)
    }

    /// The same by an earlier version of the table, which a hold was priced with.
    #[must_use]
    pub fn taxes_at(&self, version: u32, hotel: &Hotel, supply: Night) -> Taxes {
        let draft = &hotel.draft;
        self.taxes_by(version, draft.province, draft.tax_profile, supply)
    }

    /// The same for a province and a hotel's tax profile.
    #[must_use]
    pub fn taxes_by(
        &self,
        version: u32,
        province: u8,
        profile: TaxProfile,
        supply: Night,
    ) -> Taxes {
        self.taxes.load().at(version, province, supply).under(profile)
    }

    /// Prefetches the numbers that a hold reads of its hotel, or that one of its lines reads.
    pub(super) fn prefetch_marks(&self, hotel: HotelIx, line: Option<(RoomTypeIx, RatePlanIx)>) {
        match line {
            None => self.earliest_expiries.prefetch(hotel.0),
            Some((room_type, rate_plan)) => {
                self.promised_at.prefetch(room_type.0);
                self.quote_versions.prefetch(rate_plan.0);
            }
        }
    }

    /// Log index at which rooms of the type were last held, sold, blocked or returned; 0 if never.
    #[must_use]
    pub fn promised_at(&self, room_type: RoomTypeIx) -> u64 {
        self.promised_at.get(room_type.0)
    }

    pub(crate) fn mark_promised(&self, room_type: RoomTypeIx, index: u64) {
        self.promised_at.set(room_type.0, index);
    }

    /// No hold of the hotel is due before this instant; [`LogTimeMs::MAX`] if it has none.
    #[must_use]
    pub fn earliest_expiry(&self, hotel: HotelIx) -> LogTimeMs {
        match self.earliest_expiries.get(hotel.0) {
            0 => LogTimeMs::MAX,
            at => LogTimeMs(at),
        }
    }

    pub(crate) fn set_earliest_expiry(&self, hotel: HotelIx, at: Option<LogTimeMs>) {
        self.earliest_expiries.set(hotel.0, at.unwrap_or_default().0);
    }

    /// A hold in its current state.
    #[must_use]
    pub fn hold(&self, id: HoldId) -> Option<Hold> {
        self.holds.look(&id, Record::unpack)
    }

    /// Whether a hold is live and has this expiry.
    pub(crate) fn stands(&self, hold: HoldId, at: LogTimeMs) -> bool {
        let is_so = |hold: &Record| hold.live_until() == Some(at);
        self.holds.look(&hold, is_so) == Some(true)
    }

    /// What a capture marks. No `..`: a new table must be named here, or this does not compile.
    pub(super) fn marked(&self) -> Vec<&dyn Marked> {
        let Self {
            // In the capture's head.
            settings: _,
            versions: _,
            applied_index: _,
            begun_index: _,
            log_time_ms: _,
            window: _,
            taxes: _,
            tax_version: _,
            // Copied at the mark.
            quote_versions: _,
            promised_at: _,
            // Derived from the records.
            next_expiry_ms: _,
            next_block_release_ms: _,
            earliest_expiries: _,
            partner_hotels: _,
            promo_codes: _,
            arrivals: _,
            first_check_out: _,
            hotel_ids: _,
            room_type_ids: _,
            rate_plan_ids: _,
            directory: _,
            lookups: _,
            usage: _,
            references_count: _,
            places: _,
            summaries: _,
            // Derived from the blocks, which the writer captures or files have.
            cold: _,
            // A loaded state assumes the worst.
            legacy_keys_until: _,
            // Not part of the state: the archive has it, or will.
            leaving: _,
            leaving_records: _,
            // Not part of the state.
            escrow: _,
            leases: _,
            cells,
            rates,
            overlays,
            out_of_order,
            history,
            partners,
            hotels,
            room_types,
            rate_plans,
            holds,
            bookings,
            bookings_of,
            keys,
            guest_keys,
            sources,
            blocks,
            blocks_of,
            waitlist,
            promos,
            registry,
        } = self;
        let catalogue: [&dyn Marked; 8] =
            [cells, rates, overlays, partners, hotels, room_types, rate_plans, &registry.records];
        let stays: [&dyn Marked; 10] = [
            holds,
            &bookings.records,
            bookings_of,
            keys,
            guest_keys,
            sources,
            blocks,
            blocks_of,
            waitlist,
            promos,
        ];
        let reports: [&dyn Marked; 3] = [out_of_order, &history.nights, &history.revisions];
        catalogue.into_iter().chain(stays).chain(reports).collect()
    }

    /// The quote versions of all plans, by position.
    pub(super) fn quote_versions_now(&self) -> Vec<u64> {
        (0..self.rate_plans.len()).map(|at| self.quote_versions.get(at)).collect()
    }

    pub(super) fn set_quote_version(&self, rate_plan: RatePlanIx, version: u64) {
        self.quote_versions.set(rate_plan.0, version);
    }

    /// [`Self::promised_at`] of all room types, by position.
    pub(super) fn promised_at_now(&self) -> Vec<u64> {
        (0..self.room_types.len()).map(|at| self.promised_at.get(at)).collect()
    }

    pub(crate) fn grow_room_type(&self, at: u32) -> bool {
        self.cells.grow(at) && self.escrow.grow(at)
    }

    pub(crate) fn grow_rate_plan(&self, at: u32) -> bool {
        self.rates.grow(at)
    }
}

impl std::fmt::Debug for Shared {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Shared")
            .field("applied_index", &self.applied_index())
            .field("hotels", &self.hotels)
            .finish_non_exhaustive()
    }
}
