//! Titles and details about payments.

super::phrases! {
    "The amount is not open" => "ไม่มียอดค้างตามจำนวนนี้";
    "The hotel does not take this method" => "โรงแรมไม่รับวิธีชำระเงินนี้";
    "Invalid PromptPay id" => "หมายเลขพร้อมเพย์ไม่ถูกต้อง";
    "a whole number of minor units, or an object with `amount` and `currency`"
        => "จำนวนเต็มในหน่วยย่อยของสกุลเงิน หรือออบเจ็กต์ที่มี `amount` และ `currency`";
    "The fee is too high" => "ค่าธรรมเนียมสูงเกินไป";
    "The step cannot be reversed" => "กลับรายการนี้ไม่ได้";
    "The cluster is being upgraded" => "ระบบกำลังอัปเกรด";
    "This is possible once all nodes are upgraded; nothing was changed."
        => "ทำรายการนี้ได้เมื่ออัปเกรดครบทุกโหนดแล้ว ยังไม่มีการเปลี่ยนแปลงใด ๆ";
    "Only the hotel or an admin can name a `fee` or another initiator."
        => "เฉพาะโรงแรมหรือผู้ดูแลระบบเท่านั้นที่ระบุ `fee` หรือผู้ขอรายอื่นได้";
    "must be at most {most} minor units of {code}: a fee cannot be raised, and only the guest's own wish costs one"
        => "ต้องไม่เกิน {most} หน่วยย่อยของ {code} เพราะเพิ่มค่าธรรมเนียมไม่ได้ และคิดค่าธรรมเนียมเฉพาะเมื่อผู้เข้าพักเป็นผู้ขอ";
    "The fee differs from the one you expected; see `fee`."
        => "ค่าธรรมเนียมไม่ตรงกับที่คุณคาดไว้ โปรดดู `fee`";
    "Only a step that staff have entered can be reversed: once, and before money is returned because of it."
        => "กลับรายการได้เฉพาะรายการที่พนักงานบันทึกเอง ได้ครั้งเดียว และต้องยังไม่มีการคืนเงินจากรายการนั้น";
    "Invalid signature" => "ลายเซ็นไม่ถูกต้อง";
    "Payment provider not found" => "ไม่พบผู้ให้บริการชำระเงิน";
    "Too many PromptPay codes" => "ขอคิวอาร์โค้ดพร้อมเพย์บ่อยเกินไป";
    "The guest has to confirm the payment" => "ลูกค้าต้องยืนยันการชำระเงิน";
    "Send the guest to `redirect_url`. When they are back, send this again with the same \
     Idempotency-Key."
        => "โปรดพาลูกค้าไปที่ `redirect_url` เมื่อลูกค้ากลับมาแล้ว ให้ส่งคำขอซ้ำด้วย Idempotency-Key เดิม";
    "Cards cannot be accepted now" => "ขณะนี้รับชำระด้วยบัตรไม่ได้";
    "Cards cannot be accepted at the moment. Your card is not the reason, and nothing was \
     charged. Pay in another way, or try again later."
        => "ขณะนี้ระบบรับชำระด้วยบัตรไม่ได้ ปัญหาไม่ได้เกิดจากบัตรของคุณ และไม่มีการเรียกเก็บเงิน \
            โปรดชำระด้วยวิธีอื่นหรือลองใหม่ภายหลัง";
    "must be an http or https URL of at most {most} bytes"
        => "ต้องเป็น URL แบบ http หรือ https ที่ยาวไม่เกิน {most} ไบต์";
    "You have asked for too many PromptPay codes in a day. Pay by card, or wait."
        => "คุณขอคิวอาร์โค้ดพร้อมเพย์เกินจำนวนที่กำหนดต่อวัน โปรดชำระด้วยบัตรหรือรอก่อน";
    "required with this method" => "ต้องระบุเมื่อใช้วิธีชำระเงินนี้";
    "must be one of this deployment's methods: {methods}"
        => "ต้องเป็นวิธีชำระเงินที่ระบบนี้รองรับ: {methods}";
    "cannot pay for this stay; choose another method"
        => "ใช้ชำระค่าที่พักรายการนี้ไม่ได้ โปรดเลือกวิธีอื่น";
    "must be 1 to {most} minor units of {code}, which is what is open"
        => "ต้องอยู่ระหว่าง 1 ถึง {most} หน่วยย่อยของ {code} ซึ่งเป็นยอดค้าง";
    "must be a Thai mobile number such as `+66812345678`, without spaces, or a tax id of 13 digits"
        => "ต้องเป็นหมายเลขมือถือไทย เช่น `+66812345678` โดยไม่เว้นวรรค หรือเลขประจำตัวผู้เสียภาษี 13 หลัก";
    "This deployment takes no webhooks from this provider."
        => "ระบบนี้ไม่รับเว็บฮุกจากผู้ให้บริการรายนี้";
    "The signature is wrong or missing, or its timestamp is more than five minutes away."
        => "ลายเซ็นไม่ถูกต้อง ไม่มีลายเซ็น หรือเวลาที่ลงนามต่างจากปัจจุบันเกินห้านาที";
    "The body has not the form that this provider's webhooks have."
        => "เนื้อหาไม่ตรงกับรูปแบบเว็บฮุกของผู้ให้บริการรายนี้";
    "The provider did not say what this webhook is about; send it again."
        => "ผู้ให้บริการยังไม่ตอบรายละเอียดของเว็บฮุกนี้ โปรดส่งอีกครั้ง";
}
