//! Pagination: `limit` and an opaque `cursor` in the request, `items` and `next_cursor` in the
//! reply.
//!
//! A cursor is the key of the last returned item, so an item that does not change between two pages
//! is neither repeated nor skipped.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_engine::civil::LogTimeMs;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::digest::fingerprint;
use crate::limits::{LIST_SEARCH_CHARS_MAX, PAGE_DEFAULT, PAGE_MAX};
use crate::message;
use crate::problem::Problem;

/// Pagination parameters.
#[derive(Debug, Clone, Default, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Paging {
    /// Page size, 1 to 200. Default 50.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<super::language::Language>,
}

impl Paging {
    /// For a list by id: the id after which the page begins, and its size.
    pub fn by_id(&self) -> Result<(Option<u128>, usize), Problem> {
        let most = limit(self.limit)?;
        let after = self.cursor.as_deref().map(decode_cursor).transpose()?;
        Ok((after.map(u128::from_be_bytes), most))
    }
}

/// Pagination parameters of a short list, which comes whole unless the client asks for pages.
#[derive(Debug, Clone, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct OptionalPaging {
    /// Page size, 1 to 200. Default: the whole list.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<super::language::Language>,
}

impl OptionalPaging {
    /// Takes the page from all items of a list, in the order of their keys.
    pub fn page<const N: usize, T>(
        &self,
        items: impl Iterator<Item = ([u8; N], T)>,
    ) -> Result<Page<T>, Problem> {
        let most = self.limit.map_or(Ok(usize::MAX), |asked| limit(Some(asked)))?;
        let after = self.cursor.as_deref().map(decode_cursor::<N>).transpose()?;
        let mut items: Vec<_> = items.filter(|(key, _)| Some(*key) > after).collect();
        items.sort_unstable_by_key(|(key, _)| *key);
        Ok(cut(most, items.into_iter()))
    }
}

/// One page of a list.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Page<T> {
    pub items: Vec<T>,
    /// `null` on the last page.
    pub next_cursor: Option<String>,
}

impl<T> Page<T> {
    /// Converts each item.
    pub fn map<U>(self, each: impl FnMut(T) -> U) -> Page<U> {
        Page { items: self.items.into_iter().map(each).collect(), next_cursor: self.next_cursor }
    }
}

/// The page size for a request.
pub fn limit(asked: Option<usize>) -> Result<usize, Problem> {
    match asked {
        None => Ok(PAGE_DEFAULT),
        Some(asked) if (1..=PAGE_MAX).contains(&asked) => Ok(asked),
        Some(_) => Err(Problem::field(
            "?limit",
            "field.range",
            message!("must be between 1 and {high}", high = PAGE_MAX),
        )),
    }
}

/// The `q` that a list is searched for; empty if there is none.
pub fn search_text(asked: Option<&str>) -> Result<String, Problem> {
    let text = asked.unwrap_or_default();
    if text.chars().count() > LIST_SEARCH_CHARS_MAX {
        let detail = message!("must have at most {most} characters", most = LIST_SEARCH_CHARS_MAX);
        return Err(Problem::field("?q", "text.too_long", detail));
    }
    Ok(text.to_owned())
}

/// A key for [`of_ids`] that puts the newest first. The id's random bits break ties.
pub fn newest_first(created_ms: LogTimeMs, id: u128) -> u128 {
    !((u128::from(created_ms.0) << 64) | (id & u128::from(u64::MAX)))
}

/// Encodes a key as an opaque text.
pub fn encode_cursor(key: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(key)
}

/// Decodes a cursor made by [`encode_cursor`].
pub fn decode_cursor<const N: usize>(cursor: &str) -> Result<[u8; N], Problem> {
    let key = URL_SAFE_NO_PAD.decode(cursor).ok().and_then(|key| key.try_into().ok());
    key.ok_or_else(bad_cursor)
}

/// Decodes a key that ends in a text into the part before it and the text.
pub fn decode_named<const N: usize>(cursor: &str) -> Option<([u8; N], String)> {
    let key = URL_SAFE_NO_PAD.decode(cursor).ok()?;
    let (before, text) = key.split_first_chunk()?;
    Some((*before, String::from_utf8(text.to_vec()).ok()?))
}

/// 422: not one of our cursors.
pub fn bad_cursor() -> Problem {
    Problem::field("?cursor", "cursor.invalid", "must be the `next_cursor` of an earlier page")
}

/// Takes one page from an iterator that is sorted by key and starts after the cursor. Reads at most
/// one item past the page.
pub fn cut<K: AsRef<[u8]>, T>(most: usize, walk: impl Iterator<Item = (K, T)>) -> Page<T> {
    let mut walk = walk;
    let mut last = None;
    let mut items = Vec::new();
    for (key, item) in walk.by_ref().take(most) {
        items.push(item);
        last = Some(key);
    }
    let last = last.filter(|_| walk.next().is_some());
    Page { items, next_cursor: last.map(|key| encode_cursor(key.as_ref())) }
}

/// Binds a cursor to a query by an eight-byte digest.
pub fn digest_of(question: &impl Serialize) -> [u8; 8] {
    let [a, b, c, d, e, f, g, h, ..] = fingerprint(question).to_be_bytes();
    [a, b, c, d, e, f, g, h]
}

/// 422: a cursor that belongs to another query.
pub fn foreign_cursor() -> Problem {
    let detail = "belongs to another query; start this one without a cursor";
    Problem::field("?cursor", "cursor.invalid", detail)
}

/// Takes a page from a sorted iterator of positions; `walk` returns the part after the cursor.
pub fn of_positions<T>(
    paging: &Paging,
    walk: impl Iterator<Item = (u32, T)>,
) -> Result<Page<T>, Problem> {
    let most = limit(paging.limit)?;
    let first = first_position(paging)?;
    let walk = walk.filter(|(position, _)| *position >= first);
    Ok(cut(most, walk.map(|(position, item)| (position.to_be_bytes(), item))))
}

/// The same for 128-bit ids, sorted by id.
pub fn of_ids<T>(
    paging: &Paging,
    found: impl Iterator<Item = (u128, T)>,
) -> Result<Page<T>, Problem> {
    let (after, most) = paging.by_id()?;
    let mut found: Vec<(u128, T)> =
        found.filter(|(id, _)| after.is_none_or(|after| *id > after)).collect();
    found.sort_unstable_by_key(|(id, _)| *id);
    Ok(cut(most, found.into_iter().map(|(id, item)| (id.to_be_bytes(), item))))
}

/// The position at which the page of [`of_positions`] begins.
pub fn first_position(paging: &Paging) -> Result<u32, Problem> {
    let Some(cursor) = &paging.cursor else { return Ok(0) };
    Ok(u32::from_be_bytes(decode_cursor::<4>(cursor)?).saturating_add(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_follow_each_other_without_gap_or_repeat() {
        let mut paging = Paging { limit: Some(3), ..Paging::default() };
        let mut seen = Vec::new();
        loop {
            let page = of_positions(&paging, (0..7).map(|at| (at, at))).unwrap();
            seen.extend(page.items);
            match page.next_cursor {
                Some(cursor) => paging.cursor = Some(cursor),
                None => break,
            }
        }
        assert_eq!(seen, (0..7).collect::<Vec<_>>());
    }

    #[test]
    fn pages_by_name_have_no_gap_or_repeat_in_any_search_order() {
        let mut paging = Paging { limit: Some(2), ..Paging::default() };
        let mut seen = Vec::new();
        loop {
            let found = [5u128, 1, u128::MAX, 3, 2].into_iter().map(|id| (id, id));
            let page = of_ids(&paging, found).unwrap();
            seen.extend(page.items);
            match page.next_cursor {
                Some(cursor) => paging.cursor = Some(cursor),
                None => break,
            }
        }
        assert_eq!(seen, [1, 2, 3, 5, u128::MAX]);
    }

    #[test]
    fn limits_are_refused_one_past_their_bounds() {
        assert!(limit(Some(0)).is_err() && limit(Some(PAGE_MAX + 1)).is_err());
        assert_eq!(limit(Some(PAGE_MAX)).unwrap(), PAGE_MAX);
        assert!(decode_cursor::<4>("!").is_err());
    }
}
