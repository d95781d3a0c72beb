//! Cold: the commands about records that leave memory ([`crate::cold`]). They exist from rules 2
//! on. The records leave without a command, at the end of an entry.

use crate::codec::{Decode, Encode};
use crate::cold::Name;
use crate::hold::Hold;
use crate::limits::{COLD_KEEP, HOLD_TTL_S_DEFAULT, LINE_QUANTITY_MAX};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::state::owners::Kept;

/// The tags are part of the log's format: append only.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Cold {
    /// Sets how many answers of a lane stay in memory, from 1 to [`COLD_KEEP`]. Tests lower it.
    Keep(u32),
    Recall(Box<Recall>),
}

/// Brings a cold hold back into memory, because a command is about to name it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Recall {
    /// Where it was read.
    pub block: u64,
    pub hold: Hold,
}

impl Cold {
    /// Refused as malformed under earlier rules, or with a number out of range.
    pub(crate) fn apply(&self, writer: &mut Writer) -> Outcome {
        match self {
            _ if !writer.shared.has(Feature::ColdRecords) => Code::Malformed.into(),
            Self::Keep(keep) if (1..=COLD_KEEP).contains(keep) => {
                writer.set_cold_keep(*keep);
                Outcome::Done
            }
            Self::Keep(_) => Code::Malformed.into(),
            Self::Recall(recall) => recall.apply(writer),
        }
    }
}

impl Recall {
    /// Refusals in order: malformed, the principal's share, capacity. A hold that is in memory
    /// already, or no longer in that block, is left as it is.
    fn apply(&self, writer: &mut Writer) -> Outcome {
        let terms = &self.hold.terms;
        let mut request = super::Hold::again(terms, HOLD_TTL_S_DEFAULT);
        // Lines that are alike were joined, so one may have more rooms than a request's line.
        for line in &mut request.lines {
            line.quantity = line.quantity.min(LINE_QUANTITY_MAX);
        }
        let is_possible = !self.hold.is_live()
            && terms.check_in < terms.check_out
            && request.is_well_formed(HOLD_TTL_S_DEFAULT);
        let ended_ms = self.hold.ended_ms.filter(|at| is_possible && *at <= writer.now_ms);
        let Some(ended_ms) = ended_ms.filter(|_| terms.hotel.0 < writer.shared.hotels.len()) else {
            return Code::Malformed.into();
        };
        if writer.shared.holds.contains(&terms.id)
            || writer.shared.cold_block(Name::Hold(terms.id)) != Some(self.block)
        {
            return Outcome::Done;
        }
        if let Err(refusal) = writer.check_kept(terms.principal, Kept::Holds) {
            return refusal.into();
        }
        if writer.holds_count >= writer.bounds.holds {
            return Code::CapacityReached.into();
        }
        // From here the command must succeed.
        writer.recall(self.hold.clone(), ended_ms);
        Outcome::Done
    }
}
