//! What is wrong with a request as a whole: its head, its token, its body.

super::phrases! {
    "This has changed since you read it. Read it again, and reapply your change."
        => "ข้อมูลเปลี่ยนไปหลังจากที่คุณอ่าน โปรดอ่านข้อมูลล่าสุดแล้วแก้ไขอีกครั้ง";
    "An internal error occurred. This request changed nothing unless a retry with the same \
     Idempotency-Key says otherwise. Quote `trace_id` when you report it."
        => "เกิดข้อผิดพลาดภายในระบบ คำขอนี้ไม่ได้เปลี่ยนแปลงข้อมูล เว้นแต่การส่งซ้ำด้วย Idempotency-Key \
            เดิมจะแจ้งผลเป็นอย่างอื่น โปรดระบุ `trace_id` เมื่อแจ้งปัญหา";
    "Send one Authorization header." => "โปรดส่งเฮดเดอร์ Authorization เพียงรายการเดียว";
    "The Authorization header must have the form `Bearer <token>`."
        => "เฮดเดอร์ Authorization ต้องอยู่ในรูปแบบ `Bearer <token>`";
    "This operation requires `Authorization: Bearer <token>`."
        => "การดำเนินการนี้ต้องระบุ `Authorization: Bearer <token>`";
    "The token has no partner organisation." => "โทเค็นไม่ได้ระบุองค์กรของพาร์ทเนอร์";
    "The token was not issued by this deployment, or it was changed."
        => "โทเค็นนี้ไม่ได้ออกโดยระบบนี้ หรือถูกแก้ไข";
    "The token has expired; get a new one." => "โทเค็นหมดอายุแล้ว โปรดขอโทเค็นใหม่";
    "The token is not valid yet (`nbf`); wait, or correct your issuer's clock."
        => "โทเค็นยังไม่ถึงเวลาใช้งาน (`nbf`) โปรดรอ หรือตั้งนาฬิกาของผู้ออกโทเค็นให้ตรง";
    "The token is for another audience (`aud`); get one for this deployment."
        => "โทเค็นนี้ออกให้ระบบอื่น (`aud`) โปรดขอโทเค็นสำหรับระบบนี้";
    "The token's key (`kid`) is unknown; get a new token."
        => "ไม่รู้จักคีย์ของโทเค็น (`kid`) โปรดขอโทเค็นใหม่";
    "The token has critical extensions (`crit`), which are not supported."
        => "โทเค็นมีส่วนขยายบังคับ (`crit`) ซึ่งระบบไม่รองรับ";
    "Send the body as `Content-Type: application/json`."
        => "โปรดส่งเนื้อหาคำขอโดยระบุ `Content-Type: application/json`";
    "Send this body uncompressed; only bulk streams support gzip and zstd."
        => "โปรดส่งเนื้อหานี้โดยไม่บีบอัด ระบบรองรับ gzip และ zstd เฉพาะสตรีมข้อมูล";
    "The body is incomplete." => "เนื้อหาคำขอไม่ครบถ้วน";
    "The body is not valid JSON: it ends too early." => "เนื้อหาคำขอไม่ใช่ JSON ที่ถูกต้อง เพราะข้อมูลไม่ครบ";
    "The line is not valid JSON: it ends too early." => "บรรทัดนี้ไม่ใช่ JSON ที่ถูกต้อง เพราะข้อมูลไม่ครบ";
    "The body is not UTF-8." => "เนื้อหาคำขอไม่ใช่ UTF-8";
    "The request's headers did not arrive completely in time; send it again on a new connection."
        => "ได้รับเฮดเดอร์ของคำขอไม่ครบภายในเวลาที่กำหนด โปรดเชื่อมต่อใหม่แล้วส่งอีกครั้ง";
    "The request timed out and may or may not have taken effect; send it again with the same \
     Idempotency-Key to get its outcome."
        => "คำขอหมดเวลาและยังไม่ทราบว่ามีผลแล้วหรือไม่ โปรดส่งคำขอซ้ำด้วย Idempotency-Key เดิมเพื่อดูผล";
    "Engine-Read supports only `linearizable`." => "Engine-Read รองรับเฉพาะค่า `linearizable`";
    "Max-Engine-Age must be a whole number of milliseconds."
        => "Max-Engine-Age ต้องเป็นจำนวนเต็มในหน่วยมิลลิวินาที";
    "This node's state may be older than you allow; use another node, or try again."
        => "ข้อมูลของโหนดนี้อาจเก่ากว่าที่คุณกำหนด โปรดใช้โหนดอื่นหรือลองอีกครั้ง";
    "No node can confirm a read right now." => "ขณะนี้ไม่มีโหนดใดยืนยันได้ว่าข้อมูลเป็นปัจจุบัน";
    "Min-Engine-Index must be the Engine-Index of an earlier reply."
        => "Min-Engine-Index ต้องเป็นค่า Engine-Index จากการตอบกลับก่อนหน้า";
    "The events after this position are not kept. Read the current state again, and continue after `oldest`."
        => "ไม่ได้เก็บเหตุการณ์หลังตำแหน่งนี้ไว้ โปรดอ่านสถานะปัจจุบันอีกครั้ง แล้วอ่านต่อจาก `oldest`";
    "Too many of your requests are waiting for events; close one first."
        => "คุณมีคำขอที่รอเหตุการณ์มากเกินไป โปรดปิดบางคำขอก่อน";
    "Too many requests are waiting for events at this node; try again."
        => "โหนดนี้มีคำขอที่รอเหตุการณ์มากเกินไป โปรดลองอีกครั้ง";
    "This node has not reached the position you have seen; try again."
        => "ข้อมูลของโหนดนี้ยังตามไม่ถึงตำแหน่งที่คุณเคยเห็น โปรดลองอีกครั้ง";
    "The request is too large." => "คำขอมีขนาดใหญ่เกินไป";
    "This operation does not support the body's media type." => "การดำเนินการนี้ไม่รองรับเนื้อหาชนิดที่ส่งมา";
    "The request does not match this path's parameters." => "คำขอไม่ตรงกับพารามิเตอร์ของพาธนี้";
    "Send `If-Match` with the ETag from when you read it, so that no other change is lost."
        => "โปรดส่ง `If-Match` พร้อม ETag ที่ได้รับตอนอ่านข้อมูล เพื่อไม่ให้เขียนทับการแก้ไขอื่น";
    "This listener does not accept that host name; use its address, or add the name to \
     `ops.hosts`."
        => "พอร์ตนี้ไม่รับชื่อโฮสต์ดังกล่าว โปรดใช้ที่อยู่ IP หรือเพิ่มชื่อใน `ops.hosts`";
    "The request has more than one `Host` header." => "คำขอมีเฮดเดอร์ `Host` มากกว่าหนึ่งรายการ";
    "The request's host must be a name or an address, with an optional port."
        => "โฮสต์ของคำขอต้องเป็นชื่อหรือที่อยู่ IP โดยจะระบุพอร์ตด้วยก็ได้";
    "The host in the request's target differs from `Host`." => "โฮสต์ใน URL ของคำขอไม่ตรงกับ `Host`";
    "An HTTP/1.1 request requires a `Host` header." => "คำขอ HTTP/1.1 ต้องมีเฮดเดอร์ `Host`";
    "The request names no host." => "คำขอไม่ได้ระบุโฮสต์";
    "`Transfer-Encoding` must be a single `chunked`, or absent."
        => "หากระบุ `Transfer-Encoding` ต้องเป็น `chunked` เพียงค่าเดียว";
    "In a path `%` must be followed by two hexadecimal digits."
        => "เครื่องหมาย `%` ในพาธต้องตามด้วยเลขฐานสิบหกสองหลัก";
    "The path contains a control character." => "พาธมีอักขระควบคุม";
    "The path's percent-encoding is not valid UTF-8." => "พาธที่ถอดรหัสแล้วไม่ใช่ UTF-8 ที่ถูกต้อง";
    "This operation requires an `Idempotency-Key` header: a unique value such as a UUID. Send the \
     same value when you retry."
        => "การดำเนินการนี้ต้องมีเฮดเดอร์ `Idempotency-Key` ที่มีค่าไม่ซ้ำกัน เช่น UUID และใช้ค่าเดิมเมื่อส่งคำขอซ้ำ";
    "This node has more to do than it gets done; nothing was changed."
        => "โหนดนี้มีงานมากเกินกว่าจะรับได้ ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "The body {@fault}." => "เนื้อหาคำขอ{@fault}";
    "The body is not valid JSON from line {line}, column {column} on."
        => "เนื้อหาคำขอไม่ใช่ JSON ที่ถูกต้องตั้งแต่บรรทัด {line} คอลัมน์ {column}";
    "The body is larger than {most} bytes." => "เนื้อหาคำขอมีขนาดเกิน {most} ไบต์";
    "{@what}; nothing was changed. Send the request again."
        => "{@what} ยังไม่มีการเปลี่ยนแปลงข้อมูล โปรดส่งคำขออีกครั้ง";
    "No part of the body arrived in time" => "ไม่ได้รับเนื้อหาคำขอภายในเวลาที่กำหนด";
    "The body did not arrive completely in time" => "ได้รับเนื้อหาคำขอไม่ครบภายในเวลาที่กำหนด";
    "{count} fields are invalid; see `errors`." => "มีข้อมูลไม่ถูกต้อง {count} ฟิลด์ ดูรายละเอียดใน `errors`";
    "A request may have at most {most} header lines." => "คำขอมีเฮดเดอร์ได้ไม่เกิน {most} บรรทัด";
    "An Idempotency-Key is one header of 1 to {most} printable ASCII characters."
        => "Idempotency-Key ต้องมีเพียงเฮดเดอร์เดียว และเป็นอักขระ ASCII ที่พิมพ์ได้ 1 ถึง {most} ตัว";
    "Too many requests from {@whom}: the limit is {most} per second; nothing was changed."
        => "มีคำขอจาก{@whom}เกินขีดจำกัด {most} ครั้งต่อวินาที ยังไม่มีการเปลี่ยนแปลงข้อมูล";
    "This operation is for {@wanted}; the token is {@found}'s."
        => "การดำเนินการนี้ใช้ได้เฉพาะ{@wanted} แต่โทเค็นนี้เป็นของ{@found}";
    "There is nothing at {path}; see `/docs`." => "ไม่พบ {path} โปรดดู `/docs`";
    "{path} does not support {method}; `Allow` lists the supported methods."
        => "{path} ไม่รองรับ {method} ดูเมธอดที่รองรับใน `Allow`";
}
