//! Business refusals and blockers, and why a node cannot take a request.

super::phrases! {
    "The hotel's status does not allow this; read the hotel."
        => "ทำรายการนี้ไม่ได้ในสถานะปัจจุบันของโรงแรม โปรดตรวจสอบสถานะของโรงแรม";
    "The hotel is on sale and would have nothing to book. Add a replacement first."
        => "โรงแรมเปิดขายอยู่และจะไม่เหลือห้องให้จอง โปรดเพิ่มรายการทดแทนก่อน";
    "The change is too large for one log entry; nothing was changed."
        => "การแก้ไขมีขนาดใหญ่เกินกว่าจะบันทึกได้ในครั้งเดียว ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "This Idempotency-Key was used for another request; use a new key."
        => "Idempotency-Key นี้ใช้กับคำขออื่นไปแล้ว โปรดใช้คีย์ใหม่";
    "The first request with this Idempotency-Key is still in progress; try again soon."
        => "คำขอแรกที่ใช้ Idempotency-Key นี้ยังดำเนินการอยู่ โปรดลองใหม่ในอีกสักครู่";
    "You have too many requests with an Idempotency-Key in flight; wait for one."
        => "คุณมีคำขอที่ใช้ Idempotency-Key ค้างอยู่มากเกินไป โปรดรอให้บางคำขอเสร็จก่อน";
    "It is not known yet whether the payment succeeded. Send this again with the same \
     Idempotency-Key to get the outcome; otherwise the hold expires."
        => "ยังไม่ทราบว่าชำระเงินสำเร็จหรือไม่ โปรดส่งคำขอซ้ำด้วย Idempotency-Key เดิมเพื่อดูผล \
            มิฉะนั้นการกันห้องจะหมดเวลา";
    "Too many requests are in flight, from you or from everyone; nothing was changed."
        => "มีคำขอของคุณหรือของทั้งระบบค้างอยู่มากเกินไป ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "No node can accept changes right now; nothing was changed."
        => "ขณะนี้ไม่มีโหนดใดรับการแก้ไขได้ ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "This node cannot reach the leader; nothing was changed."
        => "โหนดนี้ติดต่อโหนดหลักไม่ได้ ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "This node is stopping; nothing was changed." => "โหนดนี้กำลังหยุดทำงาน ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "The disks are full; nothing was changed." => "พื้นที่ดิสก์เต็ม ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "This may or may not have taken effect. Send it again with the same Idempotency-Key to get its \
     outcome."
        => "ยังไม่ทราบว่าคำขอนี้มีผลแล้วหรือไม่ โปรดส่งคำขอซ้ำด้วย Idempotency-Key เดิมเพื่อดูผล";
    "This may or may not have taken effect. Read the current state before you retry."
        => "ยังไม่ทราบว่าคำขอนี้มีผลแล้วหรือไม่ โปรดตรวจสอบข้อมูลล่าสุดก่อนลองใหม่";
    "This is more than one guest may hold at a time; request fewer rooms, or contact the hotel."
        => "เกินจำนวนที่ลูกค้าหนึ่งท่านกันไว้พร้อมกันได้ โปรดลดจำนวนห้องหรือติดต่อโรงแรม";
    "The hotel is not on sale." => "โรงแรมนี้ไม่ได้เปิดขาย";
    "There is no price for this night." => "คืนดังกล่าวยังไม่มีราคา";
    "A stay cannot start on this day." => "ไม่สามารถเช็กอินในวันดังกล่าวได้";
    "A stay cannot end on this day." => "ไม่สามารถเช็กเอาต์ในวันดังกล่าวได้";
    "The room does not accept this many guests." => "ห้องนี้รองรับผู้เข้าพักจำนวนนี้ไม่ได้";
    "This night has a price." => "คืนดังกล่าวมีราคากำหนดไว้แล้ว";
    "The rate plan has amounts in the current currency." => "แผนราคานี้มีจำนวนเงินในสกุลเงินปัจจุบัน";
    "There is no such promotion code." => "ไม่พบรหัสโปรโมชันนี้";
    "The code is not valid for this hotel." => "รหัสนี้ใช้กับโรงแรมนี้ไม่ได้";
    "The code is not valid for prices in this currency." => "รหัสนี้ใช้กับราคาในสกุลเงินนี้ไม่ได้";
    "The code is not valid today." => "รหัสนี้ใช้ในวันนี้ไม่ได้";
    "The code is not valid for this night." => "รหัสนี้ใช้กับคืนดังกล่าวไม่ได้";
    "The code has reached its maximum number of uses." => "รหัสนี้มีผู้ใช้ครบจำนวนสิทธิ์แล้ว";
    "The rest of the code's budget does not cover this stay."
        => "งบประมาณที่เหลือของรหัสนี้ไม่พอสำหรับการเข้าพักนี้";
    "This node is still fetching the audit trail; use another node, or try again."
        => "โหนดนี้ยังดึงประวัติการดำเนินการไม่ครบ โปรดใช้โหนดอื่นหรือลองอีกครั้ง";
    "This node is not set up yet." => "โหนดนี้ยังตั้งค่าไม่เสร็จ";
    "Internal error." => "เกิดข้อผิดพลาดภายในระบบ";
    "There is no such thing here." => "ไม่พบข้อมูลที่ระบุ";
    "The request exceeds what can be stored." => "คำขอมีข้อมูลเกินกว่าที่ระบบจัดเก็บได้";
    "This deployment has reached its limit for these." => "ข้อมูลประเภทนี้ถึงขีดจำกัดของระบบแล้ว";
    "This has changed since you read it; read it again."
        => "ข้อมูลเปลี่ยนไปหลังจากที่คุณอ่าน โปรดอ่านข้อมูลล่าสุดอีกครั้ง";
    "The id of the new object is already in use; use a new Idempotency-Key."
        => "รหัสของรายการใหม่ซ้ำกับที่มีอยู่ โปรดใช้ Idempotency-Key ใหม่";
    "No more idempotency keys can be stored right now; try again later."
        => "ขณะนี้ระบบเก็บ Idempotency-Key เพิ่มไม่ได้ โปรดลองใหม่ภายหลัง";
    "You have already used this client_reference." => "คุณใช้ client_reference นี้ไปแล้ว";
    "A stay needs at least one night: check_out must be after check_in."
        => "ต้องเข้าพักอย่างน้อยหนึ่งคืน โดย check_out ต้องอยู่หลัง check_in";
    "The stay is longer than the hotel allows." => "ระยะเวลาเข้าพักนานเกินกว่าที่โรงแรมกำหนด";
    "Check-in is before today at the hotel." => "วันเช็กอินผ่านไปแล้วตามเวลาของโรงแรม";
    "The stay includes nights that cannot be sold yet." => "การเข้าพักนี้มีบางคืนที่ยังไม่เปิดขาย";
    "The stay violates the hotel's restrictions; see `blockers`."
        => "การเข้าพักไม่ตรงตามเงื่อนไขของโรงแรม ดูรายละเอียดใน `blockers`";
    "Closed for these dates; see `blockers`." => "ปิดขายในวันที่เลือก ดูรายละเอียดใน `blockers`";
    "Some nights have no price; see `blockers`." => "บางคืนยังไม่มีราคา ดูรายละเอียดใน `blockers`";
    "The rooms do not accept this many guests." => "ห้องที่เลือกรองรับผู้เข้าพักจำนวนนี้ไม่ได้";
    "Some nights do not have enough rooms; see `blockers`."
        => "บางคืนมีห้องว่างไม่เพียงพอ ดูรายละเอียดใน `blockers`";
    "A night can have at most 4,095 rooms." => "แต่ละคืนมีห้องได้ไม่เกิน 4,095 ห้อง";
    "The price differs from the one you expected; see `total`."
        => "ราคาไม่ตรงกับยอดที่คุณระบุ ดูราคาปัจจุบันใน `total`";
    "You hold as many rooms as one guest may; release some, or wait."
        => "คุณกันห้องไว้ครบจำนวนที่กำหนดต่อท่านแล้ว โปรดปล่อยบางห้องหรือรอสักครู่";
    "The hold has expired." => "หมดเวลากันห้องแล้ว";
    "The hold was released." => "ห้องที่กันไว้ถูกปล่อยแล้ว";
    "The hold is already a booking; see `booking_id`."
        => "ห้องที่กันไว้ได้รับการยืนยันการจองแล้ว ดูรหัสการจองใน `booking_id`";
    "Another request is confirming this hold." => "มีคำขออื่นกำลังยืนยันรายการกันห้องนี้อยู่";
    "No payment is in progress for this hold." => "รายการกันห้องนี้ไม่มีการชำระเงินที่กำลังดำเนินการ";
    "The hold cannot be extended again." => "ไม่สามารถขยายเวลากันห้องได้อีก";
    "The payment was declined; the hold remains valid." => "การชำระเงินถูกปฏิเสธ แต่ระบบยังกันห้องไว้ให้";
    "Bookings, holds or blocks still depend on this."
        => "ยังมีการจอง การกันห้อง หรือบล็อกห้องพักที่ใช้รายการนี้อยู่";
    "The booking's state does not allow this." => "ทำรายการนี้ไม่ได้ในสถานะปัจจุบันของการจอง";
    "Rooms are available: hold them instead of waiting." => "ยังมีห้องว่าง คุณกันห้องได้ทันทีโดยไม่ต้องรอคิว";
    "The waitlist is full, or you have too many waitlist entries."
        => "คิวรอห้องว่างเต็มแล้ว หรือคุณลงชื่อรอไว้มากเกินไป";
    "The offer has become a booking; cancel the booking instead."
        => "ข้อเสนอนี้ยืนยันเป็นการจองแล้ว โปรดยกเลิกการจองแทน";
    "Other guests are waiting for these rooms; the hold cannot be extended."
        => "มีลูกค้าท่านอื่นรอห้องเหล่านี้อยู่ จึงขยายเวลากันห้องไม่ได้";
    "The block is tentative or released; this needs a definite block."
        => "บล็อกห้องพักนี้ยังไม่ยืนยันหรือถูกปล่อยแล้ว รายการนี้ต้องใช้บล็อกที่ยืนยันแล้ว";
    "This hotel has no such rate plan to derive prices from." => "โรงแรมนี้ไม่มีแผนราคาที่ระบุให้ใช้อ้างอิง";
    "A rate plan cannot derive its prices from itself, at any depth."
        => "แผนราคาอ้างอิงราคาจากตัวเองไม่ได้ ไม่ว่าโดยตรงหรือผ่านแผนอื่น";
    "Prices can be derived through at most three levels." => "อ้างอิงราคาต่อกันได้ไม่เกินสามชั้น";
    "The hotel has no such promotion code." => "โรงแรมไม่มีรหัสโปรโมชันนี้";
    "The promotion code is not valid for this stay; see `blockers`."
        => "รหัสโปรโมชันใช้กับการเข้าพักนี้ไม่ได้ ดูรายละเอียดใน `blockers`";
    "The promotion code is used up; see `blockers`."
        => "สิทธิ์ของรหัสโปรโมชันนี้เต็มแล้ว ดูรายละเอียดใน `blockers`";
    "The hotel's currency cannot change while prices, holds or bookings exist; see `blockers`, \
     `hold_id` and `booking_ids`. Remove the rate plans with prices, or add another hotel."
        => "เปลี่ยนสกุลเงินของโรงแรมไม่ได้ขณะที่ยังมีราคา การกันห้อง หรือการจอง ดูรายละเอียดใน `blockers`, \
            `hold_id` และ `booking_ids` โปรดลบแผนราคาที่มีราคาอยู่ หรือเพิ่มโรงแรมใหม่";
    "The hotel's time zone cannot change while prices, holds or bookings exist; see `blockers`, \
     `hold_id` and `booking_ids`. Remove the rate plans with prices, or add another hotel."
        => "เปลี่ยนเขตเวลาของโรงแรมไม่ได้ขณะที่ยังมีราคา การกันห้อง หรือการจอง ดูรายละเอียดใน `blockers`, \
            `hold_id` และ `booking_ids` โปรดลบแผนราคาที่มีราคาอยู่ หรือเพิ่มโรงแรมใหม่";
    "You have reached the limit of stored references; use the hold's id."
        => "รหัสอ้างอิงของคุณถึงขีดจำกัดแล้ว โปรดใช้รหัสของรายการกันห้องแทน";
    "You have reached the limit of stored idempotency keys; wait until the oldest expire."
        => "Idempotency-Key ของคุณถึงขีดจำกัดแล้ว โปรดรอให้คีย์เก่าหมดอายุ";
    "A limit for this kind of object was reached; see `cap` and `limit`."
        => "ข้อมูลประเภทนี้ถึงขีดจำกัดแล้ว ดูรายละเอียดใน `cap` และ `limit`";
    "You already have a promotion with this code." => "คุณมีโปรโมชันที่ใช้รหัสนี้อยู่แล้ว";
    "There is no such {@thing} here." => "ไม่พบ{@thing}ที่ระบุ";
    "The hotel is not ready for guests: {@reasons}." => "โรงแรมยังไม่พร้อมเปิดขาย: {@reasons}";
    "{@refusal} If an earlier attempt with this key got no answer, it may still succeed; send it \
     again to get its outcome."
        => "{@refusal} หากคำขอก่อนหน้าที่ใช้คีย์นี้ยังไม่ได้รับคำตอบ คำขอนั้นอาจยังสำเร็จได้ โปรดส่งซ้ำเพื่อดูผล";
    "Closed." => "ปิดขาย";
    "A stay that starts on this day needs at least {@nights}."
        => "หากเช็กอินวันดังกล่าว ต้องพักอย่างน้อย {@nights}";
    "A stay that starts on this day may have at most {@nights}."
        => "หากเช็กอินวันดังกล่าว พักได้ไม่เกิน {@nights}";
    "A stay with this night needs at least {@nights}."
        => "การเข้าพักที่รวมคืนดังกล่าวต้องพักอย่างน้อย {@nights}";
    "A stay with this night may have at most {@nights}."
        => "การเข้าพักที่รวมคืนดังกล่าวพักได้ไม่เกิน {@nights}";
    "{@free} available, {@wanted} requested." => "มีห้องว่าง {@free} แต่คุณต้องการ {@wanted}";
    "{@free} available, {@wanted} requested; {@held} on hold for now."
        => "มีห้องว่าง {@free} แต่คุณต้องการ {@wanted} ขณะนี้มีผู้กันไว้ชั่วคราว {@held}";
    "{@left} left in the block, {@wanted} requested." => "ในบล็อกเหลือ {@left} แต่คุณต้องการ {@wanted}";
    "An arrival on this day must be booked at least {@days} ahead."
        => "หากเช็กอินวันดังกล่าว ต้องจองล่วงหน้าอย่างน้อย {@days}";
    "An arrival on this day can be booked at most {@days} ahead."
        => "หากเช็กอินวันดังกล่าว จองล่วงหน้าได้ไม่เกิน {@days}";
    "Sales of this night ended on {day} at {hour}:{minute}."
        => "คืนดังกล่าวปิดรับจองแล้วเมื่อวันที่ {day} เวลา {hour}:{minute} น.";
    "One guest may hold {share} here; you hold {held} and requested {wanted} more."
        => "ลูกค้าหนึ่งท่านกันได้ไม่เกิน {share} ห้อง คุณกันไว้แล้ว {held} ห้อง และขอเพิ่มอีก {wanted} ห้อง";
    "The code needs a stay of at least {@nights}." => "รหัสนี้ใช้ได้เมื่อเข้าพักอย่างน้อย {@nights}";
}
