//! Titles and details about imports and uploads.

super::phrases! {
    "No room for another file" => "ไม่มีพื้นที่สำหรับไฟล์เพิ่ม";
    "The file is gone" => "ไฟล์สูญหาย";
    "Import not found" => "ไม่พบงานนำเข้า";
    "The import has not ended" => "งานนำเข้ายังไม่สิ้นสุด";
    "The storage for files is unavailable" => "ที่เก็บไฟล์ไม่พร้อมใช้งาน";
    "Too many files" => "มีไฟล์มากเกินไป";
    "Nothing was uploaded" => "ยังไม่ได้อัปโหลดไฟล์";
    "Upload not found" => "ไม่พบรายการอัปโหลด";
    "The file has another size" => "ขนาดไฟล์ไม่ตรงกับที่แจ้งไว้";
    "Send the file as `text/csv`, `application/json` or `application/x-ndjson`."
        => "โปรดส่งไฟล์เป็น `text/csv`, `application/json` หรือ `application/x-ndjson`";
    "Only a file that is the whole body of an import may be compressed, with `gzip` or `zstd`."
        => "บีบอัดได้เฉพาะไฟล์ที่เป็นเนื้อหาทั้งหมดของคำขอนำเข้า โดยใช้ `gzip` หรือ `zstd`";
    "The form must be complete and have exactly one part, the file."
        => "ฟอร์มต้องครบถ้วนและมีเพียงส่วนเดียวคือไฟล์";
    "The file did not arrive in time; send it again."
        => "ระบบได้รับไฟล์ไม่ครบภายในเวลาที่กำหนด โปรดส่งอีกครั้ง";
    "Your organisation has {most} files in progress; wait until one is done."
        => "องค์กรของคุณมีไฟล์ที่กำลังดำเนินการอยู่ {most} ไฟล์ โปรดรอให้ไฟล์ใดไฟล์หนึ่งเสร็จก่อน";
    "Too many files are in progress here; try again later."
        => "ระบบมีไฟล์ที่กำลังดำเนินการมากเกินไป โปรดลองอีกครั้งภายหลัง";
    "The storage for files cannot be reached; try again later."
        => "ติดต่อที่เก็บไฟล์ไม่ได้ โปรดลองอีกครั้งภายหลัง";
    "The stored file is gone, for example after a restore from a backup. The counts say how far \
     the import came."
        => "ไฟล์ที่เก็บไว้สูญหาย เช่น หลังการกู้คืนจากข้อมูลสำรอง โปรดดูจากยอดนับว่านำเข้าไปแล้วเท่าใด";
    "The report is ready when the import has ended." => "รายงานจะพร้อมเมื่องานนำเข้าสิ้นสุด";
    "Send the file to the upload's address first." => "โปรดส่งไฟล์ไปยังที่อยู่สำหรับอัปโหลดก่อน";
    "The file must have the {bytes} bytes that were announced."
        => "ไฟล์ต้องมีขนาด {bytes} ไบต์ตามที่แจ้งไว้";
}
