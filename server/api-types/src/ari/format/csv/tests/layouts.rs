//! Rate sheets as hotels lay them out: each is read rightly, or asks what it must.

use super::files::{context, dated, options, read};
use crate::ari::format::csv::{HIDDEN_MARK, UNSEEN_ZERO};
use crate::ari::format::{Choices, Context, Options};
use crate::import::Understood;

/// `$L` is the header of a list, and `$S` the villa in summer. `=` begins a sheet, `~` hides a cell.
fn answered(file: &str, answers: &[(&str, &str)]) -> (String, Understood) {
    let file = file.replace("$L", "Room Type,From,To").replace("$S", "GV,2027-05-01,2027-10-31");
    let options = Options { is_workbook: file.starts_with('='), ..options() };
    let file = file.replace('=', "\x0c").replace('~', &HIDDEN_MARK.to_string()) + "\n";
    let columns = answers.iter().map(|it| (it.0.to_owned(), it.1.to_owned())).collect();
    let context = Context { is_strict: true, ..context() };
    let (lines, understood) =
        read(options, &Choices { columns, ..Choices::default() }, context, &dated(&file));
    let text = lines.join("; ").replace("villa/flex ", "").replace("05-01..10-31", "S");
    let text = text.replace("sun,mon,tue,wed,thu", "mon,tue,wed,thu,sun");
    (text.replace("price=", "").replace("occupancy_prices=", ""), understood)
}

const SEASONS: &str = "S 240000; 11-01..12-19 360000";
const WEEK: &str = "S days=[mon,tue,wed,thu,sun] 240000; S days=[fri,sat] 290000";
const PARTIES: &str = "S [{adults:1,price:200000}]; S 240000 [{adults:1,price:200000}]";

#[test]
fn each_part_of_a_price_comes_from_its_row_its_headings_a_title_or_its_sheet() {
    let cases = [
        ("Room Type,1 May 2027 - 31 Oct 2027,1 Nov 2027 - 19 Dec 2027\nGV,2400,3600", SEASONS),
        (
            "Rates 2027\n,Low Season,High Season\nRoom,1 May - 31 Oct,1 Nov - 19 Dec\nGV,2400,3600",
            SEASONS,
        ),
        (
            "Low: 1 May - 31 Oct 2027\nHigh: 1 Nov - 19 Dec 2027\n\nRoom,Low,High\nGV,2400,3600",
            SEASONS,
        ),
        ("Period,Garden Villa\n1 May - 31 Oct 2027,2400\n1 Nov - 19 Dec 2027,3600", SEASONS),
        ("ประเภทห้อง,1 พ.ค. - 31 ต.ค. 2570,1 พ.ย. - 19 ธ.ค. 2570\nGV,2400,3600", SEASONS),
        ("=Garden Villa\nFrom,To,Rate\n2027-05-01,2027-10-31,2400", "S 240000"),
        ("Room,May 2027,Jun 2027\nGV,2400,3600", "05-01..05-31 240000; 06-01..06-30 360000"),
        ("$L,Sun-Thu,Fri-Sat\n$S,2400,2900", WEEK),
        ("1 May - 31 Oct 2027\nRoom,Weekday (Sun-Thu),Weekend (Fri-Sat)\nGV,2400,2900", WEEK),
        ("$L,Single,Double\n$S,2000,2400", PARTIES),
        (",1 May - 31 Oct 2027,\nRoom,1 adult,2 adults\nGV,2000,2400", PARTIES),
        ("$L,Rate\n$S,3600\nGV,@3,@9,+900", "S 360000; 08-03..08-09 450000"),
        ("$L,Rate\n$S,3600\nGV,@3,@9,-10%", "S 360000; 08-03..08-09 324000"),
        ("Rates 2027\nBedroom Types,01.05. - 31.10.,01.11-19.12\nGV,2400,3600", SEASONS),
        ("$L,Double room for single occupancy,Double room (2 people)\n$S,2000,2400", PARTIES),
        ("Room,June 2027 02.06.2027 - 17.06.2027\nGV,4500", "06-02..06-17 450000"),
        ("Room,28 May - 17 Jun 2027 (June 2027)\nGV,4500", "05-28..06-17 450000"),
        ("Room,Night,Rate\nGV,1400", "2 date.invalid"),
        (
            "Garden Villa May 2027\nWeekdays,,Weekends and holidays,\n1 person,2 persons,1 person,2 persons\n4000,4500,4400,4900",
            "csv.unknown_header",
        ),
        (
            "Rates 2027\nRoom,From 01/01 to 8/01,From 09/01 to 31/05\nGV,1450,1320",
            "01-01..01-08 145000; 01-09..05-31 132000",
        ),
        (
            "Rates 2027\nPeriod,Garden Villa\nHighest season 11/6 - 30/6 11/9 - 30/9,1580",
            "06-11..06-30 158000; 09-11..09-30 158000",
        ),
        ("Rates 1 May - 31 Oct 2027\nRoom,Day,Rate\nGV,Sun-Thu,2400\nGV,Fri-Sat,2900", WEEK),
        ("Garden Villa\nSeason,Night,Rate\nGreen,฿1400", "3 date.invalid"),
        ("$L,Rate,Per\n$S,9000,week", "csv.unknown_header"),
        ("$L,Rate,Notes\n$S,900,ยกเลิก", "csv.unclear"),
        ("Public holidays only\n$L,Rate\n$S,900", "csv.unclear"),
        ("room_type,from,to,price,notes\n$S,900,a long weekend sale", "S 90000"),
        ("$L,Rate\n$S,+900", "2 price.out_of_range"),
        ("=S\n$L,Rate\n$S,500 CNY", "3 currency.mismatch"),
        (&format!("=S\n$L,Rate\n$S,2400\nGV,@3,@9,{UNSEEN_ZERO}"), "S 240000"),
    ];
    let found = cases.map(|(file, wanted)| (file, answered(file, &[]).0, wanted));
    let wrong: Vec<_> = found.iter().filter(|it| it.1 != it.2).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn what_may_change_a_price_is_asked_about_and_every_answer_works() {
    let dollars = "All rates in US Dollars";
    let single = "Single Room Rates 1 May - 31 Oct 2027";
    let mut wrong = Vec::new();
    for (file, subject, answer, wanted) in [
        (
            "Room rates\n$L,Rate\n$S,2400\n\nExtra bed\n$L,Rate\n$S,600",
            "Extra bed",
            "skip",
            "S 240000",
        ),
        ("$L,Rate\n$S,2400\nAgents\n$L,Rate\n$S,600", "Agents", "skip", "S 240000"),
        (&format!("{dollars}\n$L,Rate\n$S,70"), dollars, "skip", ""),
        ("$L,Rate,Remark\n$S,2400,Sun-Thu\n$S,2900,Fri-Sat", "Remark", "label", WEEK),
        (&format!("{single}\nRoom,Rate\nGV,900"), single, "skip", ""),
        ("$L,Weekday,Weekend\n$S,2400,2900", "Weekend", "fri sat", WEEK),
        ("$L,Rate\n$S,2400\nRates are per person", "Rates are per person", "ignore", "S 240000"),
        ("$L,Rate\n$S,2400\nFri-Sat +500", "Fri-Sat +500", "ignore", "S 240000"),
        ("=S\n$L,Rate\n$S,2400\n~$S,~900", "#hidden", "skip", "S 240000"),
        ("=S\n$L,Rate\n$S,2400\n=Peak\nGarden Villa,5000", "Peak", "skip", "S 240000"),
        ("$L,Rate\n$S,2400\n$S,2500", "#repeated", "ignore", "S 240000; S 250000"),
    ] {
        let (refused, understood) = answered(file, &[]);
        let question = understood.questions.iter().find(|it| it.subject == subject);
        let offered = question.map_or(&[][..], |it| &it.answers);
        let works = |it: &String| {
            let (found, _) = answered(file, &[(subject, it), ("#repeated", "ignore")]);
            if it == answer { found == wanted } else { found.starts_with("S ") }
        };
        if refused.contains(' ')
            || !offered.contains(&answer.to_owned())
            || !offered.iter().all(works)
        {
            wrong.push((file.to_owned(), refused, answered(file, &[(subject, answer)]).0));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_column_without_its_nights_is_asked_about_and_takes_dates_as_an_answer() {
    for (file, heading) in [
        ("Rates 2027\nRoom,1 May - 31 Oct,20 Dec - 10 Jan", "20 Dec - 10 Jan"),
        ("Room,1 May - 31 Oct 2027,วันหยุดนักขัตฤกษ์", "วันหยุดนักขัตฤกษ์"),
        ("Room,1 May - 31 Oct 2027,High", "High"),
    ] {
        let file = format!("{file}\nGV,2400,3600");
        for answers in [&[][..], &[(heading, "price")]] {
            assert_eq!(answered(&file, answers).0, "csv.unknown_header", "{file}");
        }
        assert_eq!(answered(&file, &[(heading, "1 Nov - 19 Dec 2027")]).0, SEASONS);
    }
    let (_, understood) = answered("Bedroom Types,Low,High\nGarden Villa,2200,2500", &[]);
    assert_eq!(understood.columns[1].heading, "Low");
}
