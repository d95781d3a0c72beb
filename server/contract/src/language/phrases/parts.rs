//! Parts of sentences that are put together at run time: counts, lists, roles, things.

super::phrases! {
    "1 night" => "1 คืน";
    "{count} nights" => "{count} คืน";
    "1 day" => "1 วัน";
    "{count} days" => "{count} วัน";
    "1 room is" => "1 ห้อง";
    "{count} rooms are" => "{count} ห้อง";
    "1 is" => "1 ห้อง";
    "{count} are" => "{count} ห้อง";
    "{names} or {last}" => "{names} หรือ {last}";
    "{names} and {last}" => "{names} และ {last}";
    "it has no room type; add one with a rate plan; {@more}"
        => "ยังไม่มีประเภทห้อง โปรดเพิ่มประเภทห้องพร้อมแผนราคา นอกจากนี้{@more}";
    "no room type has a rate plan; add one; {@more}"
        => "ยังไม่มีห้องประเภทใดที่มีแผนราคา โปรดเพิ่มแผนราคา นอกจากนี้{@more}";
    "you" => "คุณ";
    "your address" => "ที่อยู่ IP ของคุณ";
    "your organisation" => "องค์กรของคุณ";
    "a guest" => "ลูกค้า";
    "a partner" => "พาร์ทเนอร์";
    "an admin" => "ผู้ดูแลระบบ";
    "a guest or {@role}" => "ลูกค้าหรือ{@role}";
    "a partner or {@role}" => "พาร์ทเนอร์หรือ{@role}";
    "block" => "บล็อกห้องพัก";
    "booking" => "การจอง";
    "hold" => "รายการกันห้อง";
    "partner" => "พาร์ทเนอร์";
    "change" => "คำขอแก้ไข";
    "user" => "ผู้ใช้";
    "saved search" => "การค้นหาที่บันทึกไว้";
    "session" => "เซสชัน";
    "invitation" => "คำเชิญ";
    "api key" => "คีย์";
    "import" => "งานนำเข้า";
    "upload" => "รายการอัปโหลด";
    "photo" => "รูปภาพ";
    "promo code" => "รหัสโปรโมชัน";
    "province" => "จังหวัด";
    "rate plan" => "แผนราคา";
    "receipt" => "ใบเสร็จรับเงิน";
    "waitlist" => "คิวรอห้องว่าง";
    "webhook" => "เว็บฮุก";
    "delivery" => "รายการส่ง";
}
