//! The part of a mail that says where a booking's money is.
//!
//! **Invariant:** money is called paid or refunded only if the ledger says that it has moved.

use holdfast_app::payment::outlook::Outlook;
use holdfast_contract::money::Money;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Amount;

use super::Mailer;
use super::page::Section;
use super::words::Words;

impl Mailer {
    pub(super) fn outlook(&self, booking: &Booking, hotel: &Hotel) -> Outlook {
        Outlook::of(booking, booking.terms.zone(hotel).night_at(self.app.now_ms()))
    }
}

/// It has no rows if nothing was paid and nothing is open.
pub(super) fn section(words: Words, booking: &Booking, outlook: &Outlook) -> Section {
    let account = booking.account();
    let money = |amount: Amount| words.money(&Money::new(amount, booking.terms.currency));
    let all = [
        ("Paid", "ชำระแล้ว", account.received),
        ("Being charged to the card", "กำลังเรียกเก็บจากบัตร", outlook.charging),
        ("Refunded", "คืนเงินแล้ว", account.refunded),
        ("Being refunded to the card", "กำลังคืนเงินเข้าบัตร", outlook.refunding),
        ("To be refunded by the hotel", "โรงแรมต้องคืนเงินโดยตรง", outlook.to_refund),
        ("Taken back by the bank", "ธนาคารเรียกเงินคืน", account.charged_back),
        ("Reduction as goodwill", "ส่วนลดชดเชย", account.goodwill),
        ("Written off", "ยกเว้นยอดค้างชำระ", account.written_off),
        ("Due now, to the hotel", "ยอดค้างชำระกับโรงแรม", outlook.due),
        ("To pay at the hotel", "ชำระที่โรงแรม", outlook.at_hotel),
    ];
    let rows = all.into_iter().filter(|(_, _, amount)| *amount > Amount::ZERO);
    let rows = rows.map(|(english, thai, sum)| (words.say(english, thai).to_owned(), money(sum)));
    let scheduled = outlook.scheduled.map(|(on, amount)| {
        let name = words.say("To be charged on", "จะเรียกเก็บวันที่");
        (format!("{name} {}", words.date(on.date())), money(amount))
    });
    Section {
        title: words.say("Payment", "การชำระเงิน"), rows: rows.chain(scheduled).collect()
    }
}

/// A mail's first sentence, and after it what the hotel has to do about the money, if anything.
pub(super) fn with_task(words: Words, text: &str, outlook: &Outlook) -> String {
    let task = if outlook.to_refund > Amount::ZERO {
        words.say(
            "Please return the guest's money yourself, and record that in the portal.",
            "โปรดคืนเงินให้ผู้เข้าพักโดยตรง แล้วบันทึกในพอร์ทัลโรงแรม",
        )
    } else if outlook.due > Amount::ZERO {
        words.say(
            "Please collect what is due from the guest or write it off, and record that in the portal.",
            "โปรดเรียกเก็บยอดค้างชำระจากผู้เข้าพักหรือยกเว้นยอดนี้ แล้วบันทึกในพอร์ทัลโรงแรม",
        )
    } else {
        return text.to_owned();
    };
    format!("{text} {task}")
}
