//! Turns the file that a guest sends with a claim into the small picture that the hotel sees.
//!
//! **Invariant:** the file itself is never stored, and only who may claim can have one decoded.

use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Idempotency;
use holdfast_engine::ids::BookingId;
use holdfast_images::pixels;

use crate::accounts::tally::{self, Counted};
use crate::limits::{SLIP_SIDE, SLIP_STORED_BYTES_MAX};
use crate::{Done, Error, Marketplace, waits};

impl Marketplace {
    /// The guest says that a PromptPay code is paid, perhaps with the file of the bank's slip.
    pub async fn claim_with_slip(
        &self,
        caller: &Principal,
        id: BookingId,
        file: Option<Vec<u8>>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let slip = async {
            let Some(file) = file else { return Ok(None) };
            self.shrink_slip(id, file).await.map(Some)
        };
        self.on_behalf_of(caller).claim_transfer(id, slip, key).await
    }

    async fn shrink_slip(&self, id: BookingId, file: Vec<u8>) -> Result<Vec<u8>, Error> {
        self.transact(|it| tally::count(&self.app, it, Counted::Slips(id))).await?;
        let shrink = move || pixels::small_copy(file, SLIP_SIDE, SLIP_STORED_BYTES_MAX);
        let webp = waits::outside(self.photos.decode(shrink)).await?;
        let detail = "must be a whole picture in JPEG, PNG or WebP; send a screenshot of the slip";
        webp.map_err(|_| Problem::field("/slip", "field.invalid", detail).of_request().into())
    }
}
