//! Bounds of illustrations.

/// Different illustrations of one motif in one setting.
pub const DRAWING_VARIANTS: u8 = 64;
