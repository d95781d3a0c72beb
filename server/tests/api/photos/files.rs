//! What the worker makes of a file, and which files it refuses. The hostile ones are small: only
//! their headers promise much.

use std::io::Cursor;

use holdfast_server::client::Client;
use holdfast_server::images::pixels::Format;
use image::{DynamicImage, ImageFormat, Rgb, RgbImage, Rgba, RgbaImage};
use serde_json::{Value, json};

use super::{upload, url_of};
use crate::api::test_server::TestServer;

const SECRET: &[u8] = b"taken at 7.8804 N 98.3923 E";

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
    // One tag: orientation 6, "turn it clockwise".
    let exif = b"Exif\0\0MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0";
    let file = with_segment(&jpeg(3_200, 400), 0xe1, &[exif, SECRET].concat());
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
        (encoded(clear, ImageFormat::Png), [127, 127, 255]),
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
async fn a_hostile_file_is_refused_with_its_reason_and_nothing_of_it_is_kept() {
    let app = TestServer::open().await;
    let partner = app.partner("chain");
    let (hotel, good) = (app.hotel(&partner).await.id, jpeg(300, 200));
    let empty_zip = [&b"PK\x05\x06"[..], &[0; 18]].concat();
    let mut wide_webp = Format::Webp.encode(&halves(16, 16)).unwrap();
    wide_webp[26..30].copy_from_slice(&[0xff, 0x3f, 0xff, 0x3f]);
    let files = [
        ("100 megapixels", jpeg_claiming(0xc0, 10_000, 10_000), "too_large"),
        ("one row too many", jpeg_claiming(0xc0, 10_200, 5_001), "too_large"),
        ("one column too many", jpeg_claiming(0xc0, 16_385, 16), "too_large"),
        ("progressive, in too much memory", jpeg_claiming(0xc2, 6_000, 4_000), "too_large"),
        ("a PNG of 14 gigabytes", png_claiming(60_000, 60_000), "too_large"),
        ("a PNG one row past the memory", png_claiming(4_000, 3_596), "too_large"),
        ("a PNG that fits, without its rows", png_claiming(4_000, 3_595), "damaged"),
        ("a WebP of 268 megapixels", wide_webp, "too_large"),
        ("no pixels", jpeg_claiming(0xc0, 0, 16), "damaged"),
        ("half a JPEG", good[..good.len() / 2].to_vec(), "damaged"),
        ("also an archive", [&good[..], &empty_zip].concat(), "polyglot"),
        ("also a page", with_segment(&good, 0xfe, b"<ScRiPt></script>"), "polyglot"),
        ("declared as a page", with_segment(&good, 0xfe, b"<!DocType\n HTML><p>"), "polyglot"),
        ("a script in a list", with_segment(&good, 0xfe, b"<!DOCTYPE plist><script>"), "polyglot"),
        ("also a PDF", with_segment(&good, 0xfe, b"%PDF-1.7"), "polyglot"),
        ("a drawing", b"<svg xmlns='http://www.w3.org/2000/svg'/>".to_vec(), "format"),
        ("lossless WebP", encoded(halves(16, 16), ImageFormat::WebP), "format"),
    ];
    for (what, file, why) in files {
        let photo = upload(&partner, &hotel, &file, json!({})).await;
        let said = json!([photo["status"], photo["refusal"], photo["sizes"]]);
        assert_eq!(said, json!(["refused", why, []]), "{what}");
    }
    assert_eq!(std::fs::read_dir(app.dir.path().join("photos")).unwrap().count(), 0);
    assert_eq!(upload(&partner, &hotel, &jpeg(16_384, 1), json!({})).await["status"], "ready");
    app.server.shutdown().await;
}
