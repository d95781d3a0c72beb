//! Compresses replies that are worth it, with the coding that their client prefers.
//!
//! **Invariant:** a stream is never compressed, because its lines must be sent at once.

mod deflate;

use std::cell::RefCell;
use std::io;

use axum::body::{Body, HttpBody};
use axum::response::{IntoResponse, Response};
use holdfast_api_types::problem::Problem;
use http::{HeaderMap, HeaderValue, header};
use http_body_util::BodyExt;
use zstd::bulk::Compressor;

use crate::limits::COMPRESSED_FROM_BYTES;

/// Deflate without a name or a time, by the fastest method, on an unknown system (RFC 1952).
const GZIP_HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 255];
const ZSTD_LEVEL: i32 = 1;

type Compress = fn(&[u8]) -> io::Result<Vec<u8>>;

/// A content coding. Of two that a client likes equally, the greater one gives smaller replies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coding {
    Identity,
    Gzip,
    Zstd,
}

impl Coding {
    /// The one with the highest weight in `Accept-Encoding`.
    pub fn asked(request: &HeaderMap) -> Self {
        let lines = request.get_all(header::ACCEPT_ENCODING).iter();
        let listed = lines.filter_map(|line| line.to_str().ok()).flat_map(|line| line.split(','));
        listed.filter_map(Self::weighed).max().map_or(Self::Identity, |(_, coding)| coding)
    }

    /// Reads `gzip;q=0.5` as 500 and its coding. `None` for one that is unknown or refused.
    fn weighed(item: &str) -> Option<(u16, Self)> {
        let (name, weight) = item.split_once(';').unwrap_or((item, "q=1"));
        let names = [("gzip", Self::Gzip), ("x-gzip", Self::Gzip), ("zstd", Self::Zstd)];
        let mut names = names.into_iter().chain([("identity", Self::Identity)]);
        let (_, coding) = names.find(|(known, _)| name.trim().eq_ignore_ascii_case(known))?;
        let weight: f32 =
            weight.trim().strip_prefix(['q', 'Q'])?.strip_prefix('=')?.parse().ok()?;
        (0.001..=1.0).contains(&weight).then_some(((weight * 1_000.0) as u16, coding))
    }

    /// The reply in this coding, if it is worth it and has no other.
    pub async fn apply(self, response: Response) -> Response {
        let (name, compress): (_, Compress) = match self {
            Self::Gzip => ("gzip", |text| Ok(gzip(text))),
            Self::Zstd => ("zstd", zstd),
            Self::Identity => return response,
        };
        if !is_worthwhile(&response) {
            return response;
        }
        // Boxed, because every request has this future and most replies are short.
        Box::pin(async move {
            let (mut head, body) = response.into_parts();
            let packed = body.collect().await.ok().and_then(|it| compress(&it.to_bytes()).ok());
            let Some(packed) = packed else { return Problem::internal().into_response() };
            head.headers.remove(header::CONTENT_LENGTH);
            head.headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(name));
            head.headers.append(header::VARY, header::ACCEPT_ENCODING.into());
            Response::from_parts(head, Body::from(packed))
        })
        .await
    }
}

/// Tells caches that a plain reply would be compressed for another client.
pub fn mark_plain(response: &mut Response) {
    if is_worthwhile(response) {
        response.headers_mut().append(header::VARY, header::ACCEPT_ENCODING.into());
    }
}

/// JSON and pages of a known size above the minimum, unless they are compressed.
fn is_worthwhile(response: &Response) -> bool {
    let of_type = |value: &HeaderValue| {
        let known: [&[u8]; 3] = [b"application/json", b"application/problem+json", b"text/html"];
        known.iter().any(|known| value.as_bytes().starts_with(known))
    };
    let headers = response.headers();
    response.body().size_hint().exact().is_some_and(|size| size > COMPRESSED_FROM_BYTES)
        && !headers.contains_key(header::CONTENT_ENCODING)
        && headers.get(header::CONTENT_TYPE).is_some_and(of_type)
}

pub fn gzip(text: &[u8]) -> Vec<u8> {
    let mut packed = GZIP_HEADER.to_vec();
    deflate::deflate(text, &mut packed);
    let mut sum = flate2::Crc::new();
    sum.update(text);
    packed.extend(sum.sum().to_le_bytes());
    packed.extend(sum.amount().to_le_bytes());
    packed
}

fn zstd(text: &[u8]) -> io::Result<Vec<u8>> {
    thread_local!(static KEPT: RefCell<Option<Compressor<'static>>> = const { RefCell::new(None) });
    let mut compressor = KEPT.take().map_or_else(|| Compressor::new(ZSTD_LEVEL), Ok)?;
    let packed = compressor.compress(text)?;
    KEPT.set(Some(compressor));
    Ok(packed)
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_coding_with_the_highest_weight_is_chosen() {
        for (lines, coding) in [
            (&[][..], Coding::Identity),
            (&["gzip"], Coding::Gzip),
            (&["GZip ; Q=0.001"], Coding::Gzip),
            (&["gzip, deflate, br, zstd"], Coding::Zstd),
            (&["br", "gzip"], Coding::Gzip),
            (&["zstd;q=0.5, gzip;q=0.8"], Coding::Gzip),
            (&["gzip;q=0.5, identity"], Coding::Identity),
            (&["gzip;q=0, zstd;q=0.000"], Coding::Identity),
            (&["gzip;q=2, zstd;q=NaN, *, ;"], Coding::Identity),
        ] {
            let lines = lines.iter().map(|it| (header::ACCEPT_ENCODING, it.parse().unwrap()));
            let headers: HeaderMap = lines.collect();
            assert_eq!(Coding::asked(&headers), coding, "{headers:?}");
        }
    }

    fn reply(kind: &str, size: u64) -> Response {
        let body = Body::from(vec![b' '; usize::try_from(size).unwrap()]);
        Response::builder().header("content-type", kind).body(body).unwrap()
    }

    #[tokio::test]
    async fn only_large_json_and_pages_are_compressed_and_only_once() {
        for (kind, size, is_compressed) in [
            ("application/json", COMPRESSED_FROM_BYTES, false),
            ("application/json", COMPRESSED_FROM_BYTES + 1, true),
            ("application/problem+json", COMPRESSED_FROM_BYTES + 1, true),
            ("text/html; charset=utf-8", COMPRESSED_FROM_BYTES * 1_000, true),
            ("application/x-ndjson", COMPRESSED_FROM_BYTES + 1, false),
            ("text/plain", COMPRESSED_FROM_BYTES + 1, false),
        ] {
            let once = Coding::Gzip.apply(reply(kind, size)).await;
            let mut twice = Coding::Zstd.apply(once).await;
            mark_plain(&mut twice);
            let said = |name| Vec::from_iter(twice.headers().get_all(name));
            let expected = |word| Vec::from_iter(is_compressed.then_some(word));
            assert_eq!(said(header::CONTENT_ENCODING), expected("gzip"), "{kind} {size}");
            assert_eq!(said(header::VARY), expected("accept-encoding"), "{kind} {size}");
        }
    }

    fn gunzip(packed: &[u8]) -> Vec<u8> {
        let mut text = Vec::new();
        let mut reader = flate2::bufread::GzDecoder::new(packed);
        reader.read_to_end(&mut text).unwrap();
        assert!(reader.into_inner().is_empty(), "bytes follow the end");
        text
    }

    fn noise(length: usize) -> Vec<u8> {
        let mut bytes = vec![0; length];
        blake3::Hasher::new().finalize_xof().fill(&mut bytes);
        bytes
    }

    #[test]
    fn every_length_and_every_range_of_distances_is_read_back() {
        let noise = noise(300);
        let edges = (0..=16).flat_map(|bit| [2, 3].map(|halves| (halves << bit) / 2));
        let distances = edges.flat_map(|edge: usize| edge - 1..=edge + 1).map(|it| (it, 20));
        for (distance, length) in distances.chain((0..300).map(|length| (400, length))) {
            let mut text = noise[..length.min(distance)].to_vec();
            text.resize(distance, 0);
            text.extend(&noise[..length]);
            assert!(gunzip(&gzip(&text)) == text, "{length} bytes at {distance}");
        }
    }

    #[test]
    fn text_that_repeats_shrinks_and_other_text_grows_by_an_eighth_at_most() {
        let repeated = noise(1_000).repeat(200);
        assert!(gzip(&repeated).len() < repeated.len() / 20);
        let of_nine_bits = Vec::from_iter(noise(200_000).iter().map(|byte| byte | 0xc0));
        let packed = gzip(&of_nine_bits);
        assert!(packed.len() <= 225_020 && gunzip(&packed) == of_nine_bits);
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

        #[test]
        fn other_readers_get_the_text_back(
            pieces in vec((vec(any::<u8>(), 0..20), any::<usize>(), 0usize..3_000), 0..80),
        ) {
            let mut text = Vec::new();
            for (new, from, length) in pieces {
                text.extend(new);
                let from = from % (text.len() + 1);
                text.extend_from_within(from..text.len().min(from + length));
            }
            prop_assert!(gunzip(&gzip(&text)) == text);
            prop_assert!(::zstd::decode_all(&*zstd(&text).unwrap()).unwrap() == text);
        }
    }
}
