//! What is wrong with one field or parameter.

super::phrases! {
    "must be at least 0" => "ต้องไม่น้อยกว่า 0";
    "at most 255" => "ต้องไม่เกิน 255";
    "`available` requires the version it was calculated from"
        => "เมื่อใช้ `available` ต้องระบุเวอร์ชันที่ใช้คำนวณด้วย";
    "must be a version from this server" => "ต้องเป็นเวอร์ชันที่ได้จากเซิร์ฟเวอร์นี้";
    "each room type may appear only once" => "ระบุห้องแต่ละประเภทได้เพียงครั้งเดียว";
    "required with `revive`" => "ต้องระบุเมื่อใช้ `revive`";
    "must not be before `from`" => "ต้องไม่อยู่ก่อน `from`";
    "must be a time of day such as `14:00`" => "ต้องเป็นเวลา เช่น `14:00`";
    "must be like `2027-04-13T06:00:00Z`; encode the `+` of an offset as `%2B`"
        => "ต้องอยู่ในรูปแบบ `2027-04-13T06:00:00Z` และเขียน `+` ของเขตเวลาเป็น `%2B`";
    "must be an IANA time zone such as `Asia/Bangkok`"
        => "ต้องเป็นเขตเวลาตาม IANA เช่น `Asia/Bangkok`";
    "must be a province of Thailand: its ISO code (`TH-83`) or its name"
        => "ต้องเป็นชื่อจังหวัดในประเทศไทย หรือรหัส ISO ของจังหวัด (`TH-83`)";
    "must be an ISO 4217 code such as `THB`" => "ต้องเป็นรหัสสกุลเงินตาม ISO 4217 เช่น `THB`";
    "must be the `next_cursor` of an earlier page" => "ต้องเป็นค่า `next_cursor` จากหน้าก่อนหน้า";
    "belongs to another query; start this one without a cursor"
        => "เป็นของการค้นหาอื่น โปรดเริ่มการค้นหานี้โดยไม่ระบุเคอร์เซอร์";
    "requires exactly one of `percent_bp` and `absolute`"
        => "ต้องระบุ `percent_bp` หรือ `absolute` อย่างใดอย่างหนึ่ง";
    "must be a rate plan of this hotel" => "ต้องเป็นแผนราคาของโรงแรมนี้";
    "requires exactly one of `percent_bp`, `absolute` and `fixed`"
        => "ต้องระบุ `percent_bp`, `absolute` หรือ `fixed` อย่างใดอย่างหนึ่ง";
    "must have at most 16 numbers of adults, in ascending order from 1, with prices in range"
        => "ระบุจำนวนผู้ใหญ่ได้ไม่เกิน 16 รายการ เรียงจากน้อยไปมากตั้งแต่ 1 และราคาต้องอยู่ในช่วงที่กำหนด";
    "the guest's data has been erased" => "ข้อมูลของผู้เข้าพักถูกลบแล้ว";
    "it has no room type; add one with a rate plan" => "ยังไม่มีประเภทห้อง โปรดเพิ่มประเภทห้องพร้อมแผนราคา";
    "no room type has a rate plan; add one" => "ยังไม่มีห้องประเภทใดที่มีแผนราคา โปรดเพิ่มแผนราคา";
    "must not be before the first date" => "ต้องไม่อยู่ก่อนวันเริ่มต้น";
    "must be at most 10000" => "ต้องไม่เกิน 10000";
    "its deadline must be later than that of the previous tier"
        => "กำหนดเวลาต้องอยู่หลังกำหนดเวลาของขั้นก่อนหน้า";
    "a type of bed such as `king`, or an object with `kind` and `count`"
        => "ประเภทเตียง เช่น `king` หรือออบเจ็กต์ที่มี `kind` และ `count`";
    "must be at least 1" => "ต้องไม่น้อยกว่า 1";
    "must be at least max_adults" => "ต้องไม่น้อยกว่า max_adults";
    "must be less than max_occupancy, because a room needs at least one adult"
        => "ต้องน้อยกว่า max_occupancy เพราะแต่ละห้องต้องมีผู้ใหญ่อย่างน้อยหนึ่งท่าน";
    "must be 1 to 20 of each type" => "ต้องมีประเภทละ 1 ถึง 20 เตียง";
    "requires `near`" => "ต้องใช้ร่วมกับ `near`";
    "requires exactly one of `destination`, `bbox` and `near`"
        => "ต้องระบุ `destination`, `bbox` หรือ `near` อย่างใดอย่างหนึ่ง";
    "a province or a box has no centre: search with `near` or around a town, a district or a \
     hotel, or use another sort order"
        => "จังหวัดหรือกรอบพื้นที่ไม่มีจุดศูนย์กลาง โปรดค้นหาด้วย `near` ค้นหารอบเมือง อำเภอ หรือโรงแรม \
            หรือเรียงลำดับแบบอื่น";
    "must be an id of /v1/destinations, or a province"
        => "ต้องเป็นรหัสจาก /v1/destinations หรือเป็นจังหวัด";
    "must be west,south,east,north with west ≤ east and south ≤ north"
        => "ต้องเรียงเป็น ตะวันตก,ใต้,ตะวันออก,เหนือ โดยตะวันตก ≤ ตะวันออก และใต้ ≤ เหนือ";
    "latitude must be -90 to 90, longitude -180 to 180"
        => "ละติจูดต้องอยู่ระหว่าง -90 ถึง 90 และลองจิจูดระหว่าง -180 ถึง 180";
    "must be numbers from 0 to 5 separated by commas" => "ต้องเป็นตัวเลข 0 ถึง 5 คั่นด้วยจุลภาค";
    "must be known amenities separated by commas" => "ต้องเป็นสิ่งอำนวยความสะดวกที่ระบบรองรับ คั่นด้วยจุลภาค";
    "each room needs at least one adult" => "แต่ละห้องต้องมีผู้ใหญ่อย่างน้อยหนึ่งท่าน";
    "cannot be combined with `party`" => "ใช้ร่วมกับ `party` ไม่ได้";
    "must be the adults of a room, at least 1, then a hyphen and the ages of its children: `2` or \
     `2-5,8`"
        => "ต้องเป็นจำนวนผู้ใหญ่ในห้อง อย่างน้อย 1 ท่าน ตามด้วยขีดกลางและอายุของเด็ก เช่น `2` หรือ `2-5,8`";
    "must not be below the minimum" => "ต้องไม่น้อยกว่าค่าต่ำสุด";
    "required with `release_time`" => "ต้องระบุเมื่อใช้ `release_time`";
    "requires at least one rate" => "ต้องระบุอย่างน้อยหนึ่งอัตรา";
    "must contain a visible character" => "ต้องมีอักขระที่มองเห็นได้";
    "required for admins: the promotion's partner" => "ผู้ดูแลระบบต้องระบุพาร์ทเนอร์เจ้าของโปรโมชัน";
    "a promotion requires a code" => "ต้องระบุรหัสโปรโมชัน";
    "the code cannot be changed" => "เปลี่ยนรหัสไม่ได้";
    "the partner cannot be changed" => "เปลี่ยนพาร์ทเนอร์ไม่ได้";
    "rooms of a block have no waitlist" => "ห้องในบล็อกไม่มีคิวรอห้องว่าง";
    "is unknown; this operation has no parameters" => "ไม่รู้จักชื่อนี้ การดำเนินการนี้ไม่มีพารามิเตอร์";
    "is unknown" => "ไม่รู้จักชื่อนี้";
    "is missing" => "จำเป็นต้องระบุ";
    "is given twice" => "ระบุซ้ำกัน";
    "cannot be read" => "อ่านค่าไม่ได้";
    "cannot be read as what belongs here; `/docs` shows it"
        => "อ่านเป็นค่าชนิดที่กำหนดไม่ได้ ดูรูปแบบที่ถูกต้องใน `/docs`";
    "must be another word" => "ต้องเป็นตัวเลือกอื่น";
    "a whole number" => "จำนวนเต็ม";
    "a number" => "ตัวเลข";
    "a text" => "ข้อความ";
    "true or false" => "ค่า true หรือ false";
    "a list" => "อาร์เรย์";
    "a text in Thai and English: an object with `th` and `en`"
        => "ข้อความภาษาไทยและอังกฤษ ในรูปออบเจ็กต์ที่มี `th` และ `en`";
    "an object" => "ออบเจ็กต์";
    "a whole number of at least {low}" => "จำนวนเต็มตั้งแต่ {low} ขึ้นไป";
    "a whole number from {low} to {high}" => "จำนวนเต็มตั้งแต่ {low} ถึง {high}";
    "an object with {@names}" => "ออบเจ็กต์ที่มี {@names}";
    "one of {@names}" => "ค่าใดค่าหนึ่งต่อไปนี้: {@names}";
    "must be {@kind}" => "ต้องเป็น{@kind}";
    "must be an object with {@names} and its value" => "ต้องเป็นออบเจ็กต์ที่มี{@names} พร้อมค่าที่ต้องการ";
    "is unknown; expected {@names}" => "ไม่รู้จักชื่อนี้ ชื่อที่ใช้ได้คือ{@names}";
    "is unknown; the parameters are `{names}`" => "ไม่รู้จักชื่อนี้ พารามิเตอร์ที่ใช้ได้คือ `{names}`";
    "is unknown; the known ones are `{names}`" => "ไม่รู้จักชื่อนี้ ชื่อที่ใช้ได้คือ `{names}`";
    "must be one of {@names}" => "ต้องเป็นค่าใดค่าหนึ่งต่อไปนี้: {@names}";
    "must be any of {names}" => "ต้องเลือกจากค่าต่อไปนี้: {names}";
    "must be between {low} and {high}" => "ต้องอยู่ระหว่าง {low} ถึง {high}";
    "must be between -{low} and {high}" => "ต้องอยู่ระหว่าง -{low} ถึง {high}";
    "must be between 0 and {high}" => "ต้องอยู่ระหว่าง 0 ถึง {high}";
    "must be between 1 and {high}" => "ต้องอยู่ระหว่าง 1 ถึง {high}";
    "must have 1 to {most} lines" => "ต้องมี 1 ถึง {most} รายการ";
    "must have 1 to {most} bytes" => "ต้องยาว 1 ถึง {most} ไบต์";
    "must have {least} to {most} characters" => "ต้องยาว {least} ถึง {most} ตัวอักษร";
    "must have at most {most} characters" => "ต้องยาวไม่เกิน {most} ตัวอักษร";
    "must have at most {most} bytes" => "ต้องยาวไม่เกิน {most} ไบต์";
    "must have at most {most} items" => "ต้องมีไม่เกิน {most} รายการ";
    "must have at most {most} tiers" => "ต้องมีไม่เกิน {most} ขั้น";
    "must have at most {most} hotels; empty for all"
        => "ระบุโรงแรมได้ไม่เกิน {most} แห่ง หรือเว้นว่างเพื่อใช้กับทุกแห่ง";
    "must have at most {most} bands, in ascending order up to {age}, with charges in range"
        => "ต้องมีไม่เกิน {most} ช่วง เรียงจากน้อยไปมากจนถึงอายุ {age} ปี และค่าบริการต้องอยู่ในช่วงที่กำหนด";
    "must have at most {marks} marks per letter and {points} code points per character"
        => "แต่ละตัวอักษรมีสระหรือเครื่องหมายซ้อนได้ไม่เกิน {marks} ตัว และมีได้ไม่เกิน {points} โค้ดพอยต์";
    "must not contain the character U+{number}, which is invisible at this position"
        => "ต้องไม่มีอักขระ U+{number} ซึ่งมองไม่เห็นในตำแหน่งนี้";
    "guest and requests may have at most {most} bytes together"
        => "ข้อมูลผู้เข้าพักและคำขอพิเศษรวมกันต้องไม่เกิน {most} ไบต์";
    "must be an e-mail address of at most {most} bytes" => "ต้องเป็นอีเมลที่ยาวไม่เกิน {most} ไบต์";
    "must be an e-mail address without `{symbol}`" => "ต้องเป็นอีเมลที่ไม่มี `{symbol}`";
    "must be an e-mail address without spaces" => "ต้องเป็นอีเมลที่ไม่มีช่องว่าง";
    "must be an e-mail address without the character U+{number}"
        => "ต้องเป็นอีเมลที่ไม่มีอักขระ U+{number}";
    "must be an e-mail address with one `@` between a name and a domain"
        => "ต้องเป็นอีเมลที่มี `@` หนึ่งตัวคั่นระหว่างชื่อกับโดเมน";
    "must not have a dot at its start or end, beside the `@`, or after another dot"
        => "ต้องไม่มีจุดอยู่หน้าสุด ท้ายสุด ติดกับ `@` หรือติดกับจุดอื่น";
    "must have at most {most} bytes before the `@`" => "ส่วนที่อยู่หน้า `@` ต้องยาวไม่เกิน {most} ไบต์";
    "must have a valid domain name after the `@`, such as `example.com`"
        => "ส่วนที่อยู่หลัง `@` ต้องเป็นชื่อโดเมนที่ถูกต้อง เช่น `example.com`";
    "must be a telephone number: digits of any script, spaces and `+-()./`, with an optional \
     extension (`ext. 12`), at most {most} characters"
        => "ต้องเป็นหมายเลขโทรศัพท์ที่ประกอบด้วยตัวเลข ช่องว่าง และ `+-()./` โดยระบุเบอร์ต่อได้ (`ext. 12`) \
            และยาวไม่เกิน {most} ตัวอักษร";
    "at most {most} days per request" => "ขอข้อมูลได้ครั้งละไม่เกิน {most} วัน";
    "at most {most} nights per request" => "ขอข้อมูลได้ครั้งละไม่เกิน {most} คืน";
    "at most {most} per room" => "ต้องไม่เกิน {most} คนต่อห้อง";
    "at most {most} children per room" => "มีเด็กได้ไม่เกิน {most} คนต่อห้อง";
    "at most {most} rooms" => "ต้องไม่เกิน {most} ห้อง";
    "at most {most} different rooms, because a hold has no more lines"
        => "จัดห้องต่างกันได้ไม่เกิน {most} แบบต่อการกันห้องหนึ่งครั้ง";
    "must be ages in years, 0 to {most}; older guests count as adults"
        => "ต้องเป็นอายุ 0 ถึง {most} ปี ผู้ที่อายุมากกว่านี้นับเป็นผู้ใหญ่";
    "is {away} km from the nearest known place of the province; the maximum is {most} km: check \
     `lat`, `lon` and `province`"
        => "อยู่ห่างจากสถานที่ใกล้ที่สุดของจังหวัด {away} กม. ซึ่งเกิน {most} กม. โปรดตรวจสอบ `lat`, `lon` และ \
            `province`";
    "it lies {away} km from the nearest known place of its province, more than {most}; correct \
     `lat`, `lon` or `province`"
        => "โรงแรมอยู่ห่างจากสถานที่ใกล้ที่สุดของจังหวัด {away} กม. ซึ่งเกิน {most} กม. โปรดแก้ไข `lat`, `lon` \
            หรือ `province`";
    "`{word}` is not a known amenity; see the API description"
        => "`{word}` ไม่ใช่สิ่งอำนวยความสะดวกที่ระบบรองรับ โปรดดูเอกสาร API";
    "percent_bp must be between -{low} and {high}, absolute within {most}"
        => "percent_bp ต้องอยู่ระหว่าง -{low} ถึง {high} และ absolute ต้องบวกลบไม่เกิน {most}";
    "must be in the promotion's currency, {currency}" => "ต้องใช้สกุลเงินของโปรโมชัน คือ {currency}";
    "this is sold in {currency}" => "รายการนี้ขายในสกุลเงิน {currency}";
    "is not a token of `{method}`" => "ไม่ใช่โทเค็นของ `{method}`";
    "must be {count} numbers separated by commas" => "ต้องเป็นตัวเลข {count} ค่า คั่นด้วยจุลภาค";
    "must be 1 to {most} letters, digits or `-_.:`"
        => "ต้องเป็นตัวอักษรภาษาอังกฤษ ตัวเลข หรือ `-_.:` จำนวน 1 ถึง {most} ตัว";
    "must be 32 digits 0-9 a-f" => "ต้องเป็นเลขฐานสิบหก 32 หลัก (0-9 a-f)";
    "must be the position of an event" => "ต้องเป็นตำแหน่งของเหตุการณ์";
    "must be a type of change, such as `hold.created`"
        => "ต้องเป็นประเภทของการเปลี่ยนแปลง เช่น `hold.created`";
    "must be an `operationId`, such as `post_ari`" => "ต้องเป็น `operationId` เช่น `post_ari`";
    "must be an id that begins with `{prefix}_`" => "ต้องเป็นรหัสที่ขึ้นต้นด้วย `{prefix}_`";
    "must be the id of a user, partner or API key" => "ต้องเป็นรหัสของผู้ใช้ พาร์ทเนอร์ หรือคีย์ API";
    "must not be before `since`" => "ต้องไม่อยู่ก่อน `since`";
    "expected a date like 2027-01-31" => "ต้องเป็นวันที่ในรูปแบบ 2027-01-31";
    "there is no such day in the calendar" => "ไม่มีวันที่นี้ในปฏิทิน";
    "the year {year} looks like the Buddhist era; write {gregorian}"
        => "ปี {year} น่าจะเป็น พ.ศ. โปรดระบุเป็น ค.ศ. {gregorian}";
    "dates from 1970 to 2148 are understood" => "รองรับวันที่ตั้งแต่ ค.ศ. 1970 ถึง 2148";
    "expected 1 to {most} of A-Z, 0-9, `-` and `_`, in either case"
        => "ต้องเป็น A-Z, 0-9, `-` หรือ `_` จำนวน 1 ถึง {most} ตัว ใช้ตัวพิมพ์เล็กหรือใหญ่ก็ได้";
    "must have 1 to {most} lower-case letters, digits and underscores"
        => "ต้องเป็นอักษรอังกฤษตัวพิมพ์เล็ก ตัวเลข หรือขีดล่าง จำนวน 1 ถึง {most} ตัว";
    "a complimentary stay has no promotion" => "การเข้าพักแบบไม่คิดค่าใช้จ่ายใช้โปรโมชันไม่ได้";
    "must not be before {first}; earlier nights are only in the PostgreSQL mirror"
        => "ต้องไม่อยู่ก่อน {first} คืนก่อนหน้านั้นมีเฉพาะในฐานข้อมูลสำเนา PostgreSQL";
}
