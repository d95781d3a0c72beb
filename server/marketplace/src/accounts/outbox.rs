//! The directory in which a node leaves the mails that it has written, one file `<id>.eml` each.
//!
//! With `[mail]`, they go to the replicated queue instead. A mail that cannot be written is logged
//! and can be requested again; the request does not fail, because that would tell whether an
//! address has an account.

use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::accounts::Identity;
use crate::accounts::limits::{INVITATION_MS, OUTBOX_MAILS_MAX};
use crate::accounts::mail::{Kind, Mail, written_ms};
use crate::accounts::private_file::{aside, if_there, replace};
use crate::accounts::tally::Counted;
use crate::mail::queue_account_mail;
use crate::{App, Error, clock};

pub struct Outbox {
    directory: PathBuf,
    /// Whose queue takes the mails; `None` if they are files.
    pub queue: Option<App>,
    /// The scheme and host to which the files link.
    pub site: Option<String>,
}

impl Identity {
    /// Every mail about an account comes here. Refuses if its recipient has had too many of its kind, whoever caused them.
    pub(crate) async fn send(&self, mail: &Mail<'_>) -> Result<(), Error> {
        self.count_mail(mail.kind, mail.to).await?;
        self.outbox.put(mail).await;
        Ok(())
    }

    /// Takes the same steps, and leaves no mail.
    pub(crate) async fn rehearse(&self, kind: Kind<'_>, to: &str) -> Result<(), Error> {
        self.count_mail(kind, to).await?;
        self.outbox.rehearse().await;
        Ok(())
    }

    async fn count_mail(&self, kind: Kind<'_>, to: &str) -> Result<(), Error> {
        // Anybody can cause these, and all `+tags` of an address reach one reader.
        let ignores_tag = self.app.policy().is_strict
            && matches!(kind, Kind::Verification | Kind::UnapprovedInvitation);
        let address = match (to.split_once('+'), to.rsplit_once('@')) {
            (Some((name, _)), Some((_, domain))) if ignores_tag => {
                self.address(&format!("{name}@{domain}"))
            }
            _ => self.address(to),
        };
        let counted = match kind {
            Kind::Verification => Counted::VerificationMails(address),
            Kind::Reset | Kind::FirstAdmin => Counted::ResetMails(address),
            Kind::Invitation { .. } => Counted::InvitationMails { address, is_approved: true },
            Kind::UnapprovedInvitation => Counted::InvitationMails { address, is_approved: false },
            Kind::Booking => Counted::BookingMails(address),
            Kind::AddressChanged | Kind::WebhookDisabled => Counted::Notices(address),
        };
        self.app.transact(|it| self.count(it, counted)).await.map(drop)
    }
}

impl Outbox {
    pub const fn new(directory: PathBuf) -> Self {
        Self { directory, queue: None, site: None }
    }

    async fn put(&self, mail: &Mail<'_>) {
        if let Some(app) = &self.queue {
            return Box::pin(queue_account_mail(app, mail.id, Some(mail.written()))).await;
        }
        let path = self.directory.join(format!("{:032x}.eml", mail.id));
        let message = mail.message(self.site.as_deref());
        self.report(aside(move || replace(&path, message.as_bytes())).await);
    }

    /// Takes as long as [`Self::put`], and leaves no mail.
    async fn rehearse(&self) {
        if let Some(app) = &self.queue {
            return Box::pin(queue_account_mail(app, 0, None)).await;
        }
        let path = self.directory.join(".rehearsal");
        let work = move || replace(&path, b"\n").and_then(|()| if_there(fs::remove_file(path)));
        self.report(aside(work).await);
    }

    /// Deletes mails whose tokens have expired, and the oldest beyond the limit.
    pub async fn prune(&self) {
        let directory = self.directory.clone();
        let since_ms = clock::wall_clock_ms() - INVITATION_MS;
        self.report(aside(move || if_there(prune(&directory, since_ms, OUTBOX_MAILS_MAX))).await);
    }

    fn report(&self, result: io::Result<()>) {
        if let Err(error) = result {
            tracing::error!(
                %error,
                outbox = %self.directory.display(),
                "the outbox cannot be written: guests and partners get no mails. Check its disk \
                 and permissions"
            );
        }
    }
}

fn prune(directory: &Path, since_ms: u64, most: usize) -> io::Result<()> {
    let with_id = |entry: fs::DirEntry| {
        let id = u128::from_str_radix(entry.file_name().to_str()?.strip_suffix(".eml")?, 16);
        Some((id.ok()?, entry.path()))
    };
    let mut mails: Vec<_> = fs::read_dir(directory)?.flatten().filter_map(with_id).collect();
    mails.sort_unstable();
    let expired = mails.partition_point(|(id, _)| written_ms(*id) < since_ms);
    mails.truncate(expired.max(mails.len().saturating_sub(most)));
    mails.iter().try_for_each(|(_, path)| if_there(fs::remove_file(path)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pruning_keeps_the_newest_mails_and_all_other_files() {
        let dir = tempfile::tempdir().unwrap();
        let mails = [1u128, 2, 3].map(|ms| dir.path().join(format!("{:032x}.eml", ms << 80)));
        let other = dir.path().join("notes.eml");
        mails.iter().chain([&other]).for_each(|path| replace(path, b"").unwrap());
        for (since_ms, most, left) in
            [(1, 3, [true; 3]), (2, 3, [false, true, true]), (2, 1, [false, false, true])]
        {
            prune(dir.path(), since_ms, most).unwrap();
            assert_eq!(mails.each_ref().map(|path| path.exists()), left);
        }
        assert!(other.exists());
    }
}
