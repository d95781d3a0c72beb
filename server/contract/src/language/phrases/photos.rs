//! Titles and details about photos.

super::phrases! {
    "Too many photos" => "มีรูปภาพมากเกินไป";
    "Photo not found" => "ไม่พบรูปภาพ";
    "Range outside the file" => "ช่วงข้อมูลอยู่นอกไฟล์";
    "A hotel can have {most} photos; delete one first."
        => "โรงแรมหนึ่งแห่งมีรูปภาพได้ไม่เกิน {most} รูป โปรดลบรูปเดิมก่อน";
    "The range lies beyond the end of the file." => "ช่วงข้อมูลที่ขออยู่เลยจุดสิ้นสุดของไฟล์";
    "must be one of this hotel's room types" => "ต้องเป็นประเภทห้องของโรงแรมนี้";
    "must fit in {most} bytes; shorten it" => "ต้องยาวไม่เกิน {most} ไบต์ โปรดย่อให้สั้นลง";
    "must be a file of at most {most} MiB" => "ต้องเป็นไฟล์ขนาดไม่เกิน {most} MiB";
    "must be a photo in JPEG, PNG or lossy WebP"
        => "ต้องเป็นรูปภาพชนิด JPEG, PNG หรือ WebP แบบ lossy";
    "has too many pixels; save it as a smaller JPEG"
        => "มีจำนวนพิกเซลมากเกินไป โปรดบันทึกเป็น JPEG ที่เล็กลง";
    "is damaged or incomplete; save the photo again"
        => "ไฟล์เสียหายหรือไม่ครบถ้วน โปรดบันทึกรูปภาพใหม่";
    "contains more than a photo; save the photo again"
        => "ไฟล์มีเนื้อหาอื่นปนอยู่กับรูปภาพ โปรดบันทึกรูปภาพใหม่";
}
