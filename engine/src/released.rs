//! Layouts and rules of released versions, which stored logs and files still need.
//!
//! **Invariant**: what these modules write, read and decide never changes. A type whose layout is
//! here gains fields only as [tagged fields](crate::codec::tagged).

pub(crate) mod change;
pub(crate) mod entries;
mod hold;
mod payment;
mod quote;
mod terms;
