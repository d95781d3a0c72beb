//! The change of the catalogue, the inventory, a payment or guests' keys that goes with a transaction.

use std::sync::Arc;

use crate::catalogue::{Hotel, HotelStatus};
use crate::codec::{self, Decode, Encode};
use crate::command::{
    AddHotel, AddPartner, AddRatePlan, AddRoomType, Allot, AllotStaged, ChangeHotel,
    ChangeRatePlan, ChangeRoomType, Pay, SetHotelStatus, Steps, Withhold,
};
use crate::ids::{HotelIx, PartnerId};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::registry::{Key, Value};
use crate::rules::Feature;
use crate::state::{Reader, Writer};

/// The tags are part of the log's format: append only. Where a hotel is not as the server read it,
/// the refusal is a version mismatch.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Along {
    AddPartner(AddPartner),
    ChangeHotel(Box<ChangeHotel>),
    SetHotelStatus {
        set: SetHotelStatus,
        version: u32,
    },
    /// Takes a partner's live hotels off sale, which must be exactly these, in order.
    Suspend {
        partner: PartnerId,
        hotels: Vec<HotelIx>,
    },
    /// Puts those of these hotels on sale that are suspended and still belong to the partner.
    Resume {
        partner: PartnerId,
        hotels: Vec<HotelIx>,
    },
    /// Gives a hotel to another partner, even if that exceeds the partner's shares.
    Transfer {
        hotel: HotelIx,
        version: u32,
        to: PartnerId,
    },
    /// Writes ARI lines, and stores the list of their outcomes in the registry: whoever continues
    /// after a crash can still count them.
    Allot {
        allot: Allot,
        /// Must exist.
        outcomes: Key,
    },
    Pay(Box<Pay>),
    /// Destroys those of a guest's keys that have these ids. It is never refused.
    DestroyKeys {
        guest: u128,
        keys: Vec<u128>,
    },
    /// Writes ARI lines if their nights still have this [`Reader::ari_checksum`]. Exists from rules
    /// 2 on.
    AllotIfUnchanged {
        allot: Allot,
        checksum: u64,
    },
    /// This and the following variants exist from rules 2 on.
    AddRoomType(Box<AddRoomType>),
    ChangeRoomType(Box<ChangeRoomType>),
    AddRatePlan(Box<AddRatePlan>),
    ChangeRatePlan(Box<ChangeRatePlan>),
    AllotStaged(Box<AllotStaged>),
    AddHotel(Box<AddHotel>),
    Withhold(Withhold),
    /// Moves these records to the archive.
    Archive(Vec<Key>),
}

impl Along {
    /// What the log must have enabled.
    const fn feature(&self) -> Option<Feature> {
        match self {
            Self::AddRoomType(_)
            | Self::ChangeRoomType(_)
            | Self::AddRatePlan(_)
            | Self::ChangeRatePlan(_)
            | Self::AddHotel(_) => Some(Feature::CatalogueRecords),
            Self::Withhold(_) => Some(Feature::Moderation),
            Self::Archive(_) => Some(Feature::ArchivedRecords),
            Self::AllotIfUnchanged { .. } => Some(Feature::ConditionalEdits),
            Self::AllotStaged(_) => Some(Feature::StagedImports),
            _ => None,
        }
    }

    /// Changes nothing if the outcome is a refusal.
    pub(super) fn run(&self, writer: &mut Writer) -> Outcome {
        if self.feature().is_some_and(|feature| !writer.shared.has(feature)) {
            return Code::Malformed.into();
        }
        match self {
            Self::AddRoomType(add) => add.run(writer),
            Self::ChangeRoomType(change) => change.run(writer),
            Self::AddRatePlan(add) => add.run(writer),
            Self::ChangeRatePlan(change) => change.run(writer),
            Self::AddPartner(add) => add.run(writer),
            Self::AddHotel(add) => add.run(writer),
            Self::Withhold(withhold) => withhold.run(writer),
            Self::Archive(keys) => writer.archive_records(keys),
            Self::Allot { allot, outcomes } => allot_and_record(writer, allot, *outcomes),
            Self::AllotIfUnchanged { allot, checksum } => {
                allot_if_unchanged(writer, allot, *checksum)
            }
            Self::AllotStaged(staged) => staged.run(writer),
            Self::ChangeHotel(change) => change.run(writer),
            Self::Pay(pay) => pay.run(writer),
            Self::DestroyKeys { guest, keys } => {
                writer.destroy_guest_keys(*guest, keys);
                Outcome::Done
            }
            Self::SetHotelStatus { set, version } => match as_read(writer, set.hotel, *version) {
                Ok(_) => set.run(writer),
                Err(code) => code.into(),
            },
            Self::Suspend { partner, hotels } => {
                let live = hotels_in(writer, *partner, HotelStatus::Live);
                if !live.iter().map(|hotel| &hotel.ix).eq(hotels) {
                    return Code::VersionMismatch.into();
                }
                set_all(writer, live, HotelStatus::Suspended)
            }
            Self::Resume { partner, hotels } => {
                let named: std::collections::BTreeSet<_> = hotels.iter().collect();
                let mut suspended = hotels_in(writer, *partner, HotelStatus::Suspended);
                suspended.retain(|hotel| named.contains(&hotel.ix));
                set_all(writer, suspended, HotelStatus::Live)
            }
            &Self::Transfer { hotel, version, to } => match as_read(writer, hotel, version) {
                Ok(hotel) if writer.shared.partners.contains(&to) => transfer(writer, hotel, to),
                Ok(_) => Code::NotFound.into(),
                Err(code) => code.into(),
            },
        }
    }
}

fn allot_and_record(writer: &mut Writer, allot: &Allot, key: Key) -> Outcome {
    if writer.shared.registry().version(key).is_none() {
        return Code::NotFound.into();
    }
    let outcome = allot.apply(writer);
    if let Outcome::Allotted(outcomes) = &outcome {
        let value = Value { bytes: codec::encode(outcomes), expires_ms: None };
        writer.write_registry(&[(key, Some(value))]);
    }
    outcome
}

fn allot_if_unchanged(writer: &mut Writer, allot: &Allot, checksum: u64) -> Outcome {
    let reader = Reader { shared: Arc::clone(&writer.shared) };
    if !allot.fits() {
        return Code::Malformed.into();
    }
    if reader.ari_checksum(&allot.lines) != checksum {
        return Code::VersionMismatch.into();
    }
    allot.apply(writer)
}

fn as_read(writer: &Writer, hotel: HotelIx, version: u32) -> Result<Arc<Hotel>, Code> {
    let hotel = writer.shared.hotels.get_full(hotel.0).ok_or(Code::NotFound)?;
    if hotel.version == version { Ok(hotel) } else { Err(Code::VersionMismatch) }
}

fn hotels_in(writer: &Writer, partner: PartnerId, status: HotelStatus) -> Vec<Arc<Hotel>> {
    let all = writer.hotels_of(partner);
    let all = all.iter().filter_map(|ix| writer.shared.hotels.get_full(ix.0));
    all.filter(|hotel| hotel.status == status).collect()
}

fn set_all(writer: &mut Writer, hotels: Vec<Arc<Hotel>>, status: HotelStatus) -> Outcome {
    for hotel in hotels {
        writer.publish_hotel(Hotel { status, version: hotel.version + 1, ..Hotel::clone(&hotel) });
    }
    Outcome::Done
}

fn transfer(writer: &mut Writer, hotel: Arc<Hotel>, to: PartnerId) -> Outcome {
    if hotel.partner == to {
        return Outcome::Hotel(hotel);
    }
    if let Some(mut list) = writer.shared.partner_hotels.get_mut(&hotel.partner) {
        Arc::make_mut(&mut list).retain(|ix| *ix != hotel.ix);
    }
    writer.partner_hotels(to, hotel.ix);
    writer.move_stock(&hotel, to);
    let changed = Hotel { partner: to, version: hotel.version + 1, ..Hotel::clone(&hotel) };
    let changed = writer.publish_hotel(changed);
    // Earlier quotes may use a promotion of the old partner.
    writer.touch_quotes(&changed.offerings);
    Outcome::Hotel(changed)
}
