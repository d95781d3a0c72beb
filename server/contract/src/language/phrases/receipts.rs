//! Titles and details about receipts.

super::phrases! {
    "No further receipt" => "ออกใบเสร็จเพิ่มไม่ได้";
    "No rate for a tax invoice" => "ไม่มีอัตราแลกเปลี่ยนสำหรับใบกำกับภาษี";
    "Receipt not found" => "ไม่พบใบเสร็จรับเงิน";
    "Nothing to issue a receipt for" => "ไม่มียอดเงินที่ต้องออกใบเสร็จ";
    "A receipt was voided" => "มีใบเสร็จที่ถูกยกเลิก";
    "No money was received for this booking that its receipts do not state. To correct a receipt, the hotel voids it first."
        => "การจองนี้ไม่มียอดรับเงินที่ยังไม่ได้ออกใบเสร็จ หากต้องการแก้ไขใบเสร็จ โรงแรมต้องยกเลิกฉบับเดิมก่อน";
    "The hotel has voided a receipt of this booking; ask the hotel to replace it."
        => "โรงแรมได้ยกเลิกใบเสร็จของการจองนี้ โปรดขอให้โรงแรมออกฉบับใหม่แทน";
    "This booking has too many receipts, or is too old for another one."
        => "การจองนี้มีใบเสร็จครบจำนวนสูงสุดแล้ว หรือเก่าเกินกว่าจะออกใบเสร็จได้";
    "A tax invoice must show baht, and there is no exchange rate for this currency. Ask the marketplace to set one, or leave out the address for a plain receipt."
        => "ใบกำกับภาษีต้องแสดงจำนวนเงินบาท แต่ยังไม่มีอัตราแลกเปลี่ยนของสกุลเงินนี้ โปรดขอให้ผู้ดูแลระบบกำหนดอัตรา หรือไม่ระบุที่อยู่เพื่อรับใบเสร็จธรรมดา";
    "must be left out, because the guest was erased" => "ต้องไม่ระบุ เนื่องจากข้อมูลของผู้เข้าพักถูกลบแล้ว";
    "must be sent in Thai or Latin letters, which a receipt can print"
        => "ต้องระบุเป็นอักษรไทยหรืออักษรละติน ซึ่งพิมพ์บนใบเสร็จได้";
    "is needed with a branch" => "ต้องระบุเมื่อระบุสาขา";
    "must be a Thai tax id: 13 digits, of which the last checks the others"
        => "ต้องเป็นเลขประจำตัวผู้เสียภาษี 13 หลัก ที่มีเลขตรวจสอบหลักสุดท้ายถูกต้อง";
    "must be 5 digits, `00000` for the head office" => "ต้องเป็นตัวเลข 5 หลัก โดยสำนักงานใหญ่ใช้ `00000`";
}
