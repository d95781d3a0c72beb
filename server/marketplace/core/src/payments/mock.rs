//! The test provider: the token of a booking decides what becomes of its payments.
//!
//! It moves no money. The token is part of the reference, so every node gives the same answers.

use std::collections::BTreeSet;
use std::future::{pending, ready};
use std::sync::{Mutex, PoisonError};

use holdfast_engine::money::Amount;
use tokio::time::sleep;

use super::{
    Answer, Authorisation, Charge, Moved, Order, PaymentProvider, Unanswered, intent_text,
};
use crate::limits::{MOCK_LOST_ANSWERS_MAX, MOCK_SLOW};

/// The tokens, without `tok_`.
const OK: &str = "ok";
const DECLINED: &str = "declined";
/// The authorisation is never answered.
const TIMEOUT: &str = "timeout";
/// Every answer takes two seconds.
const SLOW: &str = "slow";
/// The first answer to every call is lost.
const LOST: &str = "lost";
/// Half of the authorisation is captured, and every charge is declined.
const PARTIAL: &str = "partial";
/// The guest's bank disputes the capture.
const DISPUTE: &str = "dispute";

#[derive(Default)]
pub struct Mock {
    /// The calls whose answer was lost: intent, and step unless it is the authorisation.
    lost: Mutex<BTreeSet<(u128, Option<usize>)>>,
}

impl Mock {
    fn answer<T: Send + 'static>(
        &self,
        token: &str,
        call: (u128, Option<usize>),
        answer: T,
    ) -> Answer<'static, T> {
        match token {
            SLOW => Box::pin(async {
                sleep(MOCK_SLOW).await;
                Ok(answer)
            }),
            LOST if self.is_first(call) => {
                Box::pin(ready(Err(Unanswered::Unclear("the answer was lost".to_owned()))))
            }
            _ => Box::pin(ready(Ok(answer))),
        }
    }

    fn is_first(&self, call: (u128, Option<usize>)) -> bool {
        let mut lost = self.lost.lock().unwrap_or_else(PoisonError::into_inner);
        if lost.len() >= MOCK_LOST_ANSWERS_MAX {
            lost.pop_first();
        }
        lost.insert(call)
    }

    fn end(&self, order: Order<'_>, moved: Moved) -> Answer<'static, Moved> {
        self.answer(token_of(order), (order.intent, Some(order.step)), moved)
    }
}

/// References are `mock_pay_…` for `tok_ok`, and otherwise such as `mock_slow_pay_…`.
fn reference(token: &str, intent: u128) -> String {
    let intent = intent_text(intent);
    if token == OK { format!("mock_{intent}") } else { format!("mock_{token}_{intent}") }
}

fn token_of(order: Order<'_>) -> &str {
    order.reference.split('_').nth(1).filter(|word| *word != "pay").unwrap_or(OK)
}

fn whole(order: Order<'_>) -> Moved {
    let reference = format!("{}_{}", reference(token_of(order), order.intent), order.step);
    Moved::Done { reference, amount: order.amount }
}

impl PaymentProvider for Mock {
    fn method(&self) -> &'static str {
        "mock"
    }

    fn knows(&self, token: &str) -> bool {
        let all = [OK, DECLINED, TIMEOUT, SLOW, LOST, PARTIAL, DISPUTE];
        token.strip_prefix("tok_").is_some_and(|word| all.contains(&word))
    }

    fn authorise<'a>(&'a self, charge: &'a Charge) -> Answer<'a, Authorisation> {
        let token = charge.token.strip_prefix("tok_").unwrap_or(DECLINED);
        let answer = match token {
            TIMEOUT => return Box::pin(pending()),
            DECLINED => Authorisation::Declined,
            _ => Authorisation::Granted { reference: reference(token, charge.intent) },
        };
        self.answer(token, (charge.intent, None), answer)
    }

    fn void(&self, _intent: u128) -> Answer<'_, bool> {
        Box::pin(ready(Ok(true)))
    }

    fn capture<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        let moved = match token_of(order) {
            PARTIAL => Moved::Done { reference: String::new(), amount: Amount(order.amount.0 / 2) },
            DISPUTE => Moved::Disputed { dispute: format!("{}_dispute", order.reference) },
            _ => Moved::Done { reference: String::new(), amount: order.amount },
        };
        self.end(order, moved)
    }

    fn charge<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        self.end(order, if token_of(order) == PARTIAL { Moved::Failed } else { whole(order) })
    }

    fn refund<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        self.end(order, whole(order))
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use holdfast_engine::money::Currency;

    use super::*;

    #[test]
    fn a_mock_token_determines_the_result_and_repeated_intents_get_the_same() {
        let mock = Mock::default();
        let answer = |token: &str| {
            let token = token.to_owned();
            let currency = Currency::THB;
            let charge = Charge {
                intent: 7,
                amount: Amount(1),
                currency,
                token,
                return_url: None,
                purpose: None,
            };
            mock.authorise(&charge).now_or_never()
        };
        assert!(matches!(answer("tok_ok"), Some(Ok(Authorisation::Granted { .. }))));
        assert_eq!(answer("tok_ok"), answer("tok_ok"));
        assert_eq!(answer("tok_declined"), Some(Ok(Authorisation::Declined)));
        assert_eq!(answer("tok_timeout"), None);
        assert!(matches!([answer("tok_lost"), answer("tok_lost")], [Some(Err(_)), Some(Ok(_))]));
        assert!(mock.knows("tok_ok") && !mock.knows("tok_visa") && !mock.knows("ok"));
    }
}
