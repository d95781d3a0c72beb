//! The two sizes of a long test: short by default, and full in `./dev soak`, which sets
//! `HOLDFAST_TEST_SOAK`.
//!
//! **Invariant:** the short size still goes through every kind of fault or case.

/// The value for this run.
pub fn sized<T>(short: T, full: T) -> T {
    if std::env::var_os("HOLDFAST_TEST_SOAK").is_some() { full } else { short }
}
