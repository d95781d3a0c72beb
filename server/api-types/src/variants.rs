//! Conversions between an enum of the API and the engine's enum with the same variants.

/// Implements `From` in both directions. It does not compile unless the list is complete for both.
macro_rules! same_variants {
    ($ours:ident, $engine:ident: $($variant:ident),+) => {
        impl From<$engine> for $ours {
            fn from(value: $engine) -> Self {
                match value { $($engine::$variant => Self::$variant),+ }
            }
        }

        impl From<$ours> for $engine {
            fn from(value: $ours) -> Self {
                match value { $($ours::$variant => Self::$variant),+ }
            }
        }
    };
}

pub(crate) use same_variants;
