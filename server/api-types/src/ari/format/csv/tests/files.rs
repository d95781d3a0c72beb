//! Whole files, through a survey and a decoder: what they write, or why they write nothing.

use holdfast_engine::catalogue::Text;
use holdfast_engine::money::Currency;

use crate::ari::format::limits::{
    COLUMNS_MAX, EMPTY_ROWS_MAX, ROW_LINES_MAX, TABLES_MAX, TITLE_ROWS_MAX,
};
use crate::ari::format::{
    Charset, Choices, Context, Decoder, Directory, Format, Hotels, Numbering, Options,
    RatePlanEntry, RoomTypeEntry, Step, Survey, SurveyStep,
};
use crate::ari::{Line, Refusal};
use crate::import::{ColumnMeaning, Understood};

/// The villa has one plan. The twin has two, and a third with derived prices.
pub fn context() -> Context {
    let name = |th: &str, en: &str| Text { th: th.to_owned(), en: en.to_owned() };
    let plan = |id: &str, th: &str, en: &str| RatePlanEntry {
        id: id.to_owned(),
        name: name(th, en),
        code: Some(en[..2].to_uppercase()),
        is_derived: en == "Saver",
        base_adults: if id == "bb" { 2 } else { 3 },
    };
    let room_type = |id: &str, th: &str, en: &str, code: &str, rate_plans| RoomTypeEntry {
        id: id.to_owned(),
        name: name(th, en),
        code: Some(code.to_owned()),
        rate_plans,
    };
    let flexible = || plan("flex", "ยืดหยุ่น", "Flexible");
    let plans =
        vec![flexible(), plan("bb", "รวมอาหารเช้า", "Breakfast"), plan("saver", "", "Saver")];
    let room_types = vec![
        room_type("villa", "การ์เด้นวิลล่า", "Garden Villa", "GV", vec![flexible()]),
        room_type("twin", "เตียงคู่", "Twin Room", "TW", plans),
        room_type("cafe", "คู่", "Café", "C1", Vec::new()),
        room_type("double", "คู่", "Double", "C2", Vec::new()),
    ];
    let hotel = Directory {
        id: "hotel".to_owned(),
        name: name("ริมทะเล", "Sea View"),
        currency: Currency::THB,
        room_types,
    };
    Context { hotels: Hotels::listed(vec![hotel]), is_unsold: true, ..Context::default() }
}

pub fn options() -> Options {
    Options { format: Format::Csv, numbering: Numbering::ByCaller, ..Options::default() }
}

/// The lines in short, with the row and the code of those that are refused, and what was understood.
pub fn read(
    options: Options,
    choices: &Choices,
    context: Context,
    file: &[u8],
) -> (Vec<String>, Understood) {
    let mut survey = Survey::new(options, choices, context);
    survey.push(file.to_vec().into());
    survey.finish();
    let mut decoder = loop {
        match survey.step() {
            Ok(SurveyStep::End(surveyed)) => break Decoder::surveyed(surveyed),
            Ok(_) => {}
            Err(why) => return (vec![why.code], survey.understood()),
        }
    };
    let mut pieces = file.chunks(file.len() / 3 + 1);
    let mut found = Vec::new();
    loop {
        match decoder.step() {
            Step::Line(parsed) => found.push(match parsed.line {
                Ok(line) => short(&line),
                Err(why) => format!("{} {}", parsed.number, why.code),
            }),
            Step::Pause => {}
            Step::NeedInput => match pieces.next() {
                Some(piece) => decoder.push(piece.to_vec().into()),
                None => decoder.finish(),
            },
            Step::End => return (found, survey.understood()),
            Step::Broken(why) => {
                assert_eq!(found.len(), 1, "only the fault may precede it: {found:?}");
                return (vec![why.code], survey.understood());
            }
        }
    }
}

/// Such as `villa/flex 08-03..08-06 price=240000`.
fn short(line: &Line<'_>) -> String {
    if line.currency.as_deref().is_some_and(|it| it != "THB") {
        return "currency.mismatch".to_owned();
    }
    let room_type = line.room_type.as_deref().unwrap_or_default();
    let plan = line.rate_plan.as_deref().unwrap_or_default();
    let mut text =
        format!("{room_type}/{plan} {}..{}", &*line.from, &*line.to).replace("2027-", "");
    let json = serde_json::to_value(line).unwrap();
    for field in [
        "days",
        "allotment",
        "available",
        "price",
        "occupancy_prices",
        "min_stay_arrival",
        "closed",
    ] {
        if let Some(value) = json.get(field) {
            text += &format!(" {field}={value}").replace('"', "");
        }
    }
    text
}

/// `@3` is 3 August 2027.
pub fn dated(text: &str) -> Vec<u8> {
    text.replace('@', "2027-08-0").into_bytes()
}

pub fn plain(text: &str) -> String {
    read(options(), &Choices::default(), context(), &dated(text)).0.join("; ")
}

#[test]
fn everyday_headings_and_names_give_the_clean_line() {
    let clean = "villa/flex 08-03..08-03 allotment=7 price=240000";
    for file in [
        "Room Type,Rate Plan,Start Date,End Date,Rooms,Rate (THB)\nGarden Villa,Flexible,@3,@3,7,2400",
        "วันที่,ประเภทห้อง,จำนวนห้อง,ราคา (บาท),หมายเหตุ\n@3,การ์เด้นวิลล่า,7,2400,1",
        "Date,Room Code,Room Type,Rate Code,Available Rooms,Rate per night\n@3,gv,Old,FL,7,2400",
        "Hotel,Room Name,Dates,Qty,Price THB,Guide\nsea view,GARDEN  VILLA,@3 - @3,7,2400,Ann",
        "No.,ห้อง / Room,Day,Inventory,ราคา/คืน,Min Stay (nights)\n1,GV,@3,7,2400,-",
        "ï»¿Room,Date,Rooms,Rate\nGV,@3,7,2400",
        "๏ปฟRoom,Date,Rooms,Rate\nGV,@3,7,2400",
        "sep=:\nRoom:Date:Rooms:Rate\nGV:@3:7:2400",
        "Valid from,@1,to,@9\nDate,@1\nRoom,Date,Rooms,Rate\nGV,@3,7,2400\nGV,@4,,\n,,7,\nBy,Ann",
        ",Room,Date,Rooms,Rate,,\n,GV,@3,7,2400\nรวม,,,7\n",
    ] {
        assert_eq!(plain(file), clean, "{file}");
    }
}

#[test]
fn rows_and_grids_write_what_they_say_or_nothing() {
    for (file, wanted) in [
        (
            "Room,Date,Open,Min Stay\nGV,@3,N,2",
            "villa/flex 08-03..08-03 min_stay_arrival=2 closed=true",
        ),
        ("Room,Date,Stop Sell\nTW,@3,open", "twin/ 08-03..08-03 closed=false"),
        (
            "Room,From,To,Fri,Sat,Sun,Rooms\nGV,@1,@9,Y,1,no,7",
            "villa/ 08-01..08-09 days=[fri,sat] allotment=7",
        ),
        ("Room,Date,Rate\nTW,@3,880", "2 ari.rate_plan_required"),
        ("Room,Date,Rooms\nคู่,@3,1", "2 ari.name_ambiguous"),
        ("Room,Plan,Date,Closed\nGV,Other,@3,Y", "villa/Other 08-03..08-03 closed=true"),
        ("Room,Date,Rate,Notes\nGV,@3,1,500", "2 csv.ragged_row"),
        ("Room,Date,Rooms\nGV;@3;7\nGV,soon,7\n", "2 field.missing; 3 date.invalid"),
        ("Room,Date,Rooms\nGV,@3,-", "2 csv.number"),
        ("Room,Date,Rate\nGV,@3,80\nAll prices are in USD", "currency.mismatch"),
        ("Room,Date,Rooms,Cost\nGV,@3,7,\nGV,@4,,12", "csv.unknown_header"),
        ("Room,Date,Rooms,Prise\nGV,@3,7,", "csv.unknown_header"),
        ("Room,Date,Closed,Tarif\nTW,@3,Y,Breakfast", "csv.unknown_header"),
        ("Room,Date,Rate (weekend)\nGV,@3,900", "csv.unclear"),
        ("Room,Date,Rate,Price\nGV,@3,900,800", "csv.duplicate_header"),
        ("Room,Date,Rate\nGV,@3,\"9,50\"\nGV,@4,9.50", "csv.decimal_conflict"),
        (
            "Room,Date,Rooms\nGV,@3,1\nDate,Rooms,Room\n@4,2,GV",
            "villa/ 08-03..08-03 allotment=1; villa/ 08-04..08-04 allotment=2",
        ),
        (
            "Room,Plan,@3,@4,Total\n,,Tue,Wed\nTW,รวมอาหารเช้า,880,,880\nTotal,,880\nRoom,Plan,@8,@9\nGV,FL,,Closed",
            "twin/bb 08-03..08-03 price=88000; villa/flex 08-09..08-09 closed=true",
        ),
        (
            "Room,Type,@3\nGV,Availability,7\nGV,Rate,80\nGV,Min Stay,2",
            "villa/ 08-03..08-03 allotment=7; villa/flex 08-03..08-03 price=8000; \
             villa/flex 08-03..08-03 min_stay_arrival=2",
        ),
        ("Room,Plan,@3\nGV,Allotment,7", "villa/ 08-03..08-03 allotment=7"),
        ("Allotment\n,@3,@4\nGV,7,\n", "villa/ 08-03..08-03 allotment=7"),
        ("Room,@3,@4\nGV,7,5", "csv.grid"),
        ("Room,Type,@3\nGV,Sold,7", "csv.unknown_header"),
        ("Room,@3,@4\nGV,900,900\nRoom,1-Sep,2-Sep\nGV,800,800", "csv.grid"),
        ("Date,Garden Villa,Notes\n@3,2400,high", "villa/flex 08-03..08-03 price=240000"),
        ("Room,From,To,Fri,Sat\nGV,@1,@9,,900", "villa/flex 08-01..08-09 days=[sat] price=90000"),
    ] {
        assert_eq!(plain(file), wanted, "{file}");
    }
}

#[test]
fn a_column_is_read_if_it_has_one_meaning_and_asked_about_if_it_may_narrow_its_rows() {
    for (file, wanted) in [
        ("Room,Date,Occupancy,Rate\nGV,@3,Double,900", "villa/flex 08-03..08-03 price=90000"),
        ("Room,Date,ช่องทาง,Rooms\nGV,@3,Agoda,2", "csv.unknown_header"),
        ("Room,Date,Meal Plan,Rooms\nGV,@3,,2", "villa/ 08-03..08-03 allotment=2"),
        ("Room,Date,What,Amount\nGV,@3,Allotment,7", "csv.unknown_header"),
        ("Room,Date,Rate No.\nGV,@3,12", "csv.unknown_header"),
        ("Room,Date,Rate,No. Nights\nGV,@3,900,2", "csv.unknown_header"),
        ("Room,Date,Closed Rooms\nGV,@3,1", "csv.unknown_header"),
        ("Room,Date,# Rooms\nGV,@3,7", "villa/ 08-03..08-03 allotment=7"),
        ("Room,Date,Available\nGV,@3,7", "villa/ 08-03..08-03 allotment=7"),
        ("Room,Date,Available,as_of_version\nGV,@3,7,0.1", "villa/ 08-03..08-03 available=7"),
        ("Room,Date,Status\nGV,@3,Closed", "villa/ 08-03..08-03 closed=true"),
        ("Room,Date,Status\nGV,@3,Closed\nGV,@4,Y", "csv.unknown_header"),
        ("Room,Date,Status\nGV,@3,Closed\nGV,@4,Draft", "csv.unknown_header"),
        ("Room,Type,@3\nGV,Status,Open", "villa/ 08-03..08-03 closed=false"),
        ("Room,From,To,Fri,Sat,Rooms\nGV,@1,@9,,X,7", "villa/ 08-01..08-09 days=[sat] allotment=7"),
        ("Room,From,To,Fri,Sat,Rooms\nGV,@1,@9,✓,x,7", "2 field.invalid"),
    ] {
        assert_eq!(plain(file), wanted, "{file}");
    }
}

#[test]
fn what_stands_around_a_row_neither_widens_nor_hides_it() {
    for (file, wanted) in [
        ("Room,Date,Closed\nBreakfast\nTW,@3,Y", "twin/bb 08-03..08-03 closed=true"),
        ("Plan: Breakfast\nRoom,Date,Rate\nGV,@3,900", "villa/Breakfast 08-03..08-03 price=90000"),
        ("Weekend rates\nRoom,From,To,Rate\nGV,@1,@9,900\nGV,@6,@7,900", "csv.unclear"),
        (
            "Room,Date,Rooms\nGV,@3,7\n,@4,7",
            "villa/ 08-03..08-03 allotment=7; 3 ari.room_type_required",
        ),
        ("Room,Date,Rate\n,,USD\nGV,@3,80", "currency.mismatch"),
        ("Room,Date,Rate\nGV,@3,80\nPrices in €", "currency.mismatch"),
        ("Allotment\nGenerated by Ann\nRoom,@3\nGV,40", "villa/ 08-03..08-03 allotment=40"),
        ("Room,Date,Rooms\nGV,@3,7\nGV Total,,7", "villa/ 08-03..08-03 allotment=7"),
        ("Plan,Room,@3\nรวม อาหารเช้า,TW,880", "twin/bb 08-03..08-03 price=88000"),
    ] {
        assert_eq!(plain(file), wanted, "{file}");
    }
}

#[test]
fn a_grid_without_years_takes_the_month_of_its_own_title_or_is_refused() {
    for (file, wanted) in [
        (
            "August 2027\nRoom,3-Aug,4-Aug\nGV,900,\nราคาเดือนกันยายน 2570\n,1 ก.ย.,2 ก.ย.\nGV,,800",
            "villa/flex 08-03..08-03 price=90000; villa/flex 09-02..09-02 price=80000",
        ),
        ("Room,3-Aug,4-Aug\nGV,900,900", "csv.grid"),
        ("Printed 2 August 2026\nRoom,3-Aug,4-Aug\nGV,900,900", "csv.grid"),
        ("August 2027\nRoom,1,2,3\nGV,900,900,900", "csv.grid"),
        (",@3,@4\nGV,900,900\n,1-Sep,2-Sep\nGV,800,800", "csv.grid"),
        ("Room,@1,@2,@3\nGV,900\nSeptember,1,2,3\nGV,800,800,800", "csv.grid"),
    ] {
        assert_eq!(plain(file), wanted, "{file}");
    }
    let days: Vec<_> = (1..=31).map(|day| day.to_string()).collect();
    let grid = format!("Room,{}\nGV,,900\n", days.join(","));
    assert_eq!(
        plain(&format!("August 2027\n{grid}September 2027\n{grid}")),
        "villa/flex 08-02..08-02 price=90000; villa/flex 09-02..09-02 price=90000"
    );
    assert_eq!(plain(&format!("August 2027\n{grid}September\n{grid}")), "csv.grid");
    assert_eq!(plain(&format!("July - August 2027\n{grid}")), "csv.grid");
}

#[test]
fn a_doubtful_column_is_asked_about_until_it_is_chosen_or_remembered() {
    let file = dated("August\nRoom,Date,Available Rooms,Memo 2\nGV,@3,7,ask Ann\n");
    let sold = Context { is_unsold: false, version: Some("0.1".to_owned()), ..context() };
    let (found, understood) = read(options(), &Choices::default(), sold.clone(), &file);
    assert_eq!(found, ["csv.ambiguous_header"]);
    let meanings: Vec<_> = understood.columns.iter().map(|it| it.meaning).collect();
    assert_eq!(meanings[1..], [ColumnMeaning::Field, ColumnMeaning::Asked, ColumnMeaning::Ignored]);
    assert_eq!(understood.columns[2].candidates, ["allotment", "available"]);
    assert_eq!(understood.columns[2].sample, "7");
    assert_eq!((understood.header_row, understood.skipped_count), (Some(2), 1));

    let meaning = |field: &str| [("available rooms".to_owned(), field.to_owned())].into();
    let remembering = Context { remembered_columns: meaning("allotment"), ..sold };
    let (found, _) = read(options(), &Choices::default(), remembering.clone(), &file);
    assert_eq!(found, ["villa/ 08-03..08-03 allotment=7"]);
    let choices = Choices { columns: meaning("available"), ..Choices::default() };
    let (found, _) = read(options(), &choices, remembering, &file);
    assert_eq!(found, ["villa/ 08-03..08-03 available=7"]);

    let foreign = dated("Zimmer;Tag\nGV;@3;7\n");
    let (_, understood) = read(options(), &Choices::default(), context(), &foreign);
    let asked = understood.columns.iter().filter(|it| it.meaning == ColumnMeaning::Asked);
    assert_eq!(asked.map(|it| it.sample.as_str()).collect::<Vec<_>>(), ["GV", "2027-08-03"]);
}

#[test]
fn an_encoding_that_the_file_contradicts_is_refused() {
    let row = |name: &[u8]| [name, &dated(",@3,7\n")[..]].concat();
    let western = row(b"Caf\xe9");
    let thai = row(&encoding_rs::WINDOWS_874.encode("เตียงคู่").0);
    let utf8 = row("เตียงคู่".as_bytes());
    let mixed = [&thai[..], &utf8[..]].concat();
    for (rows, charset, wanted) in [
        (&western, None, "cafe/"),
        (&thai, None, "twin/"),
        (&thai, Some(Charset::Windows874), "twin/"),
        (&thai, Some(Charset::Windows1252), "text.charset_conflict"),
        (&thai, Some(Charset::Utf8), "text.charset_conflict"),
        (&western, Some(Charset::Windows874), "text.charset_conflict"),
        (&utf8, Some(Charset::Windows874), "text.charset_conflict"),
        (&utf8, Some(Charset::Utf16), "text.charset_conflict"),
        (&mixed, None, "text.charset_conflict"),
    ] {
        let file = [&b"Room,Date,Rooms\n"[..], &rows[..]].concat();
        let choices = Choices { charset, ..Choices::default() };
        let (found, _) = read(options(), &choices, context(), &file);
        assert!(found[0].starts_with(wanted), "{charset:?}: {found:?}");
    }
}

#[test]
fn all_sheets_are_read_unless_two_write_the_same_value() {
    let of_workbook = Options { is_workbook: true, ..options() };
    let draft = "\x0cDraft\nRoom,From,To,Days,Rate\nGV,@1,@9,Tuesday,900\n";
    let line = "villa/flex 08-01..08-09 days=[tue] price=90000";
    for (other, sheet, wanted) in [
        ("\x0cHelp\nAsk Ann\nSeason,From,To\nHigh,@1,@9\n", None, line.to_owned()),
        (
            "\x0cGarden Villa\nDate,Rate\n@4,800\n",
            None,
            format!("{line}; villa/flex 08-04..08-04 price=80000"),
        ),
        (
            "\x0cRooms\nRoom,Date,Rooms\nGV,@3,7\n",
            None,
            format!("{line}; villa/ 08-03..08-03 allotment=7"),
        ),
        (
            "\x0cBreakfast\nRoom,Date,Closed\nTW,@3,Y\n",
            None,
            format!("{line}; twin/bb 08-03..08-03 closed=true"),
        ),
        ("\x0cGarden Villa\nDate,Rate\n@3,800\n", None, "csv.sheets_overlap".to_owned()),
        ("\x0cGarden Villa\nDate,Rate\n@3,800\n", Some("draft"), line.to_owned()),
        ("\x0cSheet2\nDate,Rate\n@4,800\n", None, "csv.missing_header".to_owned()),
        ("", Some("Final"), "csv.unknown_sheet".to_owned()),
    ] {
        let choices = Choices { sheet: sheet.map(str::to_owned), ..Choices::default() };
        let (found, _) = read(of_workbook, &choices, context(), &dated(&format!("{draft}{other}")));
        assert_eq!(found.join("; "), wanted, "{other}");
    }

    let mut decoder = Decoder::with_context(of_workbook, &Choices::default(), context());
    decoder.push(dated(&format!("{draft}\x0cFinal\n\nDate,Room,Rooms\n@3,GV,7\n")).into());
    while !matches!(decoder.step(), Step::NeedInput) {}
    let mut refusal = Refusal::new("room_type.not_found", "/room_type", "is missing");
    assert_eq!(decoder.header().unwrap().locate(7, &mut refusal), 3);
    assert_eq!((refusal.column, refusal.detail.as_str()), (Some(2), "Sheet `Final`: is missing"));
}

#[test]
fn a_job_of_a_released_build_gets_one_line_for_each_line_of_text() {
    let file =
        dated("room_type,from,to,allotment\nGV,@3,@3,\"1\n2\"\ntotal,,,3\n,,,\n\"\"\nGV,@4,@4,5\n");
    let options = Options { is_line_by_line: true, ..options() };
    let (found, _) = read(options, &Choices::default(), context(), &file);
    assert_eq!(found.len(), 5, "{found:?}");
    assert_eq!(found[4], "villa/ 08-04..08-04 allotment=5");
}

#[test]
fn titles_headers_columns_and_empty_rows_are_limited() {
    let table = "Room,Date,Rooms,Notes\nGV,@3,7";
    let line = "villa/ 08-03..08-03 allotment=7";
    for past in [0, 1] {
        let headers = ["Room,Date,Rate\n", "Date,Room,Rate\n"].into_iter().cycle();
        let headers: String = headers.take(TABLES_MAX - 1 + past).collect();
        let empty_rows = usize::try_from(EMPTY_ROWS_MAX).unwrap() + past;
        let columns = ",".repeat(COLUMNS_MAX - 3 + past);
        for (file, code) in [
            ("Hello\n".repeat(TITLE_ROWS_MAX + past) + table + ",", "csv.unknown_header"),
            (headers + table + ",", "request.too_large"),
            (format!("Room,Date,Rooms{columns}Notes\nGV,@3,7\n"), "request.too_large"),
            (format!("{table}\n{}", "\n".repeat(empty_rows)), "ari.blank_lines"),
            (format!("{table},\"{}\"", "a\n".repeat(ROW_LINES_MAX - 1 + past)), "2 csv.quote"),
        ] {
            let found = plain(&file);
            assert!(found.starts_with([line, code][past]), "{code}: {found}");
        }
    }
}
