//! What the mails about bookings and waitlist offers say, in Thai and English.
//!
//! **Invariant:** amounts and deadlines are those that the API shows for the booking when the mail
//! is sent; nothing is calculated here.

use holdfast_app::instant::Local;
use holdfast_contract::booking::BookingView;
use holdfast_contract::hold::Names;
use holdfast_contract::language::Language;
use holdfast_contract::money::Money;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::{Hold, Status, Terms};
use holdfast_engine::ids::{BookingId, HoldId, UserId};

use super::Mailer;
use super::calendar::Stay;
use super::letter::Event;
use super::page::{Page, Section};
use super::words::Words;

impl Mailer {
    pub(super) fn about_booking(
        &self,
        id: BookingId,
        event: Event,
        owner: Option<UserId>,
    ) -> Option<Page> {
        let booking = self.app.reader().booking(id)?;
        let (terms, personal) = (&booking.terms, self.app.personal_of(&booking)?);
        let hotel = self.app.reader().hotel(terms.hotel)?;
        let names = Names::of(self.app.reader(), &hotel, terms);
        let view = BookingView::of(&booking, None, self.app.reason_of(&booking), &names);
        // The mail about the cancellation says all that is still true.
        if view.cancellation.is_some() && event != Event::Cancelled {
            return None;
        }
        let (to, words) = match owner {
            Some(owner) => self.recipient(owner)?,
            None if personal.reads_thai => (personal.guest.email, Words(Language::Th)),
            None => (personal.guest.email, Words(Language::En)),
        };
        let (title, text) = heading(words, event, owner.is_some());
        let (name, mut stay) = (words.name(&hotel.draft.name), self.stay(words, &hotel, terms));
        stay.rows.insert(0, row(words.say("Reference", "หมายเลขการจอง"), view.reference.clone()));
        stay.rows.insert(1, row(words.say("Guest", "ผู้เข้าพัก"), personal.guest.name));
        let calendar = Stay {
            id,
            version: booking.version,
            changed_ms: booking.changed_ms,
            nights: (terms.check_in, terms.check_out),
            zone: names.zone.name(),
            hotel: &name,
            is_cancelled: event == Event::Cancelled,
        };
        let closing = match owner {
            Some(_) => words.say("You get this mail as an owner.", "คุณได้รับอีเมลนี้ในฐานะเจ้าของบัญชี"),
            None => words.say(
                "Please quote the reference when you contact the hotel.",
                "โปรดแจ้งหมายเลขการจองเมื่อติดต่อโรงแรม",
            ),
        };
        Some(Page {
            to,
            words,
            subject: format!("{title}: {name} ({})", view.reference),
            text: text.to_owned(),
            code: String::new(),
            sections: vec![stay, price(words, &view), cancellation(words, &view)],
            closing: closing.to_owned(),
            calendar: owner.is_none().then(|| calendar.file()),
        })
    }

    /// Whether the guest's key exists, and yet does not open the booking.
    pub(super) fn is_unreadable(&self, id: BookingId) -> bool {
        let reader = self.app.reader();
        reader.booking(id).is_some_and(|booking| {
            reader.guest_key(booking.guest.guest, booking.guest.key).is_some()
                && self.app.personal_of(&booking).is_none()
        })
    }

    pub(super) fn about_offer(&self, id: HoldId, guest: UserId) -> Option<Page> {
        let is_open = |hold: &Hold| matches!(hold.status_at(self.app.now_ms()), Status::Active);
        let hold = self.app.reader().hold(id).filter(is_open)?;
        let (terms, (to, words)) = (&hold.terms, self.recipient(guest)?);
        let hotel = self.app.reader().hotel(terms.hotel)?;
        let mut stay = self.stay(words, &hotel, terms);
        let until = words.instant(Local::of(hold.expires_ms, &terms.zone(&hotel)));
        let total = words.money(&Money::new(terms.total, terms.currency));
        stay.rows.push(row(words.say("Total", "ยอดรวม"), total));
        stay.rows.push(row(words.say("Held until", "กันห้องไว้ถึง"), until));
        let title = words.say("Rooms are available", "มีห้องว่างแล้ว");
        let text = words.say(
            "The rooms that you are waiting for are held for you. To get them, book this hold:",
            "เราได้กันห้องที่คุณรอไว้ให้แล้ว หากต้องการห้อง โปรดจองด้วยรายการกันห้องนี้",
        );
        let closing = words.say(
            "After that time, the rooms go to the next guest.",
            "เมื่อพ้นเวลาดังกล่าว ห้องจะถูกเสนอให้ลูกค้ารายถัดไป",
        );
        Some(Page {
            to,
            words,
            subject: format!("{title}: {}", words.name(&hotel.draft.name)),
            text: text.to_owned(),
            code: id.to_string(),
            sections: vec![stay],
            closing: closing.to_owned(),
            calendar: None,
        })
    }

    fn recipient(&self, user: UserId) -> Option<(String, Words)> {
        let profile = self.identity.account(user).ok()?.profile;
        Some((profile.email, profile.language.into()))
    }

    pub(super) fn stay(&self, words: Words, hotel: &Hotel, terms: &Terms) -> Section {
        let (draft, reader) = (&hotel.draft, self.app.reader());
        let mut rows = vec![
            row(words.say("Hotel", "โรงแรม"), words.name(&draft.name)),
            row(
                words.say("Check-in from", "เช็กอินตั้งแต่"),
                words.at(terms.check_in.date(), draft.check_in_minute),
            ),
            row(
                words.say("Check-out by", "เช็กเอาต์ภายใน"),
                words.at(terms.check_out.date(), draft.check_out_minute),
            ),
            row(
                words.say("Nights", "จำนวนคืน"),
                terms.check_in.until(terms.check_out).count().to_string(),
            ),
        ];
        for line in &terms.lines {
            let room = reader.room_type(line.room_type).map(|it| words.name(&it.draft.name));
            let plan = reader.rate_plan(line.rate_plan).map(|it| words.name(&it.draft.name));
            let (room, plan) = (room.unwrap_or_default(), plan.unwrap_or_default());
            let (adults, children) = (line.adults, line.children.len());
            let party = party(words, adults.into(), children);
            rows.push((format!("{} × {room} ({plan})", line.quantity), party));
        }
        Section { title: words.say("Stay", "การเข้าพัก"), rows }
    }
}

fn row(name: &str, value: String) -> (String, String) {
    (name.to_owned(), value)
}

/// The guests of one room.
fn party(words: Words, adults: usize, children: usize) -> String {
    let some = |count: usize, [one, many, thai]: [&str; 3]| match (words.0, count) {
        (_, 0) => None,
        (Language::En, 1) => Some(format!("1 {one}")),
        (Language::En, _) => Some(format!("{count} {many}")),
        (Language::Th, _) => Some(format!("{thai} {count} คน")),
    };
    let both =
        [some(adults, ["adult", "adults", "ผู้ใหญ่"]), some(children, ["child", "children", "เด็ก"])];
    let both: Vec<_> = both.into_iter().flatten().collect();
    both.join(words.say(", ", " ")) + words.say(" per room", "ต่อห้อง")
}

/// The beginning of the subject, and the first sentence.
fn heading(words: Words, event: Event, is_for_hotel: bool) -> (&'static str, &'static str) {
    let (english, thai) = match (event, is_for_hotel) {
        (Event::Confirmed, false) => (
            ("Booking confirmed", "Thank you. Your booking is confirmed."),
            ("ยืนยันการจอง", "ขอบคุณ การจองของคุณได้รับการยืนยันแล้ว"),
        ),
        (Event::Confirmed, true) => (
            ("New booking", "Your hotel has a new booking."),
            ("การจองใหม่", "โรงแรมของคุณมีการจองใหม่"),
        ),
        (Event::Changed, _) => (
            ("Booking changed", "This booking was changed. It is now as follows."),
            ("แก้ไขการจอง", "การจองนี้มีการแก้ไข รายละเอียดล่าสุดมีดังนี้"),
        ),
        (Event::Cancelled, _) => (
            ("Booking cancelled", "This booking was cancelled."),
            ("ยกเลิกการจอง", "การจองนี้ถูกยกเลิกแล้ว"),
        ),
    };
    (words.say(english.0, thai.0), words.say(english.1, thai.1))
}

fn price(words: Words, view: &BookingView) -> Section {
    let (amounts, balance) = (&view.quote.amounts, view.balance.as_ref());
    // A step may still be under way when the mail about its change is written.
    let [charged, refunded] = ["charge", "refund"].map(|kind| {
        let steps = view.payment.steps.iter().filter(|it| it.kind == kind && it.result != "failed");
        Money { amount: steps.map(|step| step.amount.amount).sum(), ..view.total.clone() }
    });
    let all = [
        ("Rooms", "ค่าห้องพัก", Some(&amounts.room)),
        ("Service charge", "ค่าบริการ", Some(&amounts.service_charge)),
        ("VAT", "ภาษีมูลค่าเพิ่ม", Some(&amounts.vat)),
        ("Provincial fee", "ค่าธรรมเนียมจังหวัด", Some(&amounts.provincial_fee)),
        ("Total", "ยอดรวม", Some(&amounts.total)),
        ("Discount, already deducted", "ส่วนลดที่หักแล้ว", Some(&amounts.promo)),
        ("Paid at booking", "ชำระเมื่อจอง", Some(&view.payment.amount)),
        ("Charged later", "เรียกเก็บเพิ่มภายหลัง", Some(&charged)),
        ("Refunded after changes", "คืนเงินจากการแก้ไข", balance.map(|_| &refunded)),
        ("Due now", "ยอดค้างชำระ", balance.map(|it| &it.due)),
        ("To pay at the hotel", "ชำระที่โรงแรม", balance.map(|it| &it.at_hotel)),
        ("Fee for changes", "ค่าธรรมเนียมการแก้ไข", balance.map(|it| &it.retained)),
        ("Refund due", "ยอดเงินคืน", balance.map(|it| &it.refund)),
    ];
    let rows = all.into_iter().filter_map(|(english, thai, amount)| {
        let amount = amount.filter(|it| it.amount != 0 || english == "Total")?;
        Some(row(words.say(english, thai), words.money(amount)))
    });
    let scheduled = balance.and_then(|it| {
        let on = words.date(it.scheduled_on.as_ref()?.parse().ok()?);
        let name = format!("{} {on}", words.say("To be charged on", "จะเรียกเก็บวันที่"));
        Some((name, words.money(it.scheduled.as_ref()?)))
    });
    Section { title: words.say("Price", "ราคา"), rows: rows.chain(scheduled).collect() }
}

fn cancellation(words: Words, view: &BookingView) -> Section {
    if let Some(ended) = &view.cancellation {
        let mut rows = vec![
            row(words.say("Fee", "ค่าธรรมเนียม"), words.money(&ended.fee)),
            row(words.say("Refund due", "ยอดเงินคืน"), words.money(&ended.refund)),
        ];
        if ended.owed.amount != 0 {
            rows.push(row(words.say("Still owed", "ยอดค้างชำระ"), words.money(&ended.owed)));
        }
        return Section { title: words.say("Cancellation", "การยกเลิก"), rows };
    }
    let tiers = view.policy.tiers.iter().map(|tier| {
        (
            format!("{} {}", words.say("Until", "ถึง"), words.instant(tier.until.0)),
            words.money(&tier.fee),
        )
    });
    let last = match view.policy.tiers[..] {
        [] => words.say("At any time", "ทุกช่วงเวลา"),
        _ => words.say("After that", "หลังจากนั้น"),
    };
    let rows = tiers.chain([row(last, words.money(&view.policy.fee_after))]).collect();
    let title = words.say("Fee if cancelled (hotel time)", "ค่าธรรมเนียมหากยกเลิก (เวลาของโรงแรม)");
    Section { title, rows }
}
