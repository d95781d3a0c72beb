//! Titles and details about accounts, organisations, API keys and moderation.

super::phrases! {
    "API key not found" => "ไม่พบคีย์ API";
    "The account is locked" => "บัญชีถูกล็อก";
    "The address has an account" => "อีเมลนี้มีบัญชีอยู่แล้ว";
    "Accounts are managed elsewhere" => "บัญชีอยู่ในการดูแลของระบบภายนอก";
    "Wrong address or password" => "อีเมลหรือรหัสผ่านไม่ถูกต้อง";
    "Too many wrong passwords" => "ใส่รหัสผ่านผิดหลายครั้งเกินไป";
    "The refresh token was used before" => "รีเฟรชโทเค็นถูกใช้ไปแล้ว";
    "The session or key has ended" => "เซสชันหรือคีย์สิ้นสุดแล้ว";
    "Change not found" => "ไม่พบคำขอแก้ไข";
    "Invitation not found" => "ไม่พบคำเชิญ";
    "Requested too often" => "ทำรายการบ่อยเกินไป";
    "The organisation awaits approval" => "องค์กรอยู่ระหว่างรออนุมัติ";
    "The last owner cannot leave" => "นำเจ้าของคนสุดท้ายออกไม่ได้";
    "The user has a stay that is not over" => "ผู้ใช้มีการเข้าพักที่ยังไม่สิ้นสุด";
    "The user has money that is not settled" => "ผู้ใช้มียอดเงินที่ยังค้างอยู่";
    "The address is not verified" => "อีเมลยังไม่ได้รับการยืนยัน";
    "The organisation is not approved" => "องค์กรยังไม่ได้รับการอนุมัติ";
    "The organisation is suspended" => "องค์กรถูกระงับ";
    "Session not found" => "ไม่พบเซสชัน";
    "The user has another role" => "ผู้ใช้มีบทบาทอื่นอยู่แล้ว";
    "User not found" => "ไม่พบผู้ใช้";
    "Invalid token from a mail" => "รหัสจากอีเมลใช้ไม่ได้";
    "The e-mail address or the password is wrong." => "อีเมลหรือรหัสผ่านไม่ถูกต้อง";
    "Too many wrong passwords were tried. Wait, or reset the password."
        => "ใส่รหัสผ่านผิดหลายครั้งเกินไป โปรดรอสักครู่หรือตั้งรหัสผ่านใหม่";
    "An operator has locked this account; contact the marketplace."
        => "บัญชีนี้ถูกล็อก โปรดติดต่อผู้ให้บริการ";
    "This address has an account. Sign in, or reset its password."
        => "อีเมลนี้มีบัญชีอยู่แล้ว โปรดเข้าสู่ระบบหรือตั้งรหัสผ่านใหม่";
    "The refresh token is wrong, or its session has ended; sign in again."
        => "รีเฟรชโทเค็นไม่ถูกต้องหรือเซสชันสิ้นสุดแล้ว โปรดเข้าสู่ระบบอีกครั้ง";
    "This refresh token was used before, so its session was ended; sign in again."
        => "รีเฟรชโทเค็นนี้ถูกใช้ไปแล้ว ระบบจึงยุติเซสชัน โปรดเข้าสู่ระบบอีกครั้ง";
    "is wrong, used or expired; request a new mail"
        => "ไม่ถูกต้อง ถูกใช้ไปแล้ว หรือหมดอายุ โปรดขออีเมลฉบับใหม่";
    "required unless you are signed in with the invited address"
        => "ต้องระบุ เว้นแต่เข้าสู่ระบบด้วยอีเมลที่ได้รับเชิญแล้ว";
    "This can be done at most {most} times an hour; wait."
        => "ทำรายการนี้ได้ไม่เกิน {most} ครั้งต่อชั่วโมง โปรดรอสักครู่";
    "The organisation can change nothing more until an admin has approved it."
        => "องค์กรจะแก้ไขข้อมูลเพิ่มได้เมื่อผู้ดูแลระบบอนุมัติแล้ว";
    "The user is an admin or already belongs to an organisation."
        => "ผู้ใช้นี้เป็นผู้ดูแลระบบหรือสังกัดองค์กรอยู่แล้ว";
    "An organisation needs an owner; invite another one first."
        => "องค์กรต้องมีเจ้าของ โปรดเชิญเจ้าของคนใหม่ก่อน";
    "A refund, a payment or a dispute is still open. Wait until it is settled, or ask the hotel."
        => "ยังมีการคืนเงิน การชำระเงิน หรือข้อโต้แย้งการชำระเงินค้างอยู่ โปรดรอจนกว่าจะเรียบร้อย หรือสอบถามโรงแรม";
    "A stay is not over, or is being paid for. Cancel it, or wait until after check-out."
        => "มีการเข้าพักที่ยังไม่สิ้นสุดหรืออยู่ระหว่างชำระเงิน โปรดยกเลิกการจอง หรือรอจนพ้นวันเช็กเอาต์";
    "Verify the e-mail address first, so that the bookings made under it are erased too."
        => "โปรดยืนยันอีเมลก่อน เพื่อให้ข้อมูลในการจองที่ใช้อีเมลนี้ถูกลบด้วย";
    "must be in the future" => "ต้องเป็นเวลาในอนาคต";
    "must name at least one scope" => "ต้องระบุขอบเขตสิทธิ์อย่างน้อยหนึ่งรายการ";
    "There may be at most {most} of these; remove one first."
        => "มีได้ไม่เกิน {most} รายการ โปรดลบรายการเดิมก่อน";
    "The session has ended, or the API key is wrong or was revoked."
        => "เซสชันสิ้นสุดแล้ว หรือคีย์ API ไม่ถูกต้องหรือถูกเพิกถอน";
    "The organisation's status is `{status}`; approve it first."
        => "องค์กรมีสถานะ `{status}` โปรดอนุมัติองค์กรก่อน";
    "The API key lacks the scope `{scope}`." => "คีย์ API นี้ไม่มีสิทธิ์ `{scope}`";
    "API keys cannot use this operation; sign in."
        => "ใช้คีย์ API กับคำสั่งนี้ไม่ได้ โปรดเข้าสู่ระบบ";
    "This operation is for owners of the organisation." => "คำสั่งนี้ใช้ได้เฉพาะเจ้าขององค์กร";
    "Only the hotel can set `channel` or `complimentary`."
        => "เฉพาะโรงแรมเท่านั้นที่กำหนด `channel` หรือ `complimentary` ได้";
    "The organisation is suspended; contact the marketplace."
        => "องค์กรถูกระงับ โปรดติดต่อผู้ให้บริการ";
    "This deployment has no accounts of its own; use its external issuer."
        => "ระบบนี้ไม่มีบัญชีผู้ใช้ของตนเอง โปรดใช้ผู้ออกโทเค็นภายนอกของระบบ";
    "Send the session's access token or its refresh token."
        => "โปรดส่งแอ็กเซสโทเค็นหรือรีเฟรชโทเค็นของเซสชัน";
}
