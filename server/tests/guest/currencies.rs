//! Reference rates, searches over hotels with different currencies, and how amounts are written.

use std::process::Command;

use holdfast_api_types::language::Language;
use holdfast_api_types::limits::FX_RATES_MAX;
use holdfast_api_types::money::Money;
use holdfast_engine::money::fx::{Rate, Rates};
use holdfast_engine::money::{Amount, Currency, iso4217};
use holdfast_marketplace::limits::FX_REPLACED_MS_KEPT;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Hotel, TestNode};

const FX: &str = "/v1/admin/fx";
const SEARCH: &str = "/v1/search?destination=prv_83&check_in=2027-02-01&check_out=2027-02-02";
/// Some columns of the ECB's file of that day.
const DAILY: &str =
    "Date, USD, JPY, IDR, THB, \n30 October 2026, 1.1172, 175.68, 20275.17, 37.683, \n";
/// Name, currency and price, by their worth at those rates. The last two have no rate.
const HOTELS: [(&str, &str, i64); 7] = [
    ("yen", "JPY", 6_000),
    ("baht", "THB", 150_000),
    ("rupiah", "IDR", 90_000_000),
    ("more baht", "THB", 168_000),
    ("dollar", "USD", 5_000),
    ("kip", "LAK", 1_000),
    ("more kip", "LAK", 70_000_000),
];

impl TestNode {
    /// Sets the price of the first room type from 1 to 3 February.
    pub async fn price(&self, hotel: &Hotel, price: i64) {
        let line = json!({
            "seq": 1, "room_type": hotel.kinds[0].room_type, "rate_plan": hotel.kinds[0].rate_plan,
            "from": "2027-02-01", "to": "2027-02-03", "price": price,
        });
        self.ari(&holdfast_server::random::bits().to_string(), &line).await;
    }

    pub async fn load_rates(&self, file: &str) -> Answer {
        self.admin().send(Request::put(FX).if_match("*").bytes("text/csv", file.to_owned())).await
    }
}

async fn market() -> TestNode {
    let app = TestNode::open().await;
    // So that ids are not in the order of prices.
    for (name, currency, price) in HOTELS.into_iter().rev() {
        let hotel = app.hotel(name, (1, 2), |body| body["currency"] = json!(currency)).await;
        app.price(&hotel, price).await;
    }
    app
}

async fn search(app: &TestNode, query: &str) -> Answer {
    app.nobody().get(&format!("{SEARCH}&{query}")).await
}

fn names(page: &Value) -> Vec<String> {
    let items = page["items"].as_array().unwrap().iter();
    items.map(|it| it["hotel"]["name"]["en"].as_str().unwrap().to_owned()).collect()
}

/// The names on the pages from `cursor` on.
async fn pages(app: &TestNode, query: &str, mut cursor: Option<String>) -> Vec<String> {
    let mut found = Vec::new();
    loop {
        let after = cursor.map(|it| format!("&cursor={it}")).unwrap_or_default();
        let page = search(app, &format!("{query}{after}")).await.expect(200).body;
        found.extend(names(&page));
        cursor = page["next_cursor"].as_str().map(str::to_owned);
        if cursor.is_none() {
            return found;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn prices_are_sorted_and_filtered_by_their_worth_and_hotels_without_a_rate_come_last() {
    let app = market().await;
    let unrated = pages(&app, "sort=price&limit=2", None).await;
    assert_eq!(unrated, ["baht", "more baht", "rupiah", "yen", "kip", "more kip", "dollar"]);

    app.load_rates(DAILY).await.expect(200);
    for (query, order) in [
        ("sort=price", &[0, 1, 2, 3, 4, 5, 6][..]),
        ("sort=recommended&currency=USD", &[0, 1, 2, 3, 4, 5, 6]),
        ("sort=price&rooms=2&currency=JPY", &[0, 1, 2, 3, 4, 5, 6]),
        ("sort=price_desc", &[4, 3, 2, 1, 0, 6, 5]),
        ("sort=price&min_price=150000&max_price=167272", &[1, 2, 5, 6]),
        ("sort=price&min_price=150001&max_price=167271", &[5, 6]),
        ("sort=price&currency=USD&min_price=4448&max_price=5000", &[2, 3, 4, 5, 6]),
        ("sort=price&currency=LAK&max_price=1000", &[5, 2, 0, 1, 3, 4]),
    ] {
        let expected: Vec<_> = order.iter().map(|at| HOTELS[*at].0).collect();
        for limit in [1, 3, 50] {
            let query = format!("{query}&limit={limit}");
            assert_eq!(pages(&app, &query, None).await, expected, "{query}");
            assert_eq!(search(&app, &query).await.body["total"], order.len(), "{query}");
        }
    }
    // All have three stars and so tie, unless a filter compares their prices.
    let mut by_id = search(&app, "sort=stars").await.body["items"].as_array().unwrap().clone();
    assert!(by_id.is_sorted_by_key(|it| it["hotel"]["id"].to_string()));
    by_id.retain(|it| it["offer"]["no_rate"] == true);
    assert_eq!(by_id.len(), 2);
    assert_eq!(pages(&app, "sort=stars&max_price=130000", None).await[0], "yen");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_offer_has_the_hotels_total_the_guests_amount_and_the_dated_rate() {
    let app = market().await;
    app.load_rates(DAILY).await.expect(200);
    let shown = async |query: &str, at: usize| {
        let page = search(&app, &format!("sort=price{query}")).await.expect(200).body;
        let offer = &page["items"][at]["offer"];
        assert_eq!(offer["total"], json!({"amount": HOTELS[at].2, "currency": HOTELS[at].1}));
        json!([offer["approx"], offer["fx"], offer["no_rate"]])
    };
    let money = |amount: i64, currency: &str| json!({"amount": amount, "currency": currency});
    let fx = |rate: &str| json!({"rate": rate, "date": "2026-10-30", "source": "ECB"});
    for (query, at, expected) in [
        ("", 1, json!([null, null, null])),
        ("", 0, json!([money(128_699, "THB"), fx("0.21449795082"), null])),
        ("", 5, json!([null, null, true])),
        ("&currency=THB", 1, json!([money(150_000, "THB"), null, null])),
        ("&currency=USD", 1, json!([money(4_447, "USD"), fx("0.029647321073"), null])),
        ("&currency=JPY", 1, json!([money(6_993, "JPY"), fx("4.662049199904"), null])),
        ("&currency=EUR", 4, json!([money(4_475, "EUR"), fx("0.895094880057"), null])),
    ] {
        assert_eq!(shown(query, at).await, expected, "{query} {at}");
    }
    let refused = search(&app, "currency=usd").await.refuses(422, "currency.unknown");
    assert_eq!(refused.fields()[0].0, "?currency");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_pages_keep_the_rates_of_the_first_for_a_day() {
    let app = market().await;
    let query = "sort=price&limit=2";
    let first = async || search(&app, query).await.body["next_cursor"].as_str().map(Into::into);
    let without_rates = first().await;
    app.load_rates(DAILY).await.expect(200);
    let cursor: Option<String> = first().await;
    // The dollar would move to the page that was read, and the yen to a later one.
    app.load_rates(&DAILY.replace("1.1172", "2").replace("175.68", "100")).await.expect(200);
    assert_eq!(names(&search(&app, query).await.body), ["dollar", "baht"]);
    let rest = pages(&app, query, cursor.clone()).await;
    assert_eq!(rest, ["rupiah", "more baht", "dollar", "kip", "more kip"]);
    let rest = pages(&app, query, without_rates).await;
    assert_eq!(rest, ["rupiah", "yen", "kip", "more kip", "dollar"]);

    let next = format!("{query}&cursor={}", cursor.unwrap());
    search(&app, &format!("{next}&currency=USD")).await.refuses(422, "cursor.invalid");
    app.wait(FX_REPLACED_MS_KEPT / 1_000 - 1);
    search(&app, &next).await.expect(200);
    app.wait(1);
    search(&app, &next).await.refuses(422, "cursor.invalid");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rates_are_replaced_whole_by_version_and_wrong_ones_change_nothing() {
    let app = TestNode::open().await;
    let admin = app.admin();
    let none = admin.get(FX).await.expect(200);
    assert_eq!([&none.body["version"], &none.body["date"]], [&json!(0), &Value::Null]);
    let rate = |currency: &str, rate: &str| json!({"currency": currency, "rate": rate});
    let body = json!({"date": "2027-01-11", "source": "Bank of Thailand", "base": "THB",
        "rates": [rate("USD", "0.0300"), rate("THB", "1.0"), rate("LAK", "0650")]});
    let put = |body: &Value| Request::put(FX).json(body).if_match(none.header("etag").unwrap());
    let set = admin.send(put(&body)).await.expect(200).body;
    assert_eq!(set["rates"], json!([rate("LAK", "650"), rate("USD", "0.03")]));
    admin.send(put(&body)).await.refuses(412, "precondition.failed");

    for (field, value, code, pointer) in [
        ("date", json!("2027-01-12"), "date.invalid", "/date"),
        ("base", json!("XAU"), "currency.unknown", "/base"),
        ("rates", json!([rate("USD", "0.0")]), "fx.rate", "/rates/0/rate"),
        ("rates", json!([rate("THB", "2")]), "fx.rate", "/rates/0/rate"),
        (
            "rates",
            json!([rate("USD", "1"), rate("USD", "2")]),
            "list.duplicate",
            "/rates/1/currency",
        ),
        ("rates", json!(vec![rate("USD", "1"); FX_RATES_MAX + 1]), "list.too_long", "/rates"),
    ] {
        let mut wrong = body.clone();
        wrong[field] = value;
        let refused = admin.send(Request::put(FX).json(&wrong).if_match("*")).await.expect(422);
        assert_eq!(refused.fields()[0], (pointer.to_owned(), code.to_owned()));
    }
    let cut = &DAILY[..DAILY.len() - "3, \n".len()];
    let (twice, zero) = (DAILY.replace("JPY", "USD"), DAILY.replace("175.68", "0"));
    let undated = DAILY.replace("30 October", "31 November");
    for file in ["", "PK\u{3}\u{4}", "Date, USD, \n", cut, &twice, &zero, &undated] {
        app.load_rates(file).await.refuses(422, "fx.file");
    }
    for name in ["TBH", "Thai baht", "usd", "EUR"] {
        app.load_rates(&DAILY.replace("THB", name)).await.refuses(422, "fx.file");
    }
    let repeated = "Date,THB,\n2026-10-30,37.6,\n2026-10-30,38.6,\n";
    for file in [repeated, "Date,USD,\n2026-10-30,1.1,37.6\n"] {
        app.load_rates(file).await.refuses(422, "fx.file");
    }
    assert_eq!(admin.get(FX).await.body, set);

    let history = "\u{feff}Date,USD,CYP,BGN,RUB,\r\n2026-10-29,1.2,N/A,N/A,90,\r\n\
        2026-10-30,1.1172,N/A,1.9558,N/A,\r\n2026-10-28,1.3,N/A,N/A,91,\r\n";
    let loaded = json!({"version": 2, "date": "2026-10-30", "source": "ECB", "base": "EUR",
        "rates": [rate("USD", "1.1172")]});
    assert_eq!(app.load_rates(history).await.expect(200).body, loaded);
    let audit = async || admin.get("/v1/admin/audit?type=fx.changed").await.body["items"].clone();
    until("the audit", async || audit().await.as_array().is_some_and(|it| it.len() == 2)).await;
    assert!(audit().await.to_string().contains("2026-10-30"));
    app.close().await;
}

#[test]
fn a_conversion_rounds_once_half_up_in_the_minor_units_of_both_currencies() {
    for text in ["", "0", "1.", ".5", "-1", "+1", "1e3", "1,5", "10000000", "0.0000000000001"] {
        assert_eq!(Rate::parse(text), None, "{text}");
    }
    let listed = [
        (b"KWD", "0.3"),
        (b"JPY", "150"),
        (b"CLF", "9999999.999999999999"),
        (b"VND", "0.000000000001"),
    ];
    let listed = listed.map(|(code, rate)| (Currency(*code), Rate::parse(rate).unwrap()));
    let rates = Rates { base: Currency(*b"USD"), rates: listed.into(), ..Rates::NONE };
    for (amount, from, to, expected) in [
        (1, b"USD", b"JPY", Some(2)),
        (3, b"USD", b"JPY", Some(5)),
        (1_000, b"KWD", b"JPY", Some(500)),
        // Through whole cents it would be 3.
        (1, b"JPY", b"KWD", Some(2)),
        (i64::MAX, b"CLF", b"VND", Some(0)),
        (i64::MAX, b"VND", b"CLF", None),
        (1 << 53, b"USD", b"KWD", None),
    ] {
        let conversion = rates.conversion(Currency(*from), Currency(*to)).unwrap();
        assert_eq!(conversion.of(Amount(amount)), expected.map(Amount), "{amount}");
    }
    assert!(rates.conversion(Currency::THB, rates.base).is_none());
}

/// Node.js has ICU, which has CLDR.
#[test]
#[ignore = "ci: needs Python and Node.js"]
fn every_currency_is_written_as_icu_writes_it_with_the_decimals_of_iso_4217() {
    let baht = Money::new(Amount(123_450), Currency::THB);
    assert_eq!(baht.display(Language::Th), "฿1,234.50");
    let letters = || b'A'..=b'Z';
    let codes =
        letters().flat_map(|a| letters().flat_map(move |b| letters().map(move |c| [a, b, c])));
    // The ICU of Debian 12 is older than the Caribbean guilder.
    let question = "Intl.supportedValuesOf('currency').includes('XCG')";
    let answer = Command::new("node").args(["-p", question]).output().unwrap().stdout;
    let codes = codes.filter(|code| code != b"XCG" || answer.starts_with(b"true"));
    let (mut asked, mut ours) = (Vec::new(), Vec::new());
    for currency in codes.map(Currency) {
        let Some(digits) = iso4217::exponent(currency) else { continue };
        asked.push(json!([currency.code(), digits]));
        for language in [Language::Th, Language::En] {
            ours.extend(
                [5, -123_456_789].map(|it| Money::new(Amount(it), currency).display(language)),
            );
        }
    }
    let script = "for (const [currency, digits] of JSON.parse(process.argv[1]))
        for (const language of ['th', 'en']) for (const amount of [5, -123456789])
            console.log(new Intl.NumberFormat(language, {style: 'currency', currency,
                minimumFractionDigits: digits, maximumFractionDigits: digits}).format(amount / 10 ** digits))";
    let icu =
        Command::new("node").args(["-e", script, &json!(asked).to_string()]).output().unwrap();
    let icu = String::from_utf8(icu.stdout).unwrap();
    assert!(ours.len() > 600 && icu.lines().count() == ours.len(), "{icu}");
    let differing: Vec<_> =
        ours.iter().zip(icu.lines()).filter(|(ours, icu)| ours != icu).collect();
    assert!(differing.is_empty(), "{differing:?}");
}

#[test]
fn the_case_of_a_file_of_rates_does_not_matter() {
    let rates = |file: &str| holdfast_api_types::fx::ecb::read(file.as_bytes()).unwrap().rates;
    assert_eq!(rates(DAILY).len(), 4);
    assert_eq!(rates(&DAILY.replace("THB", "thb")), rates(DAILY));
    assert_eq!(rates(&DAILY.to_lowercase()), rates(DAILY));
}
