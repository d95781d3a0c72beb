//! Frees what a guest who can no longer book keeps off sale.

use holdfast_api_types::error::Error;
use holdfast_engine::command::{LeaveWaitlist, Release};
use holdfast_engine::ids::UserId;
use holdfast_engine::waitlist::Status;
use holdfast_engine::{Command, Principal, Verb};

use crate::app::App;

impl App {
    /// Ends the guest's waitlist entries and holds, except a hold whose payment has begun.
    pub async fn withdraw_guest(&self, guest: UserId) -> Result<(), Error> {
        let principal = Principal::Guest(guest.0);
        // The waiting entries first, or they would be offered the rooms that come free.
        let mut entries = self.reader().waitlist_entries_by(principal);
        entries.sort_by_key(|entry| entry.status != Status::Waiting);
        let open = entries.iter().filter(|entry| entry.is_open());
        let mut verbs: Vec<_> = open
            .map(|entry| Verb::LeaveWaitlist(LeaveWaitlist { id: entry.id, principal }))
            .collect();
        let holds = self.reader().holds_of(guest);
        verbs.extend(holds.into_iter().map(|hold| Verb::Release(Release { hold, principal })));
        for verb in verbs {
            match self.submit(Command::plain(verb), None).await {
                Ok(_) | Err(Error::Refused(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}
