//! Why a line of the bulk stream was rejected, or why the stream ended.

super::phrases! {
    "A night can have at most 4,095 rooms, including overbooking."
        => "แต่ละคืนมีห้องได้ไม่เกิน 4,095 ห้อง รวมห้องที่รับจองเกิน";
    "A line with a rate plan needs a room type." => "บรรทัดที่ระบุแผนราคาต้องระบุประเภทห้องด้วย";
    "Name a room type, or a hotel to open or close."
        => "โปรดระบุประเภทห้อง หรือโรงแรมที่ต้องการเปิดหรือปิดขาย";
    "The line has the name of a room type or rate plan, but no id in `room_type`. Add the id, or \
     remove the names if you mean the whole hotel."
        => "บรรทัดนี้มีชื่อประเภทห้องหรือแผนราคา แต่ไม่มีรหัสใน `room_type` โปรดระบุรหัส หรือลบชื่อออกหากหมายถึงทั้งโรงแรม";
    "The line has the name of a rate plan, but no id in `rate_plan`. Add the id, or remove the \
     name if you mean the whole room type."
        => "บรรทัดนี้มีชื่อแผนราคา แต่ไม่มีรหัสใน `rate_plan` โปรดระบุรหัส หรือลบชื่อออกหากหมายถึงทั้งประเภทห้อง";
    "The name is that of another hotel than the id; correct one of them."
        => "ชื่อและรหัสเป็นของคนละโรงแรม โปรดแก้ไขให้ตรงกัน";
    "The name is that of another room type than the id; correct one of them."
        => "ชื่อและรหัสเป็นของคนละประเภทห้อง โปรดแก้ไขให้ตรงกัน";
    "The name is that of another rate plan than the id; correct one of them."
        => "ชื่อและรหัสเป็นของคนละแผนราคา โปรดแก้ไขให้ตรงกัน";
    "There is no such room type here." => "ไม่พบประเภทห้องที่ระบุ";
    "The room type has no such rate plan." => "ประเภทห้องนี้ไม่มีแผนราคาที่ระบุ";
    "The line contains no value to write." => "บรรทัดนี้ไม่มีค่าที่จะบันทึก";
    "Prices and stay restrictions belong to a rate plan; name it."
        => "ราคาและเงื่อนไขการเข้าพักผูกกับแผนราคา โปรดระบุแผนราคา";
    "`to` is before `from`." => "วันที่ `to` อยู่ก่อน `from`";
    "The range contains none of these days of the week." => "ช่วงวันที่นี้ไม่มีวันในสัปดาห์ที่ระบุ";
    "The range begins before today at the hotel." => "ช่วงวันที่เริ่มก่อนวันนี้ตามเวลาของโรงแรม";
    "The range ends after the last night that can be sold." => "ช่วงวันที่สิ้นสุดหลังคืนสุดท้ายที่เปิดขายได้";
    "The allotment would be negative." => "ค่านี้จะทำให้โควตาห้องติดลบ";
    "The price is out of range." => "ราคาอยู่นอกช่วงที่กำหนด";
    "A stay limit must be 0 (none) to 62 nights." => "เงื่อนไขจำนวนคืนต้องอยู่ระหว่าง 0 (ไม่จำกัด) ถึง 62 คืน";
    "The maximum stay would be below the minimum." => "ค่านี้จะทำให้จำนวนคืนสูงสุดน้อยกว่าจำนวนคืนขั้นต่ำ";
    "More rooms than that are already held or sold." => "มีห้องที่กันไว้หรือขายแล้วมากกว่าจำนวนนี้";
    "Days of advance must be 0 to 1,100." => "จำนวนวันจองล่วงหน้าต้องอยู่ระหว่าง 0 ถึง 1,100 วัน";
    "A cut-off must be 0 to 1,100 days ahead, at a time of day."
        => "กำหนดปิดรับจองต้องอยู่ล่วงหน้า 0 ถึง 1,100 วัน และระบุเวลาให้ถูกต้อง";
    "Numbers of adults must be in ascending order from 1, each with one price, 12 at most."
        => "จำนวนผู้ใหญ่ต้องเรียงจากน้อยไปมากตั้งแต่ 1 มีรายการละหนึ่งราคา และไม่เกิน 12 รายการ";
    "The prices of this rate plan are derived; write those of its parent."
        => "แผนราคานี้อ้างอิงราคาจากแผนอื่น โปรดแก้ไขราคาที่แผนราคาหลัก";
    "The price is outside the rate plan's limits." => "ราคาอยู่นอกช่วงที่แผนราคากำหนด";
    "The line sets the same field twice to different values."
        => "บรรทัดนี้กำหนดฟิลด์เดียวกันสองครั้งด้วยค่าที่ต่างกัน";
    "There is no such hotel here." => "ไม่พบโรงแรมที่ระบุ";
    "Without a room type only `closed` can be set." => "หากไม่ระบุประเภทห้อง จะกำหนดได้เฉพาะ `closed`";
    "Rooms were held, sold or released after that version."
        => "มีการกัน ขาย หรือปล่อยห้องหลังจากเวอร์ชันดังกล่าว";
    "This version does not exist yet; send the one that came with the inventory you read."
        => "ยังไม่มีเวอร์ชันนี้ โปรดส่งเวอร์ชันที่ได้รับพร้อมข้อมูลห้องคงเหลือ";
    "The deployment has reached its limit for nights with restrictions."
        => "จำนวนคืนที่มีเงื่อนไขถึงขีดจำกัดของระบบแล้ว";
    "You have as many nights with dated rules as one partner may."
        => "จำนวนคืนที่มีเงื่อนไขเฉพาะวันของคุณถึงขีดจำกัดต่อพาร์ทเนอร์แล้ว";
    "Send lines as `Content-Type: application/x-ndjson` or `text/csv`."
        => "โปรดส่งข้อมูลโดยระบุ `Content-Type: application/x-ndjson` หรือ `text/csv`";
    "Stopped at the first rejected line, as requested." => "ระบบหยุดที่บรรทัดแรกที่ถูกปฏิเสธตามที่คุณกำหนด";
    "The line was cut short; it was not applied." => "บรรทัดนี้ส่งมาไม่ครบ จึงไม่ได้บันทึก";
    "The line is not UTF-8; convert TIS-620 or Windows-874 text first."
        => "บรรทัดนี้ไม่ใช่ UTF-8 โปรดแปลงข้อความ TIS-620 หรือ Windows-874 ก่อนส่ง";
    "Bulk streams support only `Content-Encoding: gzip`, `zstd` or none."
        => "สตรีมข้อมูลรองรับเฉพาะ `Content-Encoding: gzip`, `zstd` หรือแบบไม่บีบอัด";
    "The request was cut short." => "คำขอขาดหายก่อนส่งครบ";
    "The gzip data is damaged." => "ข้อมูล gzip เสียหาย";
    "The gzip data ends too early, or its checksum is wrong."
        => "ข้อมูล gzip ส่งมาไม่ครบ หรือค่าตรวจสอบไม่ถูกต้อง";
    "Too many bulk streams are open on this node; nothing was read."
        => "โหนดนี้มีสตรีมข้อมูลเปิดอยู่มากเกินไป ระบบยังไม่ได้อ่านข้อมูลที่ส่งมา";
    "There is no such source here." => "ไม่พบแหล่งข้อมูลที่ระบุ";
    "The hotel's prices are in {currency}." => "ราคาของโรงแรมนี้ใช้สกุลเงิน {currency}";
    "A line has at most {most} bytes." => "แต่ละบรรทัดต้องยาวไม่เกิน {most} ไบต์";
    "No line was accepted for {seconds} seconds; open a stream when there is something to send."
        => "ไม่มีบรรทัดที่รับได้เป็นเวลา {seconds} วินาที โปรดเปิดสตรีมเมื่อมีข้อมูลจะส่ง";
    "The stream is longer than {most} bytes." => "สตรีมยาวเกิน {most} ไบต์";
    "The stream inflates to more than {ratio} times what was sent; send it uncompressed."
        => "สตรีมที่คลายการบีบอัดแล้วใหญ่เกิน {ratio} เท่าของที่ส่งมา โปรดส่งโดยไม่บีบอัด";
    "No line with content ended within {most} bytes." => "ไม่พบบรรทัดข้อมูลที่สมบูรณ์ภายใน {most} ไบต์";
    "More than {most} blank lines came in a row." => "มีบรรทัดว่างติดต่อกันเกิน {most} บรรทัด";
    "Your organisation has {count} open bulk streams; close one, or send more lines through them."
        => "องค์กรของคุณเปิดสตรีมข้อมูลอยู่แล้ว {count} สตรีม โปรดปิดบางสตรีม หรือส่งข้อมูลผ่านสตรีมที่เปิดอยู่";
    "The line is not valid JSON from column {column} on."
        => "บรรทัดนี้ไม่ใช่ JSON ที่ถูกต้องตั้งแต่คอลัมน์ {column}";
    "The zstd data ends too early." => "ข้อมูล zstd ส่งมาไม่ครบ";
    "The zstd data is damaged, or needs a window of more than 8 MiB."
        => "ข้อมูล zstd เสียหาย หรือใช้หน้าต่างการบีบอัดเกิน 8 MiB";
    "The text is UTF-16; save it as UTF-8." => "ข้อความนี้เป็น UTF-16 โปรดบันทึกเป็น UTF-8";
    "The file is not one complete JSON list of lines."
        => "ไฟล์นี้ไม่ใช่รายการ JSON ที่สมบูรณ์หนึ่งรายการ";
    "The file is empty; its first row must name the columns."
        => "ไฟล์นี้ว่างเปล่า แถวแรกต้องระบุชื่อคอลัมน์";
    "The line names another currency than `?currency=`."
        => "บรรทัดนี้ระบุสกุลเงินไม่ตรงกับ `?currency=`";
    "`allotment_delta` needs a column `seq`, so that no retry adds twice."
        => "การใช้ `allotment_delta` ต้องมีคอลัมน์ `seq` เพื่อไม่ให้บวกซ้ำเมื่อส่งใหม่";
    "A quoted cell must end with a quote, on the same line."
        => "เซลล์ที่เปิดด้วยอัญประกาศต้องปิดด้วยอัญประกาศในบรรทัดเดียวกัน";
    "The header has the column `{name}` twice." => "แถวหัวตารางมีคอลัมน์ `{name}` ซ้ำกัน";
    "The header lacks the column `{name}`." => "แถวหัวตารางไม่มีคอลัมน์ `{name}`";
    "Give prices in major units (`price`) or minor units (`price_minor`), not both."
        => "โปรดระบุราคาเป็นหน่วยหลัก (`price`) หรือหน่วยย่อย (`price_minor`) อย่างใดอย่างหนึ่ง";
    "Prices in major units need a currency: fill a column `currency`, or add `?currency=`."
        => "ราคาหน่วยหลักต้องมีสกุลเงิน โปรดกรอกคอลัมน์ `currency` หรือเพิ่ม `?currency=`";
    "Rows must end with a line feed; save the file as CSV UTF-8."
        => "แต่ละแถวต้องจบด้วยอักขระขึ้นบรรทัดใหม่ โปรดบันทึกไฟล์เป็น CSV UTF-8";
    "The column `{name}` is unknown; name the columns as an export does."
        => "ไม่รู้จักคอลัมน์ `{name}` โปรดใช้ชื่อคอลัมน์ตามไฟล์ที่ดาวน์โหลด";
    "The number is too large." => "ตัวเลขมีค่ามากเกินไป";
    "The number may have at most {most} decimal places."
        => "ตัวเลขมีทศนิยมได้ไม่เกิน {most} ตำแหน่ง";
    "Minor units have no decimal places; use the column `price` for major units."
        => "หน่วยย่อยไม่มีทศนิยม โปรดใช้คอลัมน์ `price` สำหรับหน่วยหลัก";
    "Write a plain number, such as 10 or 1500.00."
        => "โปรดระบุเป็นตัวเลขเท่านั้น เช่น 10 หรือ 1500.00";
    "The number seems to have a thousands separator; write it without one."
        => "ตัวเลขน่าจะมีเครื่องหมายคั่นหลักพัน โปรดนำเครื่องหมายออก";
    "The date can be read in two ways; write it like 2027-01-31, or add `?dates=dmy` or `?dates=mdy`."
        => "วันที่นี้อ่านได้สองแบบ โปรดเขียนแบบ 2027-01-31 หรือเพิ่ม `?dates=dmy` หรือ `?dates=mdy`";
    "A date in row {row} can be read in two ways, and no other date shows the order. Choose day \
     first (`dmy`) or month first (`mdy`), or write dates like 2027-01-31."
        => "วันที่ในแถวที่ {row} อ่านได้สองแบบ และไม่มีวันที่อื่นที่บอกลำดับ โปรดเลือกวันขึ้นก่อน (`dmy`) หรือเดือนขึ้นก่อน (`mdy`) หรือเขียนแบบ 2027-01-31";
    "Row {one} has the day before the month, but row {other} has the month before the day. Write \
     all dates in one order."
        => "แถวที่ {one} เขียนวันก่อนเดือน แต่แถวที่ {other} เขียนเดือนก่อนวัน โปรดเขียนวันที่ทั้งหมดในลำดับเดียวกัน";
    "You chose dates with the day first, but row {row} has the month first. Choose the other \
     order, or correct the row."
        => "คุณเลือกวันขึ้นก่อน แต่แถวที่ {row} เขียนเดือนขึ้นก่อน โปรดเลือกอีกลำดับหนึ่ง หรือแก้ไขแถวดังกล่าว";
    "You chose dates with the month first, but row {row} has the day first. Choose the other \
     order, or correct the row."
        => "คุณเลือกเดือนขึ้นก่อน แต่แถวที่ {row} เขียนวันขึ้นก่อน โปรดเลือกอีกลำดับหนึ่ง หรือแก้ไขแถวดังกล่าว";
    "The cell has a value, but its column has no name." => "เซลล์นี้มีค่า แต่คอลัมน์ไม่มีชื่อ";
    "The row has {found} cells, but the header has {wanted}."
        => "แถวนี้มี {found} เซลล์ แต่แถวหัวตารางมี {wanted} เซลล์";
    "Name the hotel's currency by its ISO 4217 code, such as THB."
        => "โปรดระบุสกุลเงินของโรงแรมด้วยรหัส ISO 4217 เช่น THB";
    "Write prices by number of adults like `1=1200|2=1500`."
        => "โปรดเขียนราคาตามจำนวนผู้ใหญ่ในรูปแบบ `1=1200|2=1500`";
    "Write `true` or `false`, `yes` or `no`, 1 or 0."
        => "โปรดระบุ `true` หรือ `false`, `yes` หรือ `no`, 1 หรือ 0";
    "required for admins" => "ผู้ดูแลระบบต้องระบุ";
    "must be some of {names}" => "ต้องเลือกจาก {names}";
    "The line {@fault}." => "บรรทัดนี้{@fault}";
}
