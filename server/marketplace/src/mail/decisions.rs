//! The mails that tell a hotel's owners what an admin has decided, and the admins what waits for that.

use bincode::{Decode, Encode};
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::{HotelId, RoomTypeId, UserId};
use holdfast_replication::feed::What;

use super::Mailer;
use super::page::{Page, Section};
use super::stays::{closing, row};

/// The tags are stored: append only.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Decision {
    Approved,
    Suspended,
    /// A new hotel, or a change of its listing.
    Returned {
        reason: String,
    },
    /// A room type, or else a photo.
    TakenDown {
        room_type: Option<RoomTypeId>,
        reason: String,
    },
    /// To an admin: a hotel, or a change of its listing, is submitted. Needs
    /// [`holdfast_engine::Feature::IssuerAccounts`].
    Awaited,
}

impl Decision {
    pub(super) fn of(what: &What) -> Option<Self> {
        match what {
            What::HotelStatusChanged(it) => match it.after.status {
                HotelStatus::Live => Some(Self::Approved),
                HotelStatus::Suspended => Some(Self::Suspended),
                HotelStatus::Pending => Some(Self::Awaited),
                HotelStatus::Draft => None,
            },
            What::ModerationChanged(it) if it.action == "proposed" => Some(Self::Awaited),
            What::ModerationChanged(it) => match (it.action.as_str(), it.after.clone()?) {
                ("returned", reason) => Some(Self::Returned { reason }),
                ("taken_down", reason) => {
                    Some(Self::TakenDown { room_type: it.subject.parse().ok(), reason })
                }
                _ => None,
            },
            _ => None,
        }
    }
}

impl Mailer {
    pub(super) fn about_decision(
        &self,
        hotel: HotelId,
        decision: &Decision,
        owner: UserId,
    ) -> Option<Page> {
        let (to, words) = self.recipient(owner)?;
        let name = words.name(&self.app.reader().hotel_by_id(hotel)?.draft.name);
        let mut rows = vec![row(words.t("Hotel"), name.clone())];
        let (title, text) = match decision {
            Decision::Approved => (words.t("Hotel approved"), words.t("Your hotel is on sale. Guests can find and book it.")),
            Decision::Awaited => (words.t("Please review"), words.t("A hotel, or a change of its listing, waits for your approval.")),
            Decision::Suspended => (words.t("Hotel suspended"), words.t("Your hotel is off sale. Its bookings remain valid. Contact the marketplace.")),
            Decision::Returned { .. } => (words.t("Please correct"), words.t("The marketplace has returned what you submitted. Correct it, and submit it again.")),
            Decision::TakenDown { room_type: None, .. } => (words.t("Photo taken down"), words.t("Guests no longer see one of your photos. The portal shows which.")),
            Decision::TakenDown { room_type: Some(id), .. } => {
                let room_type = self.app.reader().room_type_by_id(*id)?;
                rows.push(row(words.t("Room type"), words.name(&room_type.draft.name)));
                (words.t("Room type taken down"), words.t("This room type is off sale. Correct it, and the marketplace looks at it again."))
            }
        };
        if let Decision::Returned { reason } | Decision::TakenDown { reason, .. } = decision {
            rows.push(row(words.t("Reason"), reason.clone()));
        }
        Some(Page {
            to,
            words,
            subject: format!("{title}: {name}"),
            text: text.to_owned(),
            code: String::new(),
            sections: vec![Section { title: words.t("Details"), rows }],
            closing: match decision {
                Decision::Awaited => {
                    words.t("You get this mail as an admin of the marketplace.").to_owned()
                }
                _ => closing(words, true),
            },
            calendar: None,
        })
    }
}
