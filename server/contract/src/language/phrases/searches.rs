//! Titles and details about reference rates and saved searches.

super::phrases! {
    "Not a file of reference rates" => "ไม่ใช่ไฟล์อัตราแลกเปลี่ยนอ้างอิง";
    "Invalid reference rate" => "อัตราแลกเปลี่ยนอ้างอิงไม่ถูกต้อง";
    "Saved search not found" => "ไม่พบการค้นหาที่บันทึกไว้";
    "must be 1 for the base currency" => "ต้องเป็น 1 สำหรับสกุลเงินฐาน";
    "must be a decimal above 0 such as `37.683`, with at most 7 digits before the point and 12 \
     after it"
        => "ต้องเป็นเลขทศนิยมที่มากกว่า 0 เช่น `37.683` มีไม่เกิน 7 หลักหน้าจุด และ 12 หลักหลังจุด";
    "must not be in the future" => "ต้องไม่เป็นวันในอนาคต";
    "has expired with its reference rates; start again without a cursor"
        => "หมดอายุพร้อมกับอัตราแลกเปลี่ยนอ้างอิงที่ใช้ โปรดเริ่มใหม่โดยไม่ระบุเคอร์เซอร์";
    "The file has no rates; send the whole of `eurofxref.csv`."
        => "ไฟล์นี้ไม่มีอัตราแลกเปลี่ยน โปรดส่ง `eurofxref.csv` ทั้งไฟล์";
    "Line {line} has more or fewer cells than the header."
        => "บรรทัดที่ {line} มีจำนวนช่องไม่เท่ากับหัวตาราง";
    "Line {line} repeats a day with other rates." => "บรรทัดที่ {line} มีวันที่ซ้ำแต่อัตราแลกเปลี่ยนต่างกัน";
    "Column {column} has a rate, but no known currency code."
        => "คอลัมน์ที่ {column} มีอัตราแลกเปลี่ยน แต่ไม่มีรหัสสกุลเงินที่ระบบรู้จัก";
    "Line {line} does not begin with a date." => "บรรทัดที่ {line} ไม่ได้ขึ้นต้นด้วยวันที่";
    "Line {line} has no valid rate for {code}." => "บรรทัดที่ {line} มีอัตราของ {code} ที่ไม่ถูกต้อง";
    "The file must begin with `Date` and the codes of currencies, each once. Unpack the ECB's ZIP \
     file first."
        => "ไฟล์ต้องขึ้นต้นด้วย `Date` ตามด้วยรหัสสกุลเงินที่ไม่ซ้ำกัน โปรดแตกไฟล์ ZIP ของ ECB ก่อน";
}
