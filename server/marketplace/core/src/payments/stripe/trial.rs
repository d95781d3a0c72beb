//! An operator's trial of their own Stripe sandbox, with the requests that bookings make.

use anyhow::{Context, Result, bail};
use holdfast_engine::catalogue::Text;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::stay::Stay;

use super::{METHOD, Stripe, authorise};
use crate::payments::{Authorisation, Charge, Moved, Order, PaymentProvider, Purpose, STEPS};
use crate::{clock, random};

/// Twice Stripe's least amount in baht.
const AMOUNT: Amount = Amount(2_000);

pub async fn run(
    stripe: &Stripe,
    methods: &[&'static str],
    mut say: impl FnMut(&str),
) -> Result<()> {
    for method in methods {
        let stripe = stripe.for_method(method);
        let amounts = if stripe.keeps_card() { &[AMOUNT, Amount::ZERO][..] } else { &[AMOUNT] };
        for amount in amounts {
            let step = format!("opening and closing a Checkout page of {method}");
            open_page(&stripe, *amount).await.with_context(|| format!("{step} has failed"))?;
        }
        say(&format!("Checkout opens and closes for {method}."));
    }
    if methods.contains(&METHOD) {
        pay_by_card(stripe, &mut say).await?;
    }
    for list in ["payment_intents", "refunds", "disputes"] {
        let page = STEPS.call(stripe.background.page(list, &[], None)).await;
        page.with_context(|| format!("reading the list of {list} has failed"))?;
    }
    say("The lists of the daily comparison can be read. Webhooks were not tried.");
    Ok(())
}

async fn open_page(stripe: &Stripe, amount: Amount) -> Result<()> {
    let return_url = Some("https://example.com/".to_owned());
    match STEPS.call(stripe.authorise(&Charge { amount, return_url, ..charge("") })).await? {
        Authorisation::RequiresAction { reference, .. } => {
            Ok(STEPS.call(stripe.cancel(&reference)).await?)
        }
        other => bail!("Stripe's answer is {other:?}"),
    }
}

async fn pay_by_card(stripe: &Stripe, say: &mut impl FnMut(&str)) -> Result<()> {
    let charge = charge("pm_card_visa");
    let answer = STEPS.call(stripe.authorise(&charge)).await.context("paying has failed")?;
    let Authorisation::Granted { reference } = answer else {
        bail!("paying has failed: {answer:?}")
    };
    say(&format!("A test card has authorised 20 baht: {reference}"));
    let first = Order {
        intent: charge.intent,
        step: 0,
        history: None,
        reference: &reference,
        amount: AMOUNT,
        currency: Currency::THB,
    };
    done(STEPS.call(stripe.capture(first)).await).context("the capture has failed")?;
    say("They are captured.");
    let later = STEPS.call(stripe.charge(Order { step: 1, ..first })).await;
    let later = done(later).context("charging the saved card has failed")?;
    say(&format!("The saved card is charged again: {later}"));
    for (step, reference) in [(2, &reference), (3, &later)] {
        let refund = STEPS.call(stripe.refund(Order { step, reference, ..first })).await;
        say(&format!("{reference} is refunded: {}", done(refund).context("a refund has failed")?));
    }
    let payment = STEPS.call(stripe.authorisation(first)).await?;
    let deleted = STEPS.call(authorise::delete_customer(&stripe.background, &payment)).await;
    deleted.context("deleting the card has failed")
}

fn charge(token: &str) -> Charge {
    let now_ms = clock::wall_clock_ms();
    let check_in = LogTimeMs(now_ms).night();
    let hotel = Text { th: "Trial".to_owned(), en: "Trial".to_owned() };
    let stay = Stay { check_in, check_out: check_in.plus(1) };
    Charge {
        intent: ids::mint(now_ms, 0, random::bits()),
        amount: AMOUNT,
        currency: Currency::THB,
        token: token.to_owned(),
        return_url: None,
        purpose: Some(Box::new(Purpose { hotel, stay, reads_thai: false })),
    }
}

fn done(answer: Result<Moved, crate::payments::Unanswered>) -> Result<String> {
    match answer? {
        Moved::Done { reference, .. } => Ok(reference),
        other => bail!("Stripe's answer is {other:?}"),
    }
}
