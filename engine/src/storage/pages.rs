//! A growing array that never moves its items: pages behind a two-level directory.
//!
//! It owns only the memory; items synchronise themselves. **Invariant**: growing allocates at most
//! one page and copies nothing, and references into a page stay valid.

use std::sync::OnceLock;

/// Items of one page. One less than a round number: the allocator adds the alignment to the size,
/// and would round a full page up by a quarter (ADR 0009).
pub const PAGE: usize = if crate::sync::SCHEDULED { 16 } else { 511 };
/// Pages of one chapter, and number of chapters: enough for all records of the registry.
const CHAPTER: usize = if crate::sync::SCHEDULED { 512 } else { 1_024 };
const CHAPTERS: usize = if crate::sync::SCHEDULED { 256 } else { 1_024 };

type Page<T> = OnceLock<Box<[T; PAGE]>>;
type Chapter<T> = OnceLock<Box<[Page<T>; CHAPTER]>>;

/// The array. Items exist once [`Self::reach`] has created their page.
pub struct Pages<T> {
    chapters: Box<[Chapter<T>; CHAPTERS]>,
}

impl<T> Default for Pages<T> {
    fn default() -> Self {
        Self { chapters: Box::new([const { OnceLock::new() }; CHAPTERS]) }
    }
}

impl<T> Pages<T> {
    /// The item, if its page exists.
    #[inline]
    pub fn get(&self, at: usize) -> Option<&T> {
        let chapter = self.chapters.get(at / PAGE / CHAPTER)?.get()?;
        chapter.get(at / PAGE % CHAPTER)?.get()?.get(at % PAGE)
    }
}

impl<T: Default> Pages<T> {
    /// The item; creates its page if necessary. `None` past the last chapter.
    #[inline]
    pub fn reach(&self, at: usize) -> Option<&T> {
        self.get(at).or_else(|| self.create(at))
    }

    #[cold]
    #[inline(never)]
    fn create(&self, at: usize) -> Option<&T> {
        let chapter = self.chapters.get(at / PAGE / CHAPTER)?;
        let pages = chapter.get_or_init(|| Box::new([const { OnceLock::new() }; CHAPTER]));
        let page = pages.get(at / PAGE % CHAPTER)?;
        let made = match page.get() {
            Some(made) => made,
            None => {
                let items: Box<[T]> = (0..PAGE).map(|_| T::default()).collect();
                let items = items.try_into().ok()?;
                page.get_or_init(|| items)
            }
        };
        made.get(at % PAGE)
    }
}

impl<T> std::fmt::Debug for Pages<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let chapters = self.chapters.iter().filter(|chapter| chapter.get().is_some()).count();
        f.debug_struct("Pages").field("chapters", &chapters).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ITEMS_MAX: usize = CHAPTERS * CHAPTER * PAGE;

    #[test]
    fn items_stay_where_they_are() {
        let pages = Pages::<u64>::default();
        assert!(pages.get(0).is_none());
        let first: *const u64 = pages.reach(3).unwrap();
        for at in (0..ITEMS_MAX).step_by(CHAPTER * PAGE / 3) {
            assert!(pages.reach(at).is_some());
        }
        assert_eq!(first, std::ptr::from_ref(pages.get(3).unwrap()));
        assert!(pages.get(PAGE).is_none(), "only what was asked for");
        assert!(pages.reach(ITEMS_MAX).is_none(), "past the bound");
    }
}
