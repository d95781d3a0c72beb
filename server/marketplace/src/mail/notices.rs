//! The mails that tell people when money or access has moved.
//!
//! They follow from the change feed. **Invariant:** no request makes such a change without its mail.

use std::sync::Arc;

use bincode::{Decode, Encode};
use holdfast_api_types::organisation::Status;
use holdfast_engine::booking::{Booking, Sealed};
use holdfast_engine::ids::{BookingId, HotelId, PartnerId, UserId};
use holdfast_replication::feed::{Change, What};

use super::Mailer;
use super::decisions::Decision;
use super::letter::Content;
use super::page::{Page, Section};
use super::stays::row;
use super::words::Words;
use crate::accounts::tally::Counted;

/// The tags are stored: append only.
#[derive(Debug, Clone, Copy, Encode, Decode)]
enum Subject {
    Password,
    FactorOn,
    FactorOff,
    RecoveryCode,
    Locked,
    OwnRole,
    Team,
    Invitation,
    ApiKey,
    Webhook,
    Payee,
    HotelMoved,
}

#[derive(Debug, Clone, Encode, Decode)]
pub struct Notice {
    subject: Subject,
    hotel: Option<HotelId>,
    /// As the audit trail has them: without secrets or personal data.
    before: Option<String>,
    after: Option<String>,
    to: UserId,
}

impl Mailer {
    pub(super) fn notices(&self, change: &Change) -> Vec<Content> {
        let (noted, to_user, to_owners) = match &change.what {
            What::BookingChanged(it) | What::BookingCheckedIn(it) => {
                let before = it
                    .before
                    .iter()
                    .map(|it| &it.guest)
                    .filter(|old| old.guest != it.after.guest.guest);
                let before = before.map(|old| Sealed {
                    guest: old.guest,
                    key: old.key,
                    bytes: old.bytes.0.clone(),
                });
                return before
                    .map(|before| Content::AddressChanged { id: it.after.id, before })
                    .collect();
            }
            What::UserChanged(it) => match it.action.as_str() {
                "password_changed" | "password_reset" => (it, Some(Subject::Password), None),
                "totp_enabled" => (it, Some(Subject::FactorOn), None),
                "totp_disabled" => (it, Some(Subject::FactorOff), None),
                "recovery_code_used" => (it, Some(Subject::RecoveryCode), None),
                "locked" => (it, Some(Subject::Locked), None),
                // A guest joins an organisation, or begins as an admin, by their own act.
                "role_changed"
                    if it.before.as_deref() == Some("guest")
                        && (change.partner.is_some()
                            || it.subject.parse() == Ok(UserId(change.by.principal))) =>
                {
                    (it, None, Some(Subject::Team))
                }
                "role_changed" | "hotels_changed" => {
                    (it, Some(Subject::OwnRole), Some(Subject::Team))
                }
                _ => return Vec::new(),
            },
            What::InvitationChanged(it) if it.action == "sent" => {
                (it, None, Some(Subject::Invitation))
            }
            What::ApiKeyChanged(it) if it.action == "created" => (it, None, Some(Subject::ApiKey)),
            What::PartnerChanged(it)
                if matches!(&*it.action, "webhook_created" | "webhook_changed") =>
            {
                (it, None, Some(Subject::Webhook))
            }
            What::PaymentNoted(it) if it.action == "configured" => (it, None, Some(Subject::Payee)),
            What::HotelTransferred(it) => (it, None, Some(Subject::HotelMoved)),
            _ => return Vec::new(),
        };
        let user = noted.subject.parse().ok();
        let receiver = noted.after.as_ref().and_then(|id| id.parse::<PartnerId>().ok());
        let owners = change
            .partner
            .into_iter()
            .chain(receiver)
            .flat_map(|it| self.identity.mailed_owners(it));
        let owners = owners.filter(|id| Some(*id) != user).filter_map(|id| Some(id).zip(to_owners));
        let notice = |(to, subject)| Notice {
            subject,
            hotel: change.hotel,
            before: noted.before.clone(),
            after: noted.after.clone(),
            to,
        };
        owners.chain(user.zip(to_user)).map(notice).map(Content::Notice).collect()
    }

    /// The hourly limit of a mail that a stranger can cause, or whose address a stranger may have entered.
    pub(super) fn limit_of(&self, content: &Content) -> Option<Counted> {
        match content {
            Content::AddressChanged { before, .. } => Some(Counted::AddressNotices(before.guest)),
            Content::SuspectPrice(price) => Some(price.limit()),
            // A hotelier can submit and withdraw a change again and again.
            Content::Decision { hotel, decision: Decision::Awaited, owner } => {
                Some(Counted::Notices(hotel.0 ^ owner.0))
            }
            Content::Notice(notice) => {
                let user = self.identity.user(notice.to).ok()?;
                let is_approved = user
                    .affiliation
                    .partner()
                    .is_some_and(|it| self.app.partner_status(it) == Status::Approved);
                (!user.is_verified && !is_approved).then_some(Counted::Notices(user.address))
            }
            _ => None,
        }
    }

    pub(super) fn about_notice(&self, notice: &Notice) -> Option<Page> {
        let (to, words) = self.recipient(notice.to)?;
        let text = match notice.subject {
            Subject::Password => words.t("The password of your account was changed."),
            Subject::FactorOn => words.t("A second factor was added to your account."),
            Subject::FactorOff => words.t("The second factor of your account was removed."),
            Subject::RecoveryCode => words.t("A recovery code of your account was used."),
            Subject::Locked => words.t("Your account was locked."),
            Subject::OwnRole => words.t("Your role, or the hotels that you work for, changed."),
            Subject::Team => words.t("The access of a user to your organisation changed."),
            Subject::Invitation => words.t("Somebody was invited to your organisation."),
            Subject::ApiKey => words.t("An API key was created for your organisation."),
            Subject::Webhook => words.t("A webhook of your organisation was added or changed."),
            Subject::Payee => {
                words.t("A hotel's PromptPay payee or other payment settings changed.")
            }
            Subject::HotelMoved => words.t("A hotel was transferred to or from your organisation."),
        };
        let hotel = notice
            .hotel
            .and_then(|id| self.app.reader().hotel_by_id(id))
            .map(|it| words.name(&it.draft.name));
        let rows = [
            (words.t("Hotel"), hotel),
            (words.t("Before"), notice.before.clone()),
            (words.t("After"), notice.after.clone()),
        ];
        Some(page(
            to,
            words,
            text,
            rows.into_iter().filter_map(|(name, value)| Some(row(name, value?))).collect(),
        ))
    }

    /// It does not name the new address: the old one may have been a stranger's.
    pub(super) fn about_new_address(&self, id: BookingId, before: &Sealed) -> Option<Page> {
        let booking = Booking {
            guest: before.clone().into(),
            ..Arc::unwrap_or_clone(self.app.reader().booking(id)?)
        };
        let (to, words) = self.guest_of(&booking)?;
        let hotel = words.name(&self.app.hotel_of(&booking.terms).ok()?.draft.name);
        let text =
            words.t("Your booking now has another e-mail address. Its mails go there from now on.");
        Some(page(
            to,
            words,
            text,
            vec![row(words.t("Hotel"), hotel), row(words.t("Reference"), id.reference())],
        ))
    }
}

fn page(to: String, words: Words, text: &str, rows: Vec<(String, String)>) -> Page {
    Page {
        to,
        words,
        subject: format!("{}: {text}", words.t("Security notice")),
        text: text.to_owned(),
        code: String::new(),
        sections: Vec::from_iter(
            (!rows.is_empty()).then(|| Section { title: words.t("Details"), rows }),
        ),
        closing: words.t("If you did not expect this, contact the marketplace at once.").to_owned(),
        calendar: None,
    }
}
