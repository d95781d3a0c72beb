//! Styles, scripts, fonts and images, embedded and served under names with their hash.
//!
//! In a style or script, `asset:NAME` stands for the address of another asset. **Invariant:** the
//! bytes at an address never change, so browsers keep them for ever.

use std::borrow::Cow;
use std::io::Write;
use std::sync::{LazyLock, OnceLock};

use flate2::Compression;
use flate2::write::GzEncoder;
use http::{HeaderMap, HeaderValue, Uri, header};

use crate::prelude::*;

const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/assets.rs"));

static ASSETS: LazyLock<Vec<Asset>> =
    LazyLock::new(|| FILES.iter().map(|&(name, bytes)| Asset::of(name, bytes)).collect());

struct Asset {
    name: &'static str,
    address: String,
    bytes: Cow<'static, [u8]>,
    gzipped: OnceLock<Option<Vec<u8>>>,
}

pub fn router() -> Router {
    Router::new()
        .route("/assets/{*name}", get(async |uri: Uri, asked: HeaderMap| serve(&uri, &asked)))
}

/// The address of a file in `assets/`. A test checks that those in the sources exist.
pub fn address(name: &str) -> &'static str {
    ASSETS.iter().find(|asset| asset.name == name).map_or("", |asset| &asset.address)
}

fn serve(uri: &Uri, asked: &HeaderMap) -> Answer {
    let asset = ASSETS.iter().find(|asset| asset.address == uri.path());
    let asset = asset.ok_or_else(|| Problem::not_found("route"))?;
    let accepted = asked.get(header::ACCEPT_ENCODING).and_then(|it| it.to_str().ok());
    let takes_gzip = accepted.is_some_and(|it| it.split(',').any(|it| it.trim() == "gzip"));
    let gzipped = takes_gzip.then(|| asset.gzipped()).flatten();
    let headers = [
        (header::CONTENT_TYPE, asset.media_type()),
        (header::CACHE_CONTROL, "public, max-age=31536000, immutable"),
        (header::VARY, "accept-encoding"),
    ];
    let mut response = (headers, gzipped.unwrap_or(&asset.bytes)).into_response();
    if gzipped.is_some() {
        response.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    Ok(response)
}

impl Asset {
    fn of(name: &'static str, bytes: &'static [u8]) -> Self {
        let mut bytes = Cow::Borrowed(bytes);
        if let Some(text) = str::from_utf8(&bytes).ok().filter(|text| text.contains("asset:")) {
            let mut text = text.to_owned();
            for &(other, content) in FILES {
                let mention = format!("asset:{other}");
                if text.contains(&mention) {
                    text = text.replace(&mention, &Self::of(other, content).address);
                }
            }
            bytes = Cow::Owned(text.into_bytes());
        }
        let (stem, ending) = name.rsplit_once('.').unwrap_or((name, "txt"));
        let address = format!("/assets/{stem}.{:.12}.{ending}", blake3::hash(&bytes).to_hex());
        Self { name, address, bytes, gzipped: OnceLock::new() }
    }

    fn media_type(&self) -> &'static str {
        match self.name.rsplit('.').next().unwrap_or_default() {
            "css" => "text/css; charset=utf-8",
            "js" => "text/javascript; charset=utf-8",
            "svg" => "image/svg+xml",
            "woff2" => "font/woff2",
            _ => "text/plain; charset=utf-8",
        }
    }

    /// `None` for a font, which is compressed already.
    fn gzipped(&self) -> Option<&[u8]> {
        let gzip = || {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
            encoder.write_all(&self.bytes).and_then(|()| encoder.finish()).ok()
        };
        self.gzipped.get_or_init(|| (!self.name.ends_with(".woff2")).then(gzip)?).as_deref()
    }
}
