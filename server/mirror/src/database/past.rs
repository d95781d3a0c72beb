//! What has left the engine: the sold rooms of past nights, and holds that it has forgotten.
//!
//! **Invariant:** sold rooms equal those of their bookings, even if the mirror lagged when the night
//! was retired, or a no-show was recorded days later.

use std::ops::Range;

use holdfast_engine::{Night, Reader};

use super::Database;
use crate::Error;

impl Database {
    /// Tells the statements of this connection from which nights on the engine has all prices and all
    /// rooms. Returns the former, which is the first night that is not retired.
    pub async fn publish_nights(&self, state: &Reader) -> Result<Night, Error> {
        let (first_night, _) = state.window().unwrap_or_default();
        let first_reported = state.first_reported();
        self.run(&format!(
            "SET holdfast.first_night = '{first_night}'; SET holdfast.first_reported = '{first_reported}'"
        ))
        .await?;
        Ok(first_night)
    }

    /// Counts these retired nights anew, in the tables with this prefix. Reads all bookings.
    pub async fn close_nights(
        &self,
        prefix: &str,
        nights: Range<Night>,
        state: &Reader,
    ) -> Result<(), Error> {
        if nights.is_empty() {
            return Ok(());
        }
        let Range { start: from, end: to } = nights;
        let sold = sold(prefix, &format!("check_in < '{to}' AND sold_until > '{from}'"));
        let add_missing = add_missing(prefix, from.max(state.first_reported())..to);
        self.run(&format!(
            "WITH s AS ({sold}), added AS ({add_missing})
             UPDATE {prefix}inventory t SET held = 0, sold = coalesce(s.sold, 0)
             FROM {prefix}inventory was LEFT JOIN s USING (room_type_id, night)
             WHERE (t.room_type_id, t.night) = (was.room_type_id, was.night)
             AND was.night >= '{from}' AND was.night < '{to}' AND t.night >= '{from}'
             AND t.night < '{to}' AND (was.held, was.sold) <> (0, coalesce(s.sold, 0))"
        ))
        .await
    }

    /// Ends the holds that were live in the tables, and that the staged snapshot no longer has. If the
    /// feed still says how one ended, that follows.
    pub async fn end_forgotten_holds(&self) -> Result<(), Error> {
        self.run(
            "UPDATE holds t SET booking_id = b.id, ended_at = coalesce(b.created_at, t.expires_at),
                 status = CASE WHEN b.id IS NULL THEN 'expired' ELSE 'confirmed' END
             FROM holds was LEFT JOIN stage_bookings b ON b.hold_id = was.id
             WHERE t.id = was.id AND was.ended_at IS NULL
             AND NOT EXISTS (SELECT FROM stage_holds s WHERE s.id = was.id)",
        )
        .await
    }

    /// Deletes the revisions of changes that the engine has lost, because their versions are used again.
    pub async fn drop_lost_revisions(&self) -> Result<(), Error> {
        self.run(
            "DELETE FROM booking_revisions r WHERE NOT EXISTS
             (SELECT FROM bookings b WHERE b.id = r.booking_id AND r.version < b.version)",
        )
        .await
    }

    /// Adds (`+`) or subtracts (`-`) the rooms of these bookings on the nights before `first`.
    pub async fn shift_past(
        &self,
        sign: char,
        ids: &[String],
        first: Night,
        state: &Reader,
    ) -> Result<(), Error> {
        if ids.is_empty() {
            return Ok(());
        }
        let sold = sold("", "booking_id = ANY ($1)");
        let first_added = if sign == '+' { state.first_reported() } else { first };
        let add_missing = add_missing("", first_added..first);
        let shift = format!(
            "WITH s AS ({sold}), added AS ({add_missing})
             UPDATE inventory t SET sold = t.sold {sign} s.sold FROM s
             WHERE (t.room_type_id, t.night) = (s.room_type_id, s.night) AND t.night < '{first}'"
        );
        self.client.execute(&shift, &[&ids]).await?;
        Ok(())
    }
}

fn sold(prefix: &str, items: &str) -> String {
    format!(
        "SELECT room_type_id, check_in + nth AS night, sum(rooms) AS sold
         FROM {prefix}booking_items, generate_series(0, sold_until - check_in - 1) nth
         WHERE {items} GROUP BY 1, 2"
    )
}

/// Gives a row to each of these nights that is sold in `s` and has none, because the engine has no
/// cell for a retired night without rooms. The rest of the statement does not see the new rows.
fn add_missing(prefix: &str, remembered: Range<Night>) -> String {
    let is_among = format!("night >= '{}' AND night < '{}'", remembered.start, remembered.end);
    format!(
        "INSERT INTO {prefix}inventory
             (room_type_id, night, hotel_id, allotment, overbook, blocked, held, sold, closed, out_of_order)
         SELECT room_type_id, night, hotel_id, 0, 0, 0, 0, s.sold, false, 0
         FROM s JOIN {prefix}room_types ON id = room_type_id
         WHERE {is_among} AND NOT EXISTS (SELECT FROM {prefix}inventory
             WHERE (room_type_id, night) = (s.room_type_id, s.night) AND {is_among})"
    )
}
