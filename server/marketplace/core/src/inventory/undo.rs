//! Undoes an edit of the calendar. The server stores nothing for that: the edit's reply has its
//! inverse as a signed token.
//!
//! **Invariant:** an undo writes only what this server has signed, and only over what it undoes.

use std::sync::Arc;

use holdfast_api_types::calendar::edit::{CalendarUndoView, Field, UNSET};
use holdfast_api_types::calendar::rows::Row;
use holdfast_api_types::error::Error;
use holdfast_api_types::error::calendar::CalendarError;
use holdfast_engine::Feature;
use holdfast_engine::ari::OnConflict;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;

use super::steps::Edit;
use crate::app::{Done, OnBehalfOf};

impl OnBehalfOf<'_> {
    /// Puts back what an edit of this caller has replaced. `hotel` must be the caller's own. It
    /// copies the hotel, so run it away from the threads that serve requests.
    pub async fn undo_calendar_edit(
        self,
        hotel: &Arc<Hotel>,
        token: &str,
    ) -> Result<Done<CalendarUndoView>, Error> {
        let reader = self.app.reader();
        let (mark, inverse) =
            self.read_undo_token(hotel, token).ok_or(CalendarError::UndoInvalid)?;
        let night = inverse.0.first().ok_or(CalendarError::UndoInvalid)?.nights.from;
        let check = || -> Result<(), Error> {
            // What changes nothing overwrites nothing: this may be a retry.
            if mark != inverse.mark(reader) && !inverse.inverse(reader).0.is_empty() {
                return Err(CalendarError::UndoStale.into());
            }
            match self.refusal_on_copy(hotel, inverse.lines(OnConflict::Reject, reader))? {
                Some(refusal) => Err(CalendarError::Refused(refusal).into()),
                None => Ok(()),
            }
        };
        let ((), done) =
            self.write_checked(hotel, inverse.lines(OnConflict::Reject, reader), check).await?;
        let closed_unpriced = !reader.has(Feature::CalendarHistory)
            && inverse.0.iter().any(|step| step.value(Field::Price) == Some(UNSET));
        Ok(done.with(CalendarUndoView { changed: done.made, closed_unpriced, night }))
    }

    /// The inverse of an edit that is not yet written, with the checksum of what it may overwrite.
    pub(super) fn undo_token(self, hotel: &Hotel, edit: &Edit, inverse: &Edit) -> String {
        let mark = inverse.mark_after(edit, self.app.reader());
        self.sign_undo(hotel, &format!("{mark}-{}", inverse.text()))
    }

    fn read_undo_token(self, hotel: &Arc<Hotel>, token: &str) -> Option<(u32, Edit)> {
        let (_, body) = token.split_once('-')?;
        // Hashes are compared in constant time.
        if blake3::hash(self.sign_undo(hotel, body).as_bytes()) != blake3::hash(token.as_bytes()) {
            return None;
        }
        let (mark, text) = body.split_once('-')?;
        Some((mark.parse().ok()?, Edit::parse(text, &Row::all(self.app.reader(), hotel))?))
    }

    fn sign_undo(self, hotel: &Hotel, body: &str) -> String {
        let signed = encode(&("undo", hotel.id, self.principal.user, body));
        format!("{:032x}-{body}", self.app.sealer().digest(&signed))
    }
}
