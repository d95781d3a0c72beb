//! What has left the engine: the sold rooms of past nights, and holds that it has forgotten.
//!
//! **Invariant:** sold rooms equal those of their bookings, even if the mirror lagged when the night
//! was retired, or a no-show was recorded days later.

use holdfast_engine::Night;

use super::Database;
use crate::Error;

impl Database {
    /// Counts the retired nights `from..to` anew. Reads all bookings.
    pub async fn close_nights(&self, from: Night, to: Night) -> Result<(), Error> {
        if from >= to {
            return Ok(());
        }
        let sold = sold(&format!("check_in < '{to}' AND sold_until > '{from}'"));
        self.run(&format!(
            "UPDATE inventory t SET held = 0, sold = coalesce(s.sold, 0)
             FROM inventory was LEFT JOIN ({sold}) s USING (room_type_id, night)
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
    pub async fn shift_past(&self, sign: char, ids: &[String], first: Night) -> Result<(), Error> {
        if !ids.is_empty() {
            let shift = format!(
                "UPDATE inventory t SET sold = t.sold {sign} s.sold FROM ({}) s
                 WHERE (t.room_type_id, t.night) = (s.room_type_id, s.night)
                 AND t.night < '{first}'",
                sold("booking_id = ANY ($1)"),
            );
            self.client.execute(&shift, &[&ids]).await?;
        }
        Ok(())
    }
}

fn sold(items: &str) -> String {
    format!(
        "SELECT room_type_id, check_in + nth AS night, sum(rooms) AS sold
         FROM booking_items, generate_series(0, sold_until - check_in - 1) nth
         WHERE {items} GROUP BY 1, 2"
    )
}
