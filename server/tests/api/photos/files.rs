//! What the worker makes of a file, and which files it refuses. The hostile ones are small: only
//! their headers promise much.

use std::io::Cursor;

use futures_util::future::join_all;
use holdfast_server::client::Client;
use holdfast_server::images::pixels::Format;
use holdfast_testkit::soak::sized;
use image::{DynamicImage, ImageFormat, Rgb, RgbImage, Rgba, RgbaImage};
use serde_json::{Value, json};

use super::{upload, url_of};
use crate::api::test_server::TestServer;

const SECRET: &[u8] = b"taken at 7.8804 N 98.3923 E";
/// One tag: orientation 6, "turn it clockwise".
const EXIF: &[u8] = b"Exif\0\0MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0";
/// The markers of a JPEG's frame header.
const BASELINE: u8 = 0xc0;
const PROGRESSIVE: u8 = 0xc2;

/// Red on the left, blue on the right.
fn halves(width: u32, height: u32) -> RgbImage {
    RgbImage::from_fn(width, height, |x, _| {
        Rgb(if x < width / 2 { [255, 0, 0] } else { [0, 0, 255] })
    })
}

pub fn jpeg(width: u32, height: u32) -> Vec<u8> {
    Format::Jpeg.encode(&halves(width, height)).unwrap()
}

fn encoded(image: impl Into<DynamicImage>, format: ImageFormat) -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    image.into().write_to(&mut file, format).unwrap();
    file.into_inner()
}

/// A JPEG with another segment at its start.
fn with_segment(jpeg: &[u8], marker: u8, content: &[u8]) -> Vec<u8> {
    let length = u16::try_from(content.len() + 2).unwrap().to_be_bytes();
    [&jpeg[..2], &[0xff, marker], &length, content, &jpeg[2..]].concat()
}

/// A small JPEG whose frame header has this marker and claims these sides.
fn jpeg_claiming(marker: u8, width: u16, height: u16) -> Vec<u8> {
    let mut file = jpeg(16, 16);
    let at = file.windows(2).position(|it| it == [0xff, 0xc0]).unwrap();
    file[at + 1] = marker;
    file[at + 5..at + 9].copy_from_slice(&[height.to_be_bytes(), width.to_be_bytes()].concat());
    file
}

/// The same for a PNG with four bytes a pixel.
fn png_claiming(width: u32, height: u32) -> Vec<u8> {
    let mut file = encoded(RgbaImage::new(1, 1), ImageFormat::Png);
    file[16..24].copy_from_slice(&[width.to_be_bytes(), height.to_be_bytes()].concat());
    let mut sum = flate2::Crc::new();
    sum.update(&file[12..29]);
    file[29..33].copy_from_slice(&sum.sum().to_be_bytes());
    file
}

/// A whole JPEG of one grey without subsampling, in which every coefficient is zero.
fn grey_jpeg(marker: u8, width: u16, height: u16) -> Vec<u8> {
    let blocks = 3 * usize::from(width.div_ceil(8)) * usize::from(height.div_ceil(8));
    // The progressive one has only the scan of the first coefficients.
    let (bits_per_block, last) = if marker == PROGRESSIVE { (1, 0) } else { (2, 63) };
    let scan = vec![0; (blocks * bits_per_block).div_ceil(8)];
    let sides = [height.to_be_bytes(), width.to_be_bytes()].concat();
    let one_code = |class: u8| [&[class, 1][..], &[0; 16]].concat();
    let segments = [
        (0xdb, [&[0][..], &[1; 64]].concat()),
        (marker, [&[8][..], &sides, &[3, 1, 0x11, 0, 2, 0x11, 0, 3, 0x11, 0]].concat()),
        (0xc4, one_code(0x00)),
        (0xc4, one_code(0x10)),
        (0xda, vec![3, 1, 0, 2, 0, 3, 0, 0, last, 0]),
    ];
    let bare = [&[0xff, 0xd8][..], &scan, &[0xff, 0xd9]].concat();
    segments.iter().rfold(bare, |file, (marker, content)| with_segment(&file, *marker, content))
}

/// A WebP file of these chunks.
fn webp_of(chunks: &[(&str, &[u8])]) -> Vec<u8> {
    let chunk = |name: &str, content: &[u8]| {
        let length = u32::try_from(content.len()).unwrap().to_le_bytes();
        [name.as_bytes(), &length, content, &[0][..content.len() % 2]].concat()
    };
    let mut all = b"WEBP".to_vec();
    for (name, content) in chunks {
        all.extend(chunk(name, content));
    }
    chunk("RIFF", &all)
}

/// A lossless WebP of one pixel that announces this many groups of codes, and has none.
fn webp_claiming(groups: u32) -> Vec<u8> {
    // Eleven bits for a code with one symbol.
    let code = |symbol: u32| u128::from(0b101 | (symbol << 3));
    let green = code((groups - 1) % 256);
    let red = code((groups - 1) / 256);
    let codes = [green, red, code(0), code(0), code(0)];
    let codes = codes.iter().rfold(0_u128, |all, code| (all << 11) | code);
    let stream = ((codes << 7) | 0b100).to_le_bytes();
    webp_of(&[("VP8L", &[&[0x2f, 0, 0, 0, 0][..], &stream].concat()[..])])
}

/// A served file, decoded as the type that it claims.
pub async fn pixels(client: &Client, url: &str) -> RgbImage {
    let reply = client.get(url).await.unwrap();
    assert_eq!(reply.status, 200, "{url}");
    assert!(!reply.body.windows(SECRET.len()).any(|it| it == SECRET), "{url} has metadata");
    let format = ImageFormat::from_mime_type(reply.header("content-type").unwrap()).unwrap();
    image::load_from_memory_with_format(&reply.body, format).unwrap().into_rgb8()
}

fn is_near(found: &Rgb<u8>, wanted: [u8; 3]) -> bool {
    found.0.iter().zip(wanted).all(|(found, wanted)| found.abs_diff(wanted) < 16)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_photo_is_turned_upright_and_loses_its_metadata_in_every_size() {
    let app = TestServer::open().await;
    let (partner, guest) = (app.partner("chain"), app.anyone());
    let hotel = app.hotel(&partner).await.id;
    let file = with_segment(&jpeg(3_200, 400), 0xe1, &[EXIF, SECRET].concat());
    // Photoshop on a Mac stores its print settings as a property list.
    let plist = br#"<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "PropertyList-1.0.dtd">"#;
    let file = with_segment(&file, 0xed, &[&b"Photoshop 3.0\0"[..], plist, SECRET].concat());
    // Phones append a video.
    let file = [&with_segment(&file, 0xfe, SECRET), SECRET].concat();
    let photo = upload(&partner, &hotel, &file, json!({})).await;
    let sizes = photo["sizes"].as_array().unwrap();
    let sides: Value = sizes.iter().map(|size| json!([size["width"], size["height"]])).collect();
    assert_eq!(sides, json!([[40, 320], [80, 640], [128, 1024], [200, 1600]]), "{photo}");
    for (size, name) in sizes.iter().flat_map(|size| [(size, "url"), (size, "webp_url")]) {
        let image = pixels(&guest, size[name].as_str().unwrap()).await;
        assert_eq!(json!(image.dimensions()), json!([size["width"], size["height"]]));
        assert!(is_near(image.get_pixel(9, 9), [255, 0, 0]), "the left is now the top");
        assert!(is_near(image.get_pixel(9, image.height() - 9), [0, 0, 255]));
    }

    let clear = DynamicImage::from(RgbaImage::from_pixel(30, 20, Rgba([0, 0, 255, 128])));
    let grey = DynamicImage::from(RgbImage::from_pixel(30, 20, Rgb([90; 3]))).into_luma8();
    for (file, colour) in [
        (encoded(clear.to_rgba16(), ImageFormat::Png), [127, 127, 255]),
        (encoded(clear.clone(), ImageFormat::Png), [127, 127, 255]),
        (encoded(clear, ImageFormat::WebP), [127, 127, 255]),
        (encoded(halves(30, 20), ImageFormat::WebP), [255, 0, 0]),
        (encoded(grey.clone(), ImageFormat::Png), [90; 3]),
        (encoded(grey, ImageFormat::Jpeg), [90; 3]),
        (Format::Webp.encode(&halves(30, 20)).unwrap(), [255, 0, 0]),
    ] {
        let photo = upload(&partner, &hotel, &file, json!({})).await;
        let image = pixels(&guest, url_of(&photo)).await;
        assert_eq!((image.dimensions(), photo["sizes"].as_array().unwrap().len()), ((30, 20), 1));
        assert!(is_near(image.get_pixel(3, 3), colour), "{:?}", image.get_pixel(3, 3));
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn photos_as_phones_make_them_are_accepted_all_at_once() {
    let app = TestServer::open().await;
    let partner = app.partner("chain");
    let hotel = app.hotel(&partner).await.id;
    let short = vec![(PROGRESSIVE, 3_200, 64, 32), (BASELINE, 25_600, 64, 4)];
    let full = vec![
        (PROGRESSIVE, 6_000, 4_000, 1_067),
        (PROGRESSIVE, 9_248, 6_936, 1_200),
        (PROGRESSIVE, 16_000, 3_600, 360),
        (BASELINE, 9_248, 6_936, 1_200),
        (BASELINE, 16_320, 12_240, 1_200),
    ];
    let mut files = Vec::new();
    for (marker, width, height, reduced_height) in sized(short, full) {
        let file = with_segment(&grey_jpeg(marker, width, height), 0xe1, EXIF);
        files.push((file, "image/jpeg", [reduced_height, 1_600]));
    }
    // Ultra HDR appends a second picture, and a motion photo a video.
    let video = b"\0\0\0\x18ftypmp42\0\0\0\0isommp42";
    files.push(([&jpeg(30, 20)[..], &jpeg(8, 8), video].concat(), "image/jpeg", [30, 20]));
    let lossless = encoded(halves(30, 20), ImageFormat::WebP);
    let extended = [8, 0, 0, 0, 29, 0, 0, 19, 0, 0];
    let turned = webp_of(&[("VP8X", &extended[..]), ("VP8L", &lossless[20..]), ("EXIF", EXIF)]);
    files.push(([&turned[..], video].concat(), "image/webp", [20, 30]));
    for claimed in ["image/png", "image/jpeg", "image/heic", "application/octet-stream"].repeat(2) {
        files.push((jpeg(30, 20), claimed, [30, 20]));
    }
    let uploads = files
        .iter()
        .map(|(file, claimed, _)| upload(&partner, &hotel, file, json!({"content_type": claimed})));
    for (photo, (_, _, sides)) in join_all(uploads).await.iter().zip(&files) {
        let largest = photo["sizes"].as_array().unwrap().last();
        let found = largest.map(|size| json!([size["width"], size["height"]]));
        assert_eq!(found, Some(json!(sides)), "{photo}");
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hostile_file_is_refused_with_its_reason_and_nothing_of_it_is_kept() {
    let app = TestServer::open().await;
    let partner = app.partner("chain");
    let (hotel, good) = (app.hotel(&partner).await.id, jpeg(300, 200));
    let empty_zip = [&b"PK\x05\x06"[..], &[0; 18]].concat();
    let mut wide_webp = Format::Webp.encode(&halves(16, 16)).unwrap();
    wide_webp[26..30].copy_from_slice(&[0xff, 0x3f, 0xff, 0x3f]);
    let files = [
        ("300 megapixels", jpeg_claiming(BASELINE, 20_000, 15_000), "too_large"),
        ("one row too many", jpeg_claiming(BASELINE, 20_100, 10_001), "too_large"),
        ("a JPEG that fits, without its rows", jpeg_claiming(BASELINE, 20_100, 10_000), "damaged"),
        ("one column too many", jpeg_claiming(BASELINE, 32_769, 16), "too_large"),
        ("progressive, in too much memory", jpeg_claiming(PROGRESSIVE, 10_000, 7_000), "too_large"),
        ("progressive, without its rows", jpeg_claiming(PROGRESSIVE, 9_248, 6_936), "damaged"),
        ("a PNG of 14 gigabytes", png_claiming(60_000, 60_000), "too_large"),
        ("a PNG one row past the memory", png_claiming(8_000, 8_090), "too_large"),
        ("a PNG that fits, without its rows", png_claiming(8_000, 8_089), "damaged"),
        ("a WebP with one group too many", webp_claiming(11_469), "too_large"),
        ("a WebP that fits, without its groups", webp_claiming(11_468), "damaged"),
        ("a WebP of 268 megapixels", wide_webp, "too_large"),
        ("no pixels", jpeg_claiming(0xc0, 0, 16), "damaged"),
        ("half a JPEG", good[..good.len() / 2].to_vec(), "damaged"),
        ("also an archive", [&good[..], &empty_zip].concat(), "polyglot"),
        ("also a page", with_segment(&good, 0xfe, b"<ScRiPt></script>"), "polyglot"),
        ("declared as a page", with_segment(&good, 0xfe, b"<!DocType\n HTML><p>"), "polyglot"),
        ("a script in a list", with_segment(&good, 0xfe, b"<!DOCTYPE plist><script>"), "polyglot"),
        ("also a PDF", with_segment(&good, 0xfe, b"%PDF-1.7"), "polyglot"),
        ("a drawing", b"<svg xmlns='http://www.w3.org/2000/svg'/>".to_vec(), "format"),
        ("an animation", webp_of(&[("ANIM", &[0; 6][..])]), "format"),
        ("HEIC", b"\0\0\0\x18ftypheic\0\0\0\0mif1heic".to_vec(), "format"),
    ];
    for (what, file, why) in files {
        let photo = upload(&partner, &hotel, &file, json!({})).await;
        let said = json!([photo["status"], photo["refusal"], photo["sizes"]]);
        assert_eq!(said, json!(["refused", why, []]), "{what}");
        let detail = photo["refusal_detail"].as_str().unwrap();
        assert_eq!(detail.contains("Convert HEIC or AVIF to JPEG"), why == "format", "{what}");
    }
    assert_eq!(std::fs::read_dir(app.dir.path().join("photos")).unwrap().count(), 0);
    assert_eq!(upload(&partner, &hotel, &jpeg(32_768, 1), json!({})).await["status"], "ready");
    app.server.shutdown().await;
}
