//! What each node does about erasures by itself: it deletes its own files of mails, and after a
//! restore it applies the erasures that the backup's state lacks.
//!
//! **Invariant:** the list of a restore is deleted only when the state has all of it.

use std::io;

use tokio::time::sleep;

use crate::accounts::private_file::aside;
use crate::erasure::{Erasure, List, PENDING_FILE};
use crate::privacy::Privacy;
use crate::privacy::limits::{ERASED_FILES_AGAIN_AFTER, ERASURES_LOOK_EVERY};
use crate::registry::Table;
use crate::{Error, clock};

impl Privacy {
    /// Returns when the state has every erasure that a restore has listed; waits for a leader if
    /// necessary. Fails if the list cannot be read or deleted.
    pub async fn apply_restored(&self) -> io::Result<()> {
        let path = self.data_dir.join(PENDING_FILE);
        let bytes = match std::fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            bytes => bytes?,
        };
        let list = List::from_bytes(&bytes).ok_or(io::ErrorKind::InvalidData)?;
        while let Err(error) = self.apply(&list).await {
            tracing::warn!(
                ?error,
                "the erasures made since the backup are not applied yet: this node serves no \
                 guests until they are. Check that a majority of the voters is up and connected"
            );
            sleep(ERASURES_LOOK_EVERY).await;
        }
        tracing::info!(erasures = list.erasures.len(), "the restored state has all erasures");
        std::fs::remove_file(path)
    }

    async fn apply(&self, list: &List) -> Result<(), Error> {
        self.app.catch_up().await?;
        for (id, erasure) in &list.erasures {
            if !self.app.has_row::<Erasure>(*id) {
                self.erase_again(*id, erasure).await?;
            }
        }
        Ok(())
    }

    /// Until the node stops: deletes its files of mails after each erasure, and at its start.
    pub async fn keep_up(self) {
        let mut seen = 0;
        let mut again_at = None;
        loop {
            let count = self.app.reader().registry().count(Table::Erasures as u8);
            if count != seen || again_at.is_some_and(|at| at <= clock::timer()) {
                let is_done = self.erase_files().await && count == seen;
                again_at = (!is_done).then(|| clock::timer() + ERASED_FILES_AGAIN_AFTER);
                seen = count;
            }
            sleep(ERASURES_LOOK_EVERY).await;
        }
    }

    async fn erase_files(&self) -> bool {
        let mailer = self.mailer.clone();
        let erased = aside(move || mailer.erase_files()).await;
        if let Err(error) = &erased {
            tracing::error!(
                %error,
                "mails to erased people cannot be deleted, which is tried again: this node's files \
                 still name those guests. Check the disk and permissions of the mail directory"
            );
        }
        erased.is_ok()
    }
}
