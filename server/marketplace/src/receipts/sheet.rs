//! What a receipt or a credit note says to people, in Thai or English. HTML and PDF only arrange it.
//!
//! Thai dates have the year of the Buddhist era. **Invariant:** every amount is the view's, or a sum
//! of two of them, without a credit note's minus sign.

use holdfast_api_types::language::{Language, buddhist_year};
use holdfast_api_types::money::Money;
use holdfast_api_types::receipt::{
    BahtView, CreditReason, HEAD_OFFICE, ItemView, Purpose, Reason, ReceiptView, VoidView,
};
use holdfast_api_types::text::Text;
use holdfast_engine::money::{Amount, iso4217};
use jiff::civil::Date;

/// A label, and its value.
pub(crate) type Pair = (String, String);

/// A worded receipt.
pub struct Sheet {
    pub(crate) language: &'static str,
    pub(crate) title: &'static str,
    pub(crate) number: String,
    /// Says that it is void, and why.
    pub(crate) warning: Option<String>,
    /// A name, and the lines below it.
    pub(crate) seller: (String, Vec<String>),
    /// A heading, and the lines below it.
    pub(crate) buyer: (String, Vec<String>),
    pub(crate) facts: Vec<Pair>,
    pub(crate) columns: Pair,
    pub(crate) items: Vec<Pair>,
    pub(crate) sums: Vec<Pair>,
    pub(crate) total: Pair,
    /// Always Thai.
    pub(crate) words: Option<String>,
    /// Why a credit note was issued, and the amounts in baht.
    pub(crate) remarks: Vec<String>,
    /// For a PDF in which letters were replaced.
    pub(crate) legend: &'static str,
    pub(crate) closing: &'static str,
}

impl Sheet {
    pub fn of(view: &ReceiptView, language: Language) -> Self {
        let it = Words(language);
        let pair = |english, thai, value| (it.say(english, thai).to_owned(), value);
        let sum = |english, thai, money: &Money| pair(english, thai, amount(money));
        let mut facts = vec![
            pair("Number", "เลขที่", number(view.number)),
            pair("Date", "วันที่", it.date(&view.issued_at)),
            pair("Booking", "หมายเลขการจอง", view.booking_reference.clone()),
            pair("Check-in", "เช็กอิน", it.date(&view.check_in)),
            pair("Check-out", "เช็กเอาต์", it.date(&view.check_out)),
        ];
        if let Some(at) = &view.paid_at {
            facts.insert(2, pair("Date of payment", "วันที่ชำระเงิน", it.date(at)));
        }
        if let Some(receipt) = &view.corrects {
            facts.push(pair("Corrects", "อ้างอิงเลขที่", number(receipt.number)));
            facts.push(pair("Issued on", "ลงวันที่", it.date(&receipt.issued_at)));
        }
        if !view.replaces.is_empty() {
            let numbers: Vec<_> = view.replaces.iter().copied().map(number).collect();
            facts.push(pair("Replaces", "ออกแทนเลขที่", numbers.join(", ")));
        }
        let before_vat =
            Money { amount: view.total.amount - view.vat.amount, ..view.total.clone() };
        let mut sums = vec![sum("Service charge", "ค่าบริการ", &view.service_charge)];
        if view.provincial_fee.amount != 0 {
            sums.push(sum("Provincial fee", "ค่าธรรมเนียมจังหวัด", &view.provincial_fee));
        }
        let mut remarks = Vec::new();
        if let Some(receipt) = &view.corrects {
            sums.push(sum("Value stated so far", "มูลค่าตามเอกสารเดิม", &receipt.value_before));
            sums.push(sum("Correct value", "มูลค่าที่ถูกต้อง", &receipt.value_after));
            sums.push(sum("Difference before VAT", "ผลต่างก่อนภาษีมูลค่าเพิ่ม", &before_vat));
            remarks.push(it.credit_reason(receipt.reason));
        } else {
            sums.push(sum("Total before VAT", "รวมก่อนภาษีมูลค่าเพิ่ม", &before_vat));
        }
        if let Some(baht) = &view.in_baht {
            remarks.extend(it.in_baht(baht, &view.total.currency));
        }
        sums.push(sum("VAT", "ภาษีมูลค่าเพิ่ม", &view.vat));
        let item = |item: &ItemView| (it.item(view.purpose, item), amount(&item.net));
        let currency = format!("{} ({})", it.say("Amount", "จำนวนเงิน"), view.total.currency);
        let (party, total) = if view.is_credit_note() {
            (it.say("Issued to", "ออกให้แก่"), sum("Total credited", "รวมเงินที่ลดหนี้", &view.total))
        } else {
            (
                it.say("Received from", "ได้รับเงินจาก"),
                sum("Total received", "รวมเงินที่ได้รับ", &view.total),
            )
        };
        Self {
            language: it.say("en", "th"),
            title: if view.is_credit_note() {
                it.say("Credit note", "ใบลดหนี้")
            } else if view.tax_invoice {
                it.say("Receipt / Tax invoice", "ใบเสร็จรับเงิน / ใบกำกับภาษี")
            } else {
                it.say("Receipt", "ใบเสร็จรับเงิน")
            },
            number: number(view.number),
            warning: view.voided.as_ref().map(|voided| it.warning(voided)),
            seller: it.seller(view),
            buyer: (party.to_owned(), it.buyer(view)),
            facts,
            columns: pair("Description", "รายการ", currency),
            items: view.lines.iter().map(item).collect(),
            sums,
            total,
            words: view.total_in_words.as_ref().map(|words| format!("({words})")),
            remarks,
            legend: it.say(
                "Letters that this file cannot show are transliterated in [brackets]. The web page \
                 of this document has the exact spelling.",
                "อักษรที่ไฟล์นี้แสดงไม่ได้ถูกถอดเป็นอักษรละตินไว้ใน [วงเล็บ] ดูตัวสะกดที่ถูกต้องได้จากหน้าเว็บของเอกสารนี้",
            ),
            closing: it.say(
                "This document was made by a computer. Dates are those at the hotel.",
                "เอกสารนี้จัดทำด้วยระบบคอมพิวเตอร์ วันที่เป็นไปตามเวลาของโรงแรม และใช้ปีพุทธศักราช",
            ),
        }
    }
}

#[derive(Clone, Copy)]
struct Words(Language);

impl Words {
    fn say<'t>(self, english: &'t str, thai: &'t str) -> &'t str {
        self.0.one_of(thai, english)
    }

    fn text(self, text: &Text) -> String {
        self.say(&text.en, &text.th).to_owned()
    }

    /// Of a date, or of an instant at the hotel.
    fn date(self, text: &str) -> String {
        let Ok(date) = text.parse::<Date>() else { return text.to_owned() };
        match self.0 {
            Language::En => date.strftime("%-d %B %Y").to_string(),
            Language::Th => {
                format!("{}/{}", date.strftime("%d/%m"), buddhist_year(date))
            }
        }
    }

    fn seller(self, view: &ReceiptView) -> (String, Vec<String>) {
        let hotel = self.text(&view.hotel_name);
        let Some(seller) = &view.seller else { return (hotel, Vec::new()) };
        let tax_id = self.tax_id(&seller.tax_id, Some(&seller.branch));
        (self.text(&seller.name), vec![hotel, self.text(&seller.address), tax_id])
    }

    fn buyer(self, view: &ReceiptView) -> Vec<String> {
        let Some(buyer) = &view.buyer else {
            return vec![self.say("(Personal data erased)", "(ข้อมูลส่วนบุคคลถูกลบแล้ว)").to_owned()];
        };
        let tax_id = buyer.tax_id.as_ref().map(|id| self.tax_id(id, buyer.branch.as_deref()));
        [Some(buyer.name.clone()), buyer.address.clone(), tax_id].into_iter().flatten().collect()
    }

    fn tax_id(self, id: &str, branch: Option<&str>) -> String {
        let branch = match branch {
            None => String::new(),
            Some(HEAD_OFFICE) => format!(" ({})", self.say("head office", "สำนักงานใหญ่")),
            Some(branch) => format!(" ({} {branch})", self.say("branch", "สาขาที่")),
        };
        format!("{} {id}{branch}", self.say("Tax ID", "เลขประจำตัวผู้เสียภาษี"))
    }

    fn item(self, purpose: Purpose, item: &ItemView) -> String {
        let what = match (item.rooms_booked.zip(item.room_type_name.as_ref()), purpose) {
            (Some((rooms, name)), _) => {
                let label = self.say("Accommodation", "ค่าห้องพัก");
                format!("{label}: {rooms} × {}{}", self.text(name), self.nights(item))
            }
            (_, Purpose::Cancellation) => self.say("Cancellation fee", "ค่าธรรมเนียมการยกเลิก").into(),
            (_, Purpose::NoShow) => self.say("No-show fee", "ค่าธรรมเนียมกรณีไม่เข้าพัก").into(),
            _ => self.say("Fee for changes", "ค่าธรรมเนียมการแก้ไข").into(),
        };
        match purpose {
            Purpose::PartOfStay => format!("{what} ({})", self.say("part payment", "ชำระบางส่วน")),
            _ => what,
        }
    }

    /// With the price of one room for one night.
    fn nights(self, item: &ItemView) -> String {
        let Some(nights) = item.nights else { return String::new() };
        let unit = self.say(if nights == 1 { "night" } else { "nights" }, "คืน");
        let price = item.unit_price.as_ref().map(|price| match self.0 {
            Language::En => format!(", average {} per room and night", amount(price)),
            Language::Th => format!(" เฉลี่ยห้องละ {} ต่อคืน", amount(price)),
        });
        format!("{}{nights} {unit}{}", self.say(", ", " จำนวน "), price.unwrap_or_default())
    }

    fn credit_reason(self, reason: CreditReason) -> String {
        let why = match reason {
            CreditReason::Refund => self.say("the money was refunded", "คืนเงินค่าบริการ"),
            CreditReason::Chargeback => {
                self.say("the bank has taken the money back", "ธนาคารเรียกเงินคืน")
            }
            CreditReason::NotReceived => {
                self.say("more was stated than received", "ระบุยอดเงินสูงกว่าที่ได้รับจริง")
            }
        };
        format!("{}: {why}", self.say("Reason", "เหตุผลที่ลดหนี้"))
    }

    fn in_baht(self, baht: &BahtView, currency: &str) -> [String; 4] {
        let BahtView { fx, vat, total } = baht;
        let before_vat = Money { amount: total.amount - vat.amount, ..total.clone() };
        let line = |label: &str, money: &Money| format!("{label}: {} THB", amount(money));
        let rate = self.say("Exchange rate", "อัตราแลกเปลี่ยน");
        let date = self.date(&fx.date);
        [
            format!("{rate}: 1 {currency} = {} THB ({}, {date})", fx.rate, fx.source),
            line(self.say("Before VAT", "ก่อนภาษีมูลค่าเพิ่ม"), &before_vat),
            line(self.say("VAT", "ภาษีมูลค่าเพิ่ม"), vat),
            line(self.say("Total", "รวมทั้งสิ้น"), total),
        ]
    }

    fn warning(self, voided: &VoidView) -> String {
        let why = match voided.reason {
            Reason::WrongBuyer => self.say("wrong details of the buyer", "ข้อมูลผู้ซื้อไม่ถูกต้อง"),
            Reason::WrongSeller => self.say("wrong details of the seller", "ข้อมูลผู้ขายไม่ถูกต้อง"),
            Reason::AmountChanged => self.say("the amount has changed", "ยอดเงินเปลี่ยนแปลง"),
            Reason::IssuedInError => self.say("issued in error", "ออกเอกสารผิดพลาด"),
        };
        let next = voided.replaced_by.map(|next| {
            format!("{} {}", self.say(". Replaced by", " ออกฉบับใหม่แทนเลขที่"), number(next))
        });
        let void = self.say("VOID since", "ยกเลิกแล้ว เมื่อ");
        let date = self.date(&voided.at);
        format!("{void} {date}: {why}{}", next.unwrap_or_default())
    }
}

fn number(number: u32) -> String {
    format!("{number:06}")
}

/// Without its sign, and without its currency, which the column names.
fn amount(money: &Money) -> String {
    let size = money.amount.saturating_abs();
    let text = iso4217::find(&money.currency).map(|it| iso4217::text(Amount(size), it));
    let text = text.unwrap_or_else(|| size.to_string());
    text.trim_end_matches(money.currency.as_str()).trim_end().to_owned()
}
