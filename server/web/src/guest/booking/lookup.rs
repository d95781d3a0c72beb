//! The way back to a booking without an account: asking for its link, and opening that link.

use holdfast_api_types::principal::Credential;
use holdfast_api_types::visitor::LookupBody;
use holdfast_http::pages::ClientNetwork;

use crate::cookies::Cookie;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/lookup.html")]
struct Page<'a> {
    ctx: &'a PageContext,
}

pub fn router() -> Router {
    Router::new()
        .route("/bookings/find", get(page).post(look_up))
        .route("/bookings/open", get(open))
}

async fn page(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::LookUpBooking).await?;
    ctx.render(&Page { ctx: &ctx })
}

async fn look_up(ctx: PageContext, ClientNetwork(from): ClientNetwork, form: Form) -> Answer {
    ctx.may_anyone(Operation::LookUpBooking).await?;
    let body: LookupBody =
        form.body(json!({"reference": form.text("/reference"), "email": form.text("/email")}))?;
    let (reference, email) = body.check()?;
    ctx.state.privacy.look_up_booking(reference, &email, ctx.language, from).await?;
    ctx.done(
        "/bookings/find?sent=1",
        ctx.t("If a booking has this reference and address, we have mailed you its link."),
    )
}

/// Opening the link does not use it up, because mail programs open links too.
async fn open(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::LookUpBooking).await?;
    ctx.state.catch_up().await?;
    let token: String = ctx.param("token").unwrap_or_default().split_whitespace().collect();
    let found = ctx.state.accounts.verify_visitor(&token).map(|it| it.credential);
    let Ok(Credential::BookingLink { booking, .. }) = found else {
        let problem =
            ctx.own_problem(ctx.t("This link is wrong or has expired. Ask for a new one."));
        return Ok(ctx.refusal_leading_to(problem, "/bookings/find"));
    };
    Ok(ctx.with_token(Cookie::Booking, Some(&token), ctx.see(format!("/bookings/{booking}"))?))
}
