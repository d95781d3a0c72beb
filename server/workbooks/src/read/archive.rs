//! Opens the zip archive of a workbook, and walks the XML of its parts.
//!
//! **Invariant:** an open archive was inflated once to its end, so its size and its checksums are
//! known to be right, whatever its headers say. A walk holds one bounded event at a time.

use std::borrow::Cow;
use std::io::{self, BufReader, Cursor, Read};

use holdfast_api_types::ari::Refusal;
use memchr::memmem;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use zip::ZipArchive;

use super::refusals::{Limit, damaged, encrypted};
use crate::limits::{
    PARTS_MAX, WORKBOOK_EXPANDED_BYTES_MAX, XML_DEPTH_MAX, XML_EVENT_BYTES_MAX, XML_NAME_BYTES_MAX,
};

pub type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// Each part's time of change stands twice in an archive. Some programs write two different times,
/// which Excel ignores and the `zip` crate refuses. The offsets are those of APPNOTE 4.3.7 and 4.3.12.
pub fn with_equal_times(bytes: &[u8]) -> Cow<'_, [u8]> {
    let four = |at: usize| bytes.get(at..)?.first_chunk::<4>();
    let mut mended = Cow::Borrowed(bytes);
    for entry in memmem::find_iter(bytes, b"PK\x01\x02") {
        if let (Some(time), Some(header)) = (four(entry + 12), four(entry + 42))
            && let header = u32::from_le_bytes(*header) as usize
            && four(header) == Some(b"PK\x03\x04")
            && four(header + 10).is_some_and(|other| other != time)
        {
            mended.to_mut()[header + 10..][..4].copy_from_slice(time);
        }
    }
    mended
}

pub fn open(bytes: &[u8]) -> Result<Archive<'_>, Refusal> {
    // Opening keeps every entry of the directory, and tries everything that looks like its end.
    for signature in [b"PK\x01\x02", b"PK\x05\x06"] {
        Limit::Structure(PARTS_MAX).check(memmem::find_iter(bytes, signature).count())?;
    }
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| damaged())?;
    let mut expanded = 0;
    for index in 0..archive.len() {
        if archive.by_index_raw(index).is_ok_and(|part| part.encrypted()) {
            return Err(encrypted());
        }
        let part = archive.by_index(index).map_err(|_| damaged())?;
        let mut part = part.take((WORKBOOK_EXPANDED_BYTES_MAX - expanded + 1) as u64);
        let size = io::copy(&mut part, &mut io::sink()).map_err(|_| damaged())?;
        Limit::Expanded.add(&mut expanded, size as usize)?;
    }
    Ok(archive)
}

/// Visits each event of a part with its size in bytes, and returns whether all of the part was XML.
/// It parses as calamine does: an empty element is a start and an end.
pub fn walk(
    part: impl Read,
    mut visit: impl FnMut(&Event<'_>, usize) -> Result<(), Refusal>,
) -> Result<bool, Refusal> {
    let allowed = XML_EVENT_BYTES_MAX as u64 + 1;
    let mut reader = Reader::from_reader(BufReader::new(part).take(allowed));
    reader.config_mut().check_end_names = false;
    reader.config_mut().expand_empty_elements = true;
    let mut buffer = Vec::new();
    let mut depth = 0_usize;
    loop {
        buffer.clear();
        reader.get_mut().set_limit(allowed);
        let event = reader.read_event_into(&mut buffer);
        let size = (allowed - reader.get_ref().limit()) as usize;
        Limit::Structure(XML_EVENT_BYTES_MAX).check(size)?;
        let Ok(event) = event else { return Ok(false) };
        match &event {
            Event::Start(tag) => {
                // The parser keeps the names of all open elements.
                Limit::Structure(XML_DEPTH_MAX).add(&mut depth, 1)?;
                Limit::Structure(XML_NAME_BYTES_MAX).check(tag.name().into_inner().len())?;
            }
            Event::End(_) => depth = depth.saturating_sub(1),
            Event::Eof => return Ok(depth == 0),
            _ => {}
        }
        visit(&event, size)?;
    }
}

pub fn attribute<'a>(tag: &'a BytesStart<'_>, name: &str) -> Option<Cow<'a, str>> {
    tag.try_get_attribute(name).ok()??.normalized_value(XmlVersion::Implicit1_0).ok()
}
