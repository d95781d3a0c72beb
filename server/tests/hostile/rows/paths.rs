//! Request targets and methods.

use super::OPEN;
use crate::hostile::table::Expect::{Bare, Problem};
use crate::hostile::table::{Row, get, head, shown};

const PATH: crate::hostile::table::Expect = Problem(400, "request.path");
const NOWHERE: crate::hostile::table::Expect = Problem(404, "route.not_found");
const HOST: crate::hostile::table::Expect = Problem(400, "request.host");
const METHOD: crate::hostile::table::Expect = Problem(405, "route.method_not_allowed");

fn method(method: &str, target: &str, expect: crate::hostile::table::Expect) -> Row {
    let line = format!("{method} {target} HTTP/1.1");
    head(format!("method `{}` of {target}", shown(method)), &[&line, "Host: a.example"], expect)
}

pub fn rows() -> Vec<Row> {
    vec![
        get("/%", PATH),
        get("/%2", PATH),
        get("/%zz", PATH),
        get("/v1/hotels/%zz", PATH),
        get("/v1/hotels/%ff", PATH),
        get("/v1/hotels/%e0%b8", PATH),
        get("/v1/hotels/%c0%ae", PATH),
        get("/v1/hotels/%ed%a0%80", PATH),
        get("/v1/hotels/%00", PATH),
        get("/v1/hotels/%0a", PATH),
        get("/v1/hotels/%7f", PATH),
        get("/v1/hotels/%c2%85", PATH),
        get("/v1/hotels/%252e", Problem(404, "hotel.not_found")),
        get("/v1/hotels/..%2f..", Problem(404, "hotel.not_found")),
        get("/v1/hotels/htl_", Problem(404, "hotel.not_found")),
        get("/v1/hotels/%E0%B8%81", Problem(404, "hotel.not_found")),
        get("/v1/hotels/", NOWHERE),
        get("//v1/hotels", NOWHERE),
        get("/v1/./hotels", NOWHERE),
        get("/v1/../v1/hotels", NOWHERE),
        get("/V1/hotels", NOWHERE),
        get("/v1/ops/status", NOWHERE),
        get("/metrics", NOWHERE),
        get("/healthz", NOWHERE),
        get("/v1/nothing?%zz", NOWHERE),
        get(&format!("/{}", "a".repeat(20_000)), NOWHERE),
        get(&format!("/{}", "a".repeat(40_000)), Bare(431)),
        get("/a b", Bare(400)),
        get("nothing", HOST),
        head("no target", &["GET", "Host: a.example"], Bare(400)),
        method("OPTIONS", "*", NOWHERE),
        method("TRACE", OPEN, METHOD),
        method("get", OPEN, METHOD),
        method("FROB", OPEN, METHOD),
        method("FROB", "/v1/nothing", NOWHERE),
        method(&"A".repeat(200), OPEN, METHOD),
        method("G@T", OPEN, Bare(400)),
        method("CONNECT", "a.example", NOWHERE),
        method("CONNECT", "b.example:80", HOST),
        head("another method", &["DELETE /healthz HTTP/1.1", "Host: localhost"], METHOD).ops(),
        get("/v1/ops/%zz", PATH).ops(),
        get("/v1/ops/members/%ff", PATH).ops(),
    ]
}
