//! The headings that hotels and their software give to columns, in English and Thai.
//!
//! **Invariant:** every word of a heading is accounted for. `Rate (THB)` is a price, but
//! `Rate (weekend)` is unknown.

use std::collections::HashMap;
use std::sync::LazyLock;

use holdfast_engine::money::Currency;

use super::{Column, Role};
use crate::ari::format::limits::{COLUMN_NAME_CHARS_MAX, LABEL_BYTES_MAX};
use crate::typed;

/// Besides the names of the fields. Case, spaces and punctuation do not count.
const HEADINGS: &[(Role, &str)] = &[
    (Role::Field(Column::Hotel), "hotel id|hotel code|property|property id|โรงแรม|ที่พัก|รหัสโรงแรม"),
    (Role::Field(Column::HotelName), "property name|ชื่อโรงแรม|ชื่อที่พัก"),
    (
        Role::Field(Column::RoomType),
        "room|room types|room category|category|accommodation|accommodation type|unit type|\
         type of room|room id|room code|room type id|room type code|inv type code|room type date|\
         room date|date room type|ประเภทห้อง|ประเภทห้องพัก|ห้อง|ห้องพัก|ชนิดห้อง|แบบห้อง|รหัสห้อง|\
         รหัสห้องพัก|รหัสประเภทห้อง|ประเภทห้อง วันที่",
    ),
    (Role::Field(Column::RoomTypeName), "room name|ชื่อห้อง|ชื่อห้องพัก|ชื่อประเภทห้อง"),
    (
        Role::Field(Column::RatePlan),
        "plan|rate plans|rate type|price plan|package|rate id|rate code|plan id|plan code|\
         rate plan id|rate plan code|แผนราคา|แผน|เรทแพลน|แพ็กเกจ|แพ็คเกจ|แพคเกจ|ประเภทราคา|\
         รหัสแผนราคา|รหัสราคา",
    ),
    (Role::Field(Column::RatePlanName), "rate name|plan name|ชื่อแผนราคา|ชื่อแผน"),
    (
        Role::Field(Column::From),
        "start|start date|date start|from date|date from|begin|begin date|valid from|first night|\
         first date|effective from|period from|stay from|starts|จาก|จากวันที่|ตั้งแต่|ตั้งแต่วันที่|\
         ตั้งแต่คืน|เริ่ม|เริ่มต้น|วันเริ่ม|วันเริ่มต้น|วันที่เริ่ม|วันที่เริ่มต้น|เริ่มวันที่|คืนแรก",
    ),
    (
        Role::Field(Column::To),
        "end|end date|date end|to date|date to|until|till|through|thru|valid to|valid until|\
         last night|last date|effective to|period to|stay to|ends|ถึง|ถึงวันที่|ถึงคืน|จนถึง|สิ้นสุด|\
         วันสิ้นสุด|วันที่สิ้นสุด|สิ้นสุดวันที่|คืนสุดท้าย|วันสุดท้าย",
    ),
    (
        Role::Date,
        "dates|night|stay date|rate date|date range|วันที่|วันเดือนปี|ว ด ป|วันที่เข้าพัก|วันเข้าพัก|\
         ช่วงวันที่|คืนวันที่",
    ),
    (
        Role::Field(Column::Days),
        "day|weekday|weekdays|day of week|days of week|day of the week|days of the week|dow|\
         applicable days|วัน|วันในสัปดาห์|วันของสัปดาห์|เฉพาะวัน",
    ),
    (
        Role::Field(Column::Allotment),
        "rooms|allotments|allocation|inventory|room inventory|total inventory|total rooms|\
         number of rooms|no of rooms|room count|quantity|qty|units|quota|จำนวนห้อง|จำนวนห้องพัก|\
         # rooms|# of rooms|\
         จำนวนห้องทั้งหมด|จำนวน|โควตา|โควต้า|โควตาห้อง|โควต้าห้อง|อลอตเมนต์",
    ),
    (
        Role::RoomsLeft,
        "available rooms|rooms available|availability|room availability|avail|rooms to sell|\
         rooms for sale|rooms left|available units|units available|ห้องว่าง|จำนวนห้องว่าง|ห้องที่ว่าง|\
         ห้องคงเหลือ|ห้องที่เปิดขาย",
    ),
    (Role::Field(Column::Overbook), "overbooking|overbooking limit|ขายเกิน|จองเกิน"),
    (Role::Field(Column::OutOfOrder), "ooo|rooms out of order|ห้องปิดซ่อม|ปิดซ่อม|ห้องเสีย"),
    (
        Role::Field(Column::Price),
        "rate|rates|prices|room rate|room price|nightly rate|nightly price|daily rate|daily price|\
         base rate|base price|sell rate|selling rate|selling price|rate amount|amount|bar|ราคา|\
         ราคาห้อง|ราคาห้องพัก|ราคาขาย|ราคาต่อคืน|ราคาต่อห้อง|ราคาห้องต่อคืน|ราคาต่อห้องต่อคืน|ค่าห้อง|\
         ค่าห้องพัก|อัตราค่าห้อง|อัตราค่าห้องพัก|เรท",
    ),
    (Role::Field(Column::Currency), "currency code|curr|ccy|cur|สกุลเงิน|หน่วยเงิน"),
    (
        Role::Field(Column::Closed),
        "close|stop sell|stop sale|stop sales|close out|closed out|blackout|ปิด|ปิดขาย|ปิดการขาย|\
         หยุดขาย|งดขาย",
    ),
    (Role::Open, "open for sale|on sale|bookable|เปิด|เปิดขาย|เปิดการขาย"),
    (
        Role::Field(Column::ClosedToArrival),
        "cta|close to arrival|closed on arrival|closed for arrival|no arrival|no arrivals|\
         no check in|ห้ามเช็กอิน|ห้ามเช็คอิน|งดเช็กอิน|งดเช็คอิน|ปิดเช็กอิน|ปิดเช็คอิน",
    ),
    (
        Role::Field(Column::ClosedToDeparture),
        "ctd|close to departure|closed on departure|closed for departure|no departure|\
         no departures|no check out|ห้ามเช็กเอาต์|ห้ามเช็คเอาท์|งดเช็กเอาต์|งดเช็คเอาท์|ปิดเช็กเอาต์|\
         ปิดเช็คเอาท์",
    ),
    (
        Role::Field(Column::MinStayArrival),
        "min stay|minimum stay|min nights|min night|minimum nights|min los|minimum los|mlos|\
         min length of stay|minimum length of stay|min stay on arrival|minimum stay on arrival|\
         minimum stay arrival|พักขั้นต่ำ|เข้าพักขั้นต่ำ|คืนขั้นต่ำ|จำนวนคืนขั้นต่ำ|พักอย่างน้อย",
    ),
    (
        Role::Field(Column::MaxStayArrival),
        "max stay|maximum stay|max nights|max night|maximum nights|max los|maximum los|\
         max length of stay|maximum length of stay|max stay on arrival|maximum stay on arrival|\
         maximum stay arrival|พักสูงสุด|เข้าพักสูงสุด|คืนสูงสุด|จำนวนคืนสูงสุด|พักไม่เกิน",
    ),
    (Role::Field(Column::MinStayThrough), "minimum stay through|min stay thru"),
    (Role::Field(Column::MaxStayThrough), "maximum stay through|max stay thru"),
    (
        Role::Field(Column::MinAdvance),
        "minimum advance|min advance booking|min advance reservation|จองล่วงหน้าขั้นต่ำ|\
         จองล่วงหน้าอย่างน้อย",
    ),
    (
        Role::Field(Column::MaxAdvance),
        "maximum advance|max advance booking|max advance reservation|จองล่วงหน้าสูงสุด|\
         จองล่วงหน้าไม่เกิน",
    ),
    (Role::Field(Column::ReleaseDays), "release|release period|cut off|cut off days"),
    (Role::Field(Column::ReleaseTime), "cut off time"),
    (Role::Adults, "occupancy|pax|guests|persons|number of adults|number of guests|จำนวนผู้เข้าพัก"),
    (Role::Kind, "type|field|item|value|data|metric|row|รายการ|ประเภท|ข้อมูล"),
    (
        Role::Ignored,
        "note|notes|comment|comments|remark|remarks|memo|description|season|หมายเหตุ|บันทึก|\
         รายละเอียด|คำอธิบาย|ฤดูกาล|ลำดับ|ลำดับที่",
    ),
];

/// Words beside a heading that do not change its meaning.
const UNITS: &str = "night|nights|day|days|room|rooms|per|in|per night|per room|y|n|yes|no|true|\
                     false|dd|mm|yy|yyyy|yyyy mm dd|dd mm yyyy|optional|required|inclusive|คืน|วัน|ห้อง|\
                     ต่อคืน|ต่อห้อง|พ ศ|ค ศ|วว|ดด|ปปปป|ใช่|ไม่|ไม่ใช่";

/// Parts of headings whose words say to whom or to what a row applies.
const CONDITIONS: &str = "occupan|adult|child|pax|guests|channel|market|segment|agent|nationalit|\
                          meal|board|breakfast|restriction|status|type|ผู้ใหญ่|จำนวนผู้เข้าพัก|\
                          ช่องทาง|ตลาด|สัญชาติ|อาหาร|เงื่อนไข|สถานะ|ประเภท";

/// No known heading has more, even with its units.
const MOST_WORDS: usize = 12;

static ROLES: LazyLock<HashMap<String, Role>> = LazyLock::new(|| {
    let chosen = Role::choosable().filter(|role| !matches!(role, Role::Cell | Role::Label));
    let fields = chosen.filter_map(|role| Some((key(role.field()?), role)));
    let others =
        HEADINGS.iter().flat_map(|(role, all)| all.split('|').map(move |it| (key(it), *role)));
    let mut roles: HashMap<_, _> = fields.chain(others).collect();
    // Only the exact name has the meaning of the field.
    roles.insert("available".to_owned(), Role::RoomsLeft);
    roles
});

static UNIT_KEYS: LazyLock<Vec<String>> = LazyLock::new(|| UNITS.split('|').map(key).collect());

/// For comparing headings.
pub fn key(text: &str) -> String {
    let mut key = typed::folded(text);
    key.retain(|it| it.is_alphanumeric() || matches!(it, '\u{e01}'..='\u{e5b}' | '%' | '+' | '#'));
    key
}

/// The start of a heading or a cell, on one line.
pub fn shortened(text: &str) -> String {
    let symbols = text.chars().map(|it| if it.is_control() { ' ' } else { it });
    symbols.take(COLUMN_NAME_CHARS_MAX).collect()
}

/// What a heading means, and the currency that it names.
pub fn meaning(heading: &str) -> (Role, Option<Currency>) {
    if heading.is_empty() || heading.len() > LABEL_BYTES_MAX {
        return (Role::Unknown, None);
    }
    if let Some(column) = Column::named(heading) {
        return (Role::Field(column), None);
    }
    let mut currency = None;
    let role = whole(heading).or_else(|| in_parts(heading, &mut currency));
    (role.unwrap_or(Role::Unknown), currency)
}

/// Whether words below this unknown heading may narrow their rows, as `Single` or `Agoda` do.
pub fn is_condition(heading: &str) -> bool {
    let heading = key(&shortened(heading));
    CONDITIONS.split('|').any(|word| heading.contains(word))
        || ["per", "unit", "basis", "ต่อ", "หน่วย"].contains(&heading.as_str())
}

/// `Open` and `Closed` have one meaning below it, but `Y` or `Active` have not.
pub fn is_status(heading: &str) -> bool {
    ["status", "salestatus", "openclosed", "openclose", "สถานะ", "สถานะการขาย"]
        .contains(&key(heading).as_str())
}

fn whole(text: &str) -> Option<Role> {
    let key = key(text);
    // The numbers of the rows.
    if matches!(key.as_str(), "#" | "no") {
        return Some(Role::Ignored);
    }
    ROLES.get(&key).copied().or_else(|| match typed::weekdays(text)?[..] {
        [day] if !text.contains(char::is_numeric) => Some(Role::Weekday(day)),
        _ => None,
    })
}

/// A heading with units or a currency, or in two languages.
fn in_parts(heading: &str, currency: &mut Option<Currency>) -> Option<Role> {
    let mut found = None;
    for part in heading.split(['(', ')', '[', ']', '/', '\n', ',']) {
        let mut words: Vec<_> = part.split([' ', '_']).filter(|it| !it.is_empty()).collect();
        if words.len() > MOST_WORDS {
            return None;
        }
        let mut unit = String::new();
        while !words.is_empty() {
            let text = words.join(" ");
            if found.is_some() && UNIT_KEYS.contains(&key(&text)) {
                break;
            }
            if let Some(role) = whole(&text) {
                // `No. Nights` numbers no rows, and `Closed Rooms` is no yes or no.
                let is_count = match role {
                    Role::Ignored => !unit.is_empty(),
                    Role::Open | Role::Field(Column::Closed) => unit == "rooms",
                    _ => unit == "no",
                };
                if is_count || *found.get_or_insert(role) != role {
                    return None;
                }
                break;
            }
            let last = words.pop()?;
            unit = key(last);
            if !UNIT_KEYS.contains(&unit) {
                *currency = Some(typed::currency(last)?);
            }
        }
    }
    match currency {
        Some(_) => found.filter(|role| matches!(role, Role::Field(it) if it.unit().is_some())),
        None => found,
    }
}

/// The fields whose headings differ from this one by a slip of the pen.
pub fn nearest_fields(heading: &str) -> Vec<&'static str> {
    let key = key(&shortened(heading));
    let letters = key.chars().count();
    let is_near = |known: &str| {
        let shorter = letters.min(known.chars().count());
        shorter >= 4 && strsim::osa_distance(known, &key) <= if shorter < 8 { 1 } else { 2 }
    };
    let near = ROLES
        .iter()
        .filter(|(known, role)| !matches!(role, Role::Kind | Role::Adults) && is_near(known));
    let mut fields: Vec<_> = near.filter_map(|(_, role)| role.field()).collect();
    fields.sort_unstable();
    fields.dedup();
    fields
}
