//! Labels for the values of `status` and `state`, which themselves are never translated.
//!
//! **Invariant:** every such value in the API description has a row here.

use serde::Serialize;
use utoipa::ToSchema;

use super::Language;

/// What has the state, its value, and its label in English and Thai.
const STATES: &[(&str, &str, &str, &str)] = &[
    ("offer", "available", "Available", "มีห้องว่าง"),
    ("offer", "held_out", "All rooms on hold", "ห้องถูกกันไว้ชั่วคราวทั้งหมด"),
    ("offer", "sold_out", "Sold out", "ห้องเต็ม"),
    ("offer", "closed", "Closed", "ปิดขาย"),
    ("hold", "active", "On hold", "กันห้องไว้แล้ว"),
    ("hold", "confirming", "Payment in progress", "กำลังชำระเงิน"),
    ("hold", "awaiting_payment", "Awaiting payment", "รอชำระเงิน"),
    ("hold", "confirmed", "Booked", "จองแล้ว"),
    ("hold", "released", "Released", "ปล่อยห้องแล้ว"),
    ("hold", "expired", "Expired", "หมดเวลาแล้ว"),
    ("booking", "confirmed", "Confirmed", "ยืนยันแล้ว"),
    ("booking", "checked_in", "Checked in", "เช็กอินแล้ว"),
    ("booking", "checked_out", "Checked out", "เช็กเอาต์แล้ว"),
    ("booking", "cancelled", "Cancelled", "ยกเลิกแล้ว"),
    ("booking", "no_show", "No-show", "ไม่มาเข้าพัก"),
    ("booking", "awaiting_payment", "Awaiting payment", "รอชำระเงิน"),
    ("booking", "expired", "Not paid in time", "ไม่ได้ชำระเงินภายในเวลา"),
    ("payment", "not_required", "Nothing to pay now", "ยังไม่มียอดที่ต้องชำระ"),
    ("payment", "awaiting_payment", "Awaiting payment", "รอชำระเงิน"),
    ("payment", "expired", "Not paid in time", "ไม่ได้ชำระเงินภายในเวลา"),
    ("payment", "authorised", "Authorised", "อนุมัติวงเงินแล้ว"),
    ("payment", "pending", "In progress", "กำลังดำเนินการ"),
    ("payment", "captured", "Paid", "ชำระแล้ว"),
    ("payment", "partly_refunded", "Partly refunded", "คืนเงินแล้วบางส่วน"),
    ("payment", "refunded", "Refunded", "คืนเงินแล้ว"),
    ("payment", "due", "Payment due", "มียอดค้างชำระ"),
    ("payment", "failed", "Payment failed", "ชำระเงินไม่สำเร็จ"),
    ("payment", "to_refund", "To be refunded", "รอคืนเงิน"),
    ("payment", "disputed", "Disputed", "มีการโต้แย้งรายการ"),
    ("waitlist", "waiting", "Waiting", "รอห้องว่าง"),
    ("waitlist", "offered", "Rooms offered", "มีห้องให้จองแล้ว"),
    ("waitlist", "used", "Booked", "จองแล้ว"),
    ("waitlist", "lapsed", "Offer expired", "ข้อเสนอหมดอายุ"),
    ("waitlist", "cancelled", "Cancelled", "ยกเลิกแล้ว"),
    ("waitlist", "closed", "Sales ended", "ปิดรับจองแล้ว"),
    ("hotel", "draft", "Draft", "ฉบับร่าง"),
    ("hotel", "pending", "Awaiting approval", "รออนุมัติ"),
    ("hotel", "live", "On sale", "เปิดขาย"),
    ("hotel", "suspended", "Suspended", "ถูกระงับ"),
    ("partner", "pending", "Awaiting approval", "รออนุมัติ"),
    ("partner", "approved", "Approved", "อนุมัติแล้ว"),
    ("partner", "suspended", "Suspended", "ถูกระงับ"),
    ("change", "pending", "Awaiting approval", "รออนุมัติ"),
    ("change", "approved", "Approved", "อนุมัติแล้ว"),
    ("change", "returned", "Returned", "ส่งกลับให้แก้ไข"),
    ("block", "tentative", "Tentative", "รอยืนยัน"),
    ("block", "definite", "Definite", "ยืนยันแล้ว"),
    ("block", "released", "Released", "ปล่อยห้องแล้ว"),
    ("promo_code", "active", "Active", "เปิดใช้งาน"),
    ("promo_code", "removed", "Removed", "ลบแล้ว"),
    ("import", "pending", "Waiting", "รอดำเนินการ"),
    ("import", "running", "Running", "กำลังนำเข้า"),
    ("import", "done", "Done", "เสร็จสิ้น"),
    ("import", "failed", "Failed", "ไม่สำเร็จ"),
    ("photo", "pending", "Awaiting its file", "รอไฟล์"),
    ("photo", "ready", "Ready", "พร้อมแสดง"),
    ("photo", "refused", "Refused", "ถูกปฏิเสธ"),
    ("photo", "expired", "Upload expired", "หมดเวลาอัปโหลด"),
    ("receipt", "issued", "Issued", "ออกแล้ว"),
    ("receipt", "voided", "Void", "ยกเลิกแล้ว"),
    ("webhook", "active", "Active", "เปิดใช้งาน"),
    ("webhook", "disabled", "Disabled", "ปิดใช้งาน"),
    ("delivery", "delivered", "Delivered", "ส่งสำเร็จ"),
    ("delivery", "failed", "Failed", "ส่งไม่สำเร็จ"),
    ("ari_line", "applied", "Applied", "บันทึกแล้ว"),
    ("ari_line", "unchanged", "Unchanged", "ไม่มีการเปลี่ยนแปลง"),
    ("ari_line", "superseded", "Superseded", "ถูกแทนที่ด้วยบรรทัดหลัง"),
    ("ari_line", "stale", "Stale", "เลขลำดับนี้ผ่านไปแล้ว"),
    ("ari_line", "rejected", "Rejected", "ถูกปฏิเสธ"),
];

/// The labels of all states.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct StatesView {
    /// Grouped by `kind`.
    #[schema(max_items = 200)]
    pub items: Vec<StateView>,
}

/// One state with its label.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct StateView {
    /// What has this state.
    #[schema(example = "booking")]
    pub kind: &'static str,
    /// The value of its `status` or `state`.
    #[schema(example = "checked_in")]
    pub value: &'static str,
    /// For people, in the requested language.
    pub label: &'static str,
}

impl StatesView {
    pub fn of(language: Language) -> Self {
        Self { items: all(language).collect() }
    }
}

/// The label of one state.
pub fn label<'v>(language: Language, kind: &str, value: &'v str) -> &'v str {
    let found = all(language).find(|state| (state.kind, state.value) == (kind, value));
    found.map_or(value, |state| state.label)
}

fn all(language: Language) -> impl Iterator<Item = StateView> {
    let view =
        move |&(kind, value, en, th)| StateView { kind, value, label: language.one_of(th, en) };
    STATES.iter().map(view)
}
