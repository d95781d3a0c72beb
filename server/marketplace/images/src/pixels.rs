//! From the bytes of an upload to the files of its sizes, without I/O.
//!
//! **Invariant:** the files are made of pixels alone. Nothing else of the upload is in them.

mod decode;
pub mod limits;

use std::panic::{UnwindSafe, catch_unwind};

use fast_image_resize::images::Image;
use fast_image_resize::pixels::U8x3;
use fast_image_resize::{PixelType, ResizeOptions, Resizer};
use holdfast_api_types::limits::PHOTO_SIDES;
use holdfast_api_types::photo::Refusal;
use image::codecs::jpeg::JpegEncoder;
use image::{DynamicImage, RgbImage};

pub use self::decode::webp_groups::count as count_webp_groups;

const JPEG_QUALITY: u8 = 80;
const WEBP_QUALITY: f32 = 78.0;

/// The formats that are served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Jpeg,
    Webp,
}

/// One size in one format.
pub struct Encoded {
    /// Width and height.
    pub frame: (u32, u32),
    pub format: Format,
    pub content: Vec<u8>,
}

impl Format {
    const ALL: [Self; 2] = [Self::Jpeg, Self::Webp];

    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Jpeg => "image/jpeg",
            Self::Webp => "image/webp",
        }
    }

    pub const fn extension(self) -> &'static str {
        match self {
            Self::Jpeg => "jpg",
            Self::Webp => "webp",
        }
    }

    /// The name of a file: `<stem>-<longer side>.<extension>`.
    pub fn name(self, stem: &str, width: u32, height: u32) -> String {
        format!("{stem}-{}.{}", width.max(height), self.extension())
    }

    /// The stem, the longer side and the format of such a name.
    pub fn parse(name: &str) -> Option<(&str, u32, Self)> {
        let (rest, extension) = name.rsplit_once('.')?;
        let (stem, side) = rest.rsplit_once('-')?;
        let format = Self::ALL.into_iter().find(|format| format.extension() == extension)?;
        Some((stem, side.parse().ok()?, format))
    }

    /// `None` for sides that the format cannot have.
    pub fn encode(self, image: &RgbImage) -> Option<Vec<u8>> {
        let (width, height) = image.dimensions();
        match self {
            Self::Jpeg => {
                let mut content = Vec::new();
                JpegEncoder::new_with_quality(&mut content, JPEG_QUALITY)
                    .encode_image(image)
                    .ok()?;
                Some(content)
            }
            Self::Webp => {
                let encoder = webp::Encoder::from_rgb(image, width, height);
                Some(encoder.encode_simple(false, WEBP_QUALITY).ok()?.to_vec())
            }
        }
    }
}

/// The width and height of each size of a photo, smallest first. None is larger than the photo.
pub fn frames(photo: (u32, u32)) -> Vec<(u32, u32)> {
    let (width, height) = photo;
    let mut frames: Vec<_> = PHOTO_SIDES.map(|side| fit(width, height, side)).into();
    frames.dedup();
    frames
}

fn fit(width: u32, height: u32, side: u32) -> (u32, u32) {
    let longer = width.max(height);
    let scaled = |length: u32| ((length * side + longer / 2) / longer).max(1);
    if longer <= side { (width, height) } else { (scaled(width), scaled(height)) }
}

/// All sizes in both formats, upright, largest first. It takes a processor for a second or a few.
pub fn sizes_of(upload: Vec<u8>) -> Result<Vec<Encoded>, Refusal> {
    process(upload, PHOTO_SIDES.into_iter().max().unwrap_or_default(), encoded)
}

/// One upright WebP whose longer side is at most `side`, and shorter if its bytes would exceed `bytes_max`.
pub fn small_copy(upload: Vec<u8>, side: u32, bytes_max: usize) -> Result<Vec<u8>, Refusal> {
    process(upload, side, move |mut image| {
        loop {
            let content = Format::Webp.encode(&image)?;
            if content.len() <= bytes_max {
                return Some(content);
            }
            let (width, height) = image.dimensions();
            let (width, height) = fit(width, height, width.max(height) * 3 / 4);
            image = resized(image, width, height)?;
        }
    })
}

/// Gives `encode` the picture, upright and within a square of this side.
fn process<T>(
    upload: Vec<u8>,
    side: u32,
    encode: impl FnOnce(RgbImage) -> Option<T> + UnwindSafe,
) -> Result<T, Refusal> {
    // A decoder that panics has met a file that it did not expect.
    catch_unwind(|| {
        let (photo, orientation) = decode::decode(upload)?;
        let (width, height) = fit(photo.width(), photo.height(), side);
        let mut upright =
            DynamicImage::from(resized(photo, width, height).ok_or(Refusal::Damaged)?);
        upright.apply_orientation(orientation);
        encode(upright.into_rgb8()).ok_or(Refusal::Damaged)
    })
    .unwrap_or(Err(Refusal::Damaged))
}

fn encoded(largest: RgbImage) -> Option<Vec<Encoded>> {
    let mut all = Vec::new();
    for frame in frames(largest.dimensions()).into_iter().rev() {
        let image = resized(largest.clone(), frame.0, frame.1)?;
        for format in Format::ALL {
            all.push(Encoded { frame, format, content: format.encode(&image)? });
        }
    }
    Some(all)
}

/// By the Lanczos filter.
fn resized(image: RgbImage, width: u32, height: u32) -> Option<RgbImage> {
    if image.dimensions() == (width, height) {
        return Some(image);
    }
    let (from_width, from_height) = image.dimensions();
    let from =
        Image::from_vec_u8(from_width, from_height, image.into_raw(), PixelType::U8x3).ok()?;
    let mut to = Image::new(width, height, PixelType::U8x3);
    let options = ResizeOptions::new();
    let typed = from.typed_image::<U8x3>()?;
    Resizer::new().resize_typed(&typed, &mut to.typed_image_mut::<U8x3>()?, &options).ok()?;
    RgbImage::from_raw(width, height, to.into_vec())
}
