//! The rooms of a booking, and the laws of changes in docs/guides/changes.md.
//!
//! Days are those of January 2027, where today is the 10th. Amounts are in satang.

mod giving_up;
mod prices;
mod requests;
mod sequences;
mod staff;

use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, merged};
use crate::guest::who_pays::amounts;

/// The room type for 1,000 baht a night.
const TWIN: usize = 0;
/// The room type for 2,500 baht a night.
const SUITE: usize = 1;

/// The two ways to ask for a change, which must give the same result.
#[derive(Debug, Clone, Copy)]
enum Route {
    Lines,
    Rooms,
}

const ROUTES: [Route; 2] = [Route::Lines, Route::Rooms];

impl Route {
    /// Changes these fields of a booking's only room. `options` are further fields of the body.
    async fn change(self, caller: &Caller, path: &str, fields: &Value, options: &Value) -> Answer {
        let (path, body) = match self {
            Self::Lines => {
                let booking = caller.get(path).await.expect(200).body;
                (path.to_owned(), json!({"lines": [merged(&booking["lines"][0], fields)]}))
            }
            Self::Rooms => (format!("{path}/rooms/1"), fields.clone()),
        };
        caller.patch(&path, &merged(&body, options)).await
    }

    /// Gives up the room with this number, so that the lines `left` remain.
    async fn give_up(self, caller: &Caller, path: &str, number: u16, left: &[Value]) -> Answer {
        match self {
            Self::Lines => caller.patch(path, &json!({"lines": left})).await,
            Self::Rooms => caller.delete(&format!("{path}/rooms/{number}")).await,
        }
    }
}

/// A hotel with five twins and five suites. Cancelling is free until a week before the arrival.
struct Resort<'a> {
    app: &'a TestNode,
    hotel: Hotel,
    guest: Caller,
    desk: Caller,
    seq: u32,
}

impl<'a> Resort<'a> {
    async fn open(app: &'a TestNode) -> Self {
        let name = format!("Resort-{}", holdfast_server::random::bits());
        let hotel = Box::pin(app.hotel(&name, (2, 5), |_| {})).await;
        let mut resort =
            Self { app, hotel, guest: app.guest("ann"), desk: app.partner("chain"), seq: 0 };
        resort.set_calendar(TWIN, &json!({"price": 100_000})).await;
        resort.set_calendar(SUITE, &json!({"price": 250_000})).await;
        resort
    }

    async fn set_calendar(&mut self, kind: usize, fields: &Value) {
        self.seq += 1;
        let kind = &self.hotel.kinds[kind];
        let line = json!({
            "seq": self.seq, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
            "from": day(10), "to": day(31),
        });
        self.app.ari(&self.hotel.id, &merged(&line, fields)).await;
    }

    async fn set_plan(&self, kind: usize, fields: &Value) -> Answer {
        let plan = json!({"name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true});
        let path = format!("/v1/rate-plans/{}", self.hotel.kinds[kind].rate_plan);
        self.desk.put(&path, &merged(&plan, fields)).await
    }

    fn product(&self, kind: usize) -> Value {
        let kind = &self.hotel.kinds[kind];
        json!({"room_type_id": kind.room_type, "rate_plan_id": kind.rate_plan})
    }

    fn line(&self, kind: usize, quantity: u16) -> Value {
        merged(&self.product(kind), &json!({"quantity": quantity, "adults": 2}))
    }

    /// The body of a hold of twins for two adults each.
    fn twins(&self, check_in: u8, check_out: u8, quantity: u32) -> Value {
        self.hotel.hold(&day(check_in), &day(check_out), quantity)
    }

    /// The guest books and pays. Returns the booking's path.
    async fn book(&self, hold: &Value) -> String {
        self.guest.books_with(hold, &json!({})).await.expect(201).location()
    }

    /// One field of each room.
    async fn rooms(&self, path: &str, pointer: &str) -> Vec<Value> {
        let page = self.desk.get(&format!("{path}/rooms")).await.expect(200).body;
        column(&page["items"], pointer)
    }

    /// What it would cost the guest to cancel now.
    async fn cancellation_fee(&self, path: &str) -> i64 {
        let preview = self.guest.delete(&format!("{path}?dry_run=true")).await.expect(200).body;
        amounts(&preview["cancellation"], ["fee"])[0]
    }
}

fn day(of_january: u8) -> String {
    format!("2027-01-{of_january}")
}

fn dates(check_in: u8, check_out: u8) -> Value {
    json!({"check_in": day(check_in), "check_out": day(check_out)})
}

/// The fields of a plan that has this penalty from the start.
fn policy(penalty: &Value) -> Value {
    json!({"cancellation": [{"until_days": 0, "until_time": "18:00", "penalty": penalty}]})
}

fn non_refundable() -> Value {
    policy(&json!({"percent_bp": 10_000}))
}

fn column(items: &Value, pointer: &str) -> Vec<Value> {
    let items = items.as_array().unwrap().iter();
    items.map(|item| item.pointer(pointer).cloned().unwrap_or_default()).collect()
}

/// The total of a changed booking, and what is retained, to be refunded, and due.
#[track_caller]
fn bill(answer: &Answer) -> [i64; 4] {
    assert_eq!(answer.status, 200, "{}", answer.body);
    let [retained, refund, due] = amounts(&answer.body["balance"], ["retained", "refund", "due"]);
    [amounts(&answer.body, ["total"])[0], retained, refund, due]
}
