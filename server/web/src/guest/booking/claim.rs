//! "I have paid": a guest's claim of a PromptPay transfer, with the bank's slip.

use futures_util::TryStreamExt;
use holdfast_api_types::payment::claim::check_slip_size;
use holdfast_engine::ids::BookingId;
use holdfast_marketplace::waits;

use crate::form::Upload;
use crate::prelude::*;

pub async fn claim(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may_as_guest(Operation::ClaimTransfer).await?;
    let page = format!("/bookings/{id}?new=1");
    // The hotel may have answered since the page was opened.
    if !ctx.state.on_behalf_of(&caller).may_claim(id) {
        return ctx.see(page);
    }
    let file = match form.file() {
        Ok(upload) => Some(waits::outside(read(upload)).await?),
        Err(_) => None,
    };
    let key = form.key(&caller, &file)?;
    Box::pin(ctx.state.claim_with_slip(&caller, id, file, key)).await?;
    ctx.see(page)
}

async fn read(mut upload: Upload) -> Result<Vec<u8>, Problem> {
    let mut file = Vec::new();
    while let Some(piece) = upload.content.pieces.try_next().await? {
        check_slip_size(file.len() + piece.len())?;
        file.extend_from_slice(&piece);
    }
    Ok(file)
}
