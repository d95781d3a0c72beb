//! Tests of the error text for each wrong structure.

use serde::Deserialize;

use super::*;

#[derive(Debug, Deserialize)]
#[allow(dead_code)]
struct All {
    byte: Option<u8>,
    count: Option<u64>,
    amount: Option<i64>,
    part: Option<f64>,
    flag: Option<bool>,
    name: Option<String>,
    list: Option<Vec<u16>>,
    text: Option<Text>,
    word: Option<Word>,
    either: Option<Either>,
}

#[derive(Debug, Deserialize)]
#[allow(dead_code)]
struct Text {
    th: String,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Word {
    First,
    Second,
    Third,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(dead_code)]
enum Either {
    Percent(u32),
    Fixed(i64),
}

fn said(json: &str) -> String {
    let mut reader = serde_json::Deserializer::from_str(json);
    let error = All::deserialize(Shaped(&mut reader)).unwrap_err().to_string();
    worded(error.split(" at line ").next().unwrap()).unwrap_or_else(|| format!("unworded: {error}"))
}

#[test]
fn type_errors_are_described_for_people() {
    for (json, expected) in [
        (r#"{"byte":"x"}"#, "must be a whole number from 0 to 255"),
        (r#"{"byte":256}"#, "must be a whole number from 0 to 255"),
        (r#"{"byte":-1}"#, "must be a whole number from 0 to 255"),
        (r#"{"byte":1.5}"#, "must be a whole number from 0 to 255"),
        (r#"{"byte":{}}"#, "must be a whole number from 0 to 255"),
        (r#"{"count":-1}"#, "must be a whole number of at least 0"),
        (r#"{"amount":99999999999999999999}"#, "must be a whole number"),
        (r#"{"part":"1"}"#, "must be a number"),
        (r#"{"flag":"yes, expected no"}"#, "must be true or false"),
        (r#"{"name":1}"#, "must be a text"),
        (r#"{"list":{}}"#, "must be a list"),
        (r#"{"list":[70000]}"#, "must be a whole number from 0 to 65535"),
        (r#"{"text":"x"}"#, "must be a text in Thai and English: an object with `th` and `en`"),
        (r#"{"text":["x"]}"#, "must be a text in Thai and English: an object with `th` and `en`"),
        (r#"{"text":{}}"#, "is missing"),
        (r#"{"word":"x, expected y"}"#, "must be one of `first`, `second`, `third`"),
        (r#"{"word":1}"#, "must be one of `first`, `second` or `third`"),
        (r#"{"word":{"first":1}}"#, "must be one of `first`, `second` or `third`"),
        (r#"{"word":null,"word":null}"#, "is given twice"),
        (r#"{"either":"fixed"}"#, "must be an object with `percent` or `fixed` and its value"),
        (r#"{"either":[]}"#, "must be `percent` or `fixed`"),
        (r#"{"either":{"fixed":"x"}}"#, "must be a whole number"),
        ("[1,2,3,4.5,true,\"\",[],null,null,null]", "must be an object"),
        ("7", "must be an object"),
    ] {
        assert_eq!(said(json), expected, "{json}");
    }
}

#[test]
fn valid_input_is_read_unchanged() {
    let json = r#"{"byte":1,"count":2,"amount":-3,"part":1,"flag":true,"name":"n","list":[1],
        "text":{"th":"t"},"word":"second","either":{"percent":5}}"#;
    let mut reader = serde_json::Deserializer::from_str(json);
    let all = All::deserialize(Shaped(&mut reader)).unwrap();
    assert_eq!((all.byte, all.count, all.amount), (Some(1), Some(2), Some(-3)));
    assert_eq!((all.flag, all.name.as_deref()), (Some(true), Some("n")));
    assert!(matches!(all.word, Some(Word::Second)));
    assert!(matches!(all.either, Some(Either::Percent(5))));
}

#[test]
fn a_whole_number_may_be_written_with_a_point() {
    let json = r#"{"byte":2.0,"amount":-3e2,"part":2.5}"#;
    let mut reader = serde_json::Deserializer::from_str(json);
    let all = All::deserialize(Shaped(&mut reader)).unwrap();
    assert_eq!((all.byte, all.amount, all.part), (Some(2), Some(-300), Some(2.5)));
    assert_eq!(said(r#"{"byte":256.0}"#), "must be a whole number from 0 to 255");
}
