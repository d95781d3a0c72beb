//! Photos as pages show them.

use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::RoomTypeId;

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

impl Visit {
    /// The cover first.
    pub fn photos(&self, _hotel: &Hotel) -> Vec<Photo> {
        Vec::new()
    }

    pub fn cover(&self, hotel: &Hotel) -> Option<Photo> {
        self.photos(hotel).into_iter().next()
    }

    pub fn room_photos(&self, _hotel: &Hotel, _room_type: RoomTypeId) -> Vec<Photo> {
        Vec::new()
    }
}
