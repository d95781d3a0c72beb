//! Workbooks and tables with names: exported, streamed and pushed.

use std::fs;

use holdfast_api_types::ari::format::Selection;
use holdfast_api_types::language::Language;
use holdfast_server::client::Request;
use holdfast_workbooks::XLSX;
use serde_json::{Value, json};

use super::{Tool, fails_with, printed};
use crate::api::ari::{night, results};
use crate::api::test_server::{Dir, TestServer, problem};
use crate::api::watched::Watched;

/// An `.xlsx` of this CSV.
fn workbook(csv: &str) -> Vec<u8> {
    holdfast_workbooks::report(csv.as_bytes()).unwrap()
}

#[tokio::test]
async fn the_stream_takes_names_and_workbooks_and_an_exported_one_changes_nothing() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let hotel = app.hotel(&partner).await;
    let send = async |query: &str, media: &str, body: Vec<u8>| -> Value {
        let request = Request::post(format!("/v1/ari{query}")).bytes(media, body);
        results(&partner.send(&request).await.unwrap().body).1
    };
    let day = night(2);
    let tabs = format!("Room Type\tRate Plan\tDate\tRate\nDeluxe\tFlexible\t{day}\t1,500.00\n");
    let utf16 = tabs.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let summary = send("", "text/plain; charset=UTF-16LE", utf16).await;
    assert!(summary["applied"] == 1 && summary["complete"] == true, "{summary}");

    let other = app.hotel(&partner).await;
    let table = workbook(&format!("Room Type,Rate Plan,night,Net\nDeluxe,Flexible,{day},1500\n"));
    for (id, status) in [(&hotel.id, "unchanged"), (&other.id, "applied")] {
        let summary =
            send(&format!("?hotel={id}&columns=Net:price"), "text/csv", table.clone()).await;
        assert_eq!(summary[status], 1, "{summary}");
    }
    let cut = send("", XLSX, table[..table.len() / 2].to_vec()).await;
    assert_eq!([&cut["code"], &cut["lines"]], [&json!("workbook.damaged"), &json!(0)]);
    let foreign = Request::post(format!("/v1/ari?hotel={}", hotel.id)).bytes(XLSX, table);
    problem(&app.partner("chain-b").send(&foreign).await.unwrap(), 404, "hotel.not_found");

    let export = partner.send(&Request::get("/v1/ari?format=xlsx")).await.unwrap();
    assert_eq!(export.headers["content-type"], XLSX);
    let mut workbooks = vec![export.body.to_vec()];
    let reader = app.server.state().reader().clone();
    let selection = Selection {
        past: None,
        hotels: Vec::from_iter(reader.hotel_by_id(hotel.id.parse().unwrap())),
        reader,
        room_type: None,
        from: night(1).parse().unwrap(),
        to: night(30).parse().unwrap(),
    };
    for language in [Language::Th, Language::En] {
        workbooks.push(holdfast_workbooks::template(&selection, language).unwrap());
    }
    drop(selection);
    for workbook in workbooks {
        let summary = send("", XLSX, workbook).await;
        let is_whole = summary["complete"] == true && summary["lines"].as_u64() >= Some(4);
        assert!(is_whole && summary["unchanged"] == summary["lines"], "{summary}");
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn push_reads_a_workbook_says_how_and_refuses_a_file_without_rows() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let hotel = node.hotel(5).await;
    let tool = Tool::of(&node);
    let path = dir.path().join("rates");
    let push = format!("push {} --source office", path.display());
    let room_type = &hotel.room_types[0].id;
    let day = hotel.night(1);
    let rows = format!("Room Type,night,Stock\n{room_type},{day},7\n{room_type},{day},7.5\n");
    fs::write(&path, workbook(&rows)).unwrap();
    fails_with(&tool.run(&push, ""), "\"Stock\" needs --column");

    let chosen = format!("{push} --column Stock=allotment --hotel {}", hotel.id);
    let report = tool.json(&chosen, "", 1);
    assert!(report["applied"] == 1 && report["errors"][0]["line"] == 3, "{report}");
    assert!(report["errors"][0]["detail"].as_str().unwrap().contains("Report"), "{report}");
    assert_eq!(tool.json(&format!("{chosen} --after-seq 0"), "", 1)["applied"], 0);

    printed(tool.run(&format!("pull --format xlsx -o {}", path.display()), ""), 0);
    printed(tool.run(&format!("diff {}", path.display()), ""), 0);
    for empty in ["", "room_type,from,to,allotment\n", "[]"] {
        fs::write(&path, empty).unwrap();
        fails_with(&tool.run(&push, ""), "csv.empty");
    }
}
