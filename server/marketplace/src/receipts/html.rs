//! A receipt as one HTML file, for the screen and for print.
//!
//! **Invariant:** the template escapes every value, and the page loads nothing from anywhere.

use askama::Template;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::Error;
use crate::receipts::Sheet;
use crate::receipts::font::Face;

#[derive(Template)]
#[template(path = "receipt.html")]
struct Html<'a> {
    sheet: &'a Sheet,
    /// Each weight, with its file in Base64.
    fonts: [(u16, String); 2],
}

impl Sheet {
    /// About 220 KB, most of it fonts.
    pub fn html(&self) -> Result<String, Error> {
        let fonts = [(400, Face::Regular), (700, Face::Bold)];
        let fonts = fonts.map(|(weight, face)| (weight, STANDARD.encode(face.file())));
        Html { sheet: self, fonts }.render().map_err(|_| Error::Internal)
    }
}
