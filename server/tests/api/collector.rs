//! An OTLP collector that keeps what it receives.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

use holdfast_testkit::nodes::until;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value as Any;
use opentelemetry_proto::tonic::trace::v1 as otlp;
use prost::Message;
use serde_json::Value;

pub struct Collector {
    address: SocketAddr,
    bodies: Arc<Mutex<Vec<u8>>>,
}

#[derive(Debug)]
pub struct Span {
    pub otlp: otlp::Span,
    /// Its own and those of its resource.
    pub attributes: BTreeMap<String, Value>,
}

impl Collector {
    pub fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let collector = Self { address: listener.local_addr().unwrap(), bodies: Arc::default() };
        let bodies = Arc::clone(&collector.bodies);
        // On a thread, because tests block while they wait for a process.
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let Some(body) = body_of(&stream) else { continue };
                bodies.lock().unwrap().extend(body);
                let reply = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\nconnection: close\r\n\r\n";
                let _ = stream.write_all(reply);
            }
        });
        collector
    }

    /// The section of a configuration file that sends spans here.
    pub fn section(&self, ratio: f64) -> String {
        format!("[telemetry]\notlp = \"http://{}\"\nsample_ratio = {ratio}\n", self.address)
    }

    /// All bodies, one after the other; in protobuf, that is one message with all their spans.
    pub fn bytes(&self) -> Vec<u8> {
        self.bodies.lock().unwrap().clone()
    }

    pub fn spans(&self) -> Vec<Span> {
        let mut spans = Vec::new();
        for batch in ExportTraceServiceRequest::decode(&*self.bytes()).unwrap().resource_spans {
            let resource = batch.resource.unwrap().attributes;
            for otlp in batch.scope_spans.into_iter().flat_map(|scope| scope.spans) {
                let attributes = resource.iter().chain(&otlp.attributes).map(plain).collect();
                spans.push(Span { otlp, attributes });
            }
        }
        spans
    }

    /// Waits for the spans of the trace in a `traceparent`; the request's span comes first.
    pub async fn trace<const N: usize>(&self, traceparent: &str) -> [Span; N] {
        let mut spans = Vec::new();
        until("the spans of a trace arrive", async || {
            spans = self.spans();
            spans.retain(|span| traceparent.contains(&hex(&span.otlp.trace_id)));
            spans.len() >= N
        })
        .await;
        spans.sort_by_key(|span| span.otlp.kind);
        spans.try_into().unwrap()
    }
}

impl Span {
    pub fn stages(&self) -> Vec<&str> {
        self.otlp.events.iter().map(|event| event.name.as_str()).collect()
    }
}

pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// `None` unless it is a complete OTLP request.
fn body_of(stream: &TcpStream) -> Option<Vec<u8>> {
    let mut stream = BufReader::new(stream);
    let lines = stream.by_ref().lines().map_while(Result::ok);
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    let length = head.iter().find_map(|line| line.strip_prefix("content-length: "))?;
    let mut body = vec![0; length.parse().ok()?];
    stream.read_exact(&mut body).ok()?;
    let expected = ["POST /v1/traces HTTP/1.1", "content-type: application/x-protobuf"];
    expected.iter().all(|line| head.iter().any(|it| it == line)).then_some(body)
}

fn plain(attribute: &KeyValue) -> (String, Value) {
    let value = match attribute.value.clone().unwrap().value.unwrap() {
        Any::StringValue(text) => text.into(),
        Any::IntValue(number) => number.into(),
        Any::DoubleValue(number) => number.into(),
        other => panic!("unexpected attribute: {other:?}"),
    };
    (attribute.key.clone(), value)
}
