//! Random traffic for cold records: few answers stay in memory, and cold holds are recalled.

use holdfast_engine::cold::Name;
use holdfast_engine::command::{Cold, Confirm, Recall, Release};
use holdfast_engine::ids::HoldId;
use holdfast_engine::limits::COLD_KEEP;
use holdfast_engine::money::Amount;
use holdfast_engine::{Reader, Verb};

use super::{Dice, ServerTraffic, Traffic};

impl ServerTraffic {
    pub(super) fn cold_request(&mut self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        match dice.below(8) {
            0..2 => {
                let keep = dice.of(&[1, 1, 2, 4, COLD_KEEP, COLD_KEEP, 0, COLD_KEEP + 1]);
                Some(vec![Verb::Cold(Cold::Keep(keep))])
            }
            // A hold that is in memory, and perhaps even live.
            2 => {
                let hold = reader.hold(self.base.some_hold(dice, reader))?;
                Some(vec![Verb::Cold(Cold::Recall(Box::new(Recall { block: u64::MAX, hold })))])
            }
            _ => self.use_cold_hold(dice, reader),
        }
    }

    /// A command meets a cold hold, which is recalled, and the command is sent again. A second
    /// recall that comes late must not undo it.
    fn use_cold_hold(&mut self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        let newest = self.base.holds.iter().rev();
        let mut recall = newest.filter_map(|&id| recall_of(reader, id)).nth(dice.below(3))?;
        if dice.one_in(8) {
            recall.block = u64::MAX;
        }
        let hold = recall.hold.terms.id;
        let verb = if dice.one_in(3) {
            Verb::Release(Release { hold, principal: Traffic::asker(dice) })
        } else {
            let confirm = self.confirmation(dice, hold, recall.hold.terms.total.0);
            Verb::Confirm(Confirm { revive: true, expected_total: Some(Amount::MAX), ..confirm })
        };
        let recall = Verb::Cold(Cold::Recall(Box::new(recall)));
        Some(vec![verb.clone(), recall.clone(), verb, recall])
    }
}

fn recall_of(reader: &Reader, id: HoldId) -> Option<Recall> {
    let block = reader.cold_block(Name::Hold(id))?;
    let hold = reader.cold_row(block, Name::Hold(id))?.into_hold()?;
    Some(Recall { block, hold })
}
