//! Titles and details about webhooks.

super::phrases! {
    "Delivery not found" => "ไม่พบรายการส่ง";
    "Too many messages are waiting" => "มีข้อความรอส่งมากเกินไป";
    "Webhook not found" => "ไม่พบเว็บฮุก";
    "Invalid URL" => "URL ไม่ถูกต้อง";
    "URL not allowed" => "ไม่อนุญาตให้ใช้ URL นี้";
    "must name 1 to {most} types" => "ต้องระบุ 1 ถึง {most} ประเภท";
    "must be an https URL of at most {most} ASCII characters, without user, password or fragment"
        => "ต้องเป็น URL แบบ https ที่เป็นอักขระ ASCII ไม่เกิน {most} ตัว โดยไม่มีชื่อผู้ใช้ รหัสผ่าน หรือส่วนท้ายหลัง #";
    "must begin with `https://` and name a host on the public internet"
        => "ต้องขึ้นต้นด้วย `https://` และระบุโฮสต์บนอินเทอร์เน็ตสาธารณะ";
    "{most} tests and redeliveries are waiting; try again later."
        => "มีข้อความทดสอบและข้อความส่งซ้ำรออยู่ {most} รายการ โปรดลองอีกครั้งภายหลัง";
}
