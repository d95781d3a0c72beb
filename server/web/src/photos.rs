//! Photos as pages show them.

use holdfast_api_types::language::Language;
use holdfast_api_types::photo::Photo as Ready;
use holdfast_engine::catalogue::Hotel;

use crate::prelude::*;

/// The attributes of an `img`.
#[derive(Debug, Clone)]
pub struct Photo {
    /// A middle size.
    pub src: String,
    /// All sizes with their widths.
    pub srcset: String,
    /// Of `src`, in pixels.
    pub width: u32,
    pub height: u32,
    pub alt: String,
}

impl Photo {
    /// `src` is a JPEG, which link previews need; `srcset` has the smaller WebP. A photo without a
    /// description gets `name`.
    pub fn of(photo: &Ready, language: Language, name: &str) -> Option<Self> {
        let middle = photo.sizes.get(photo.sizes.len() / 2)?;
        let sizes = photo.sizes.iter().map(|size| format!("{} {}w", size.webp_url, size.width));
        Some(Self {
            src: middle.url.clone(),
            srcset: sizes.collect::<Vec<_>>().join(", "),
            width: middle.width,
            height: middle.height,
            alt: Some(photo.alt_in(language))
                .filter(|it| !it.is_empty())
                .unwrap_or(name)
                .to_owned(),
        })
    }
}

impl PageContext {
    /// The cover first. Those of its room types are not among them, unless one is the cover.
    pub fn photos(&self, hotel: &Hotel) -> Vec<Photo> {
        let own = self.state.photos.gallery(hotel.id).of_hotel();
        if own.is_empty() {
            self.cover(hotel).into_iter().collect()
        } else {
            self.shown(hotel, &own)
        }
    }

    pub fn cover(&self, hotel: &Hotel) -> Option<Photo> {
        self.shown(hotel, self.state.photos.cover(hotel).as_slice()).pop()
    }

    pub fn shown(&self, hotel: &Hotel, photos: &[Ready]) -> Vec<Photo> {
        let name = self.language.of(&hotel.draft.name);
        photos.iter().filter_map(|photo| Photo::of(photo, self.language, name)).collect()
    }
}
