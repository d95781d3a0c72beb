//! A secret of the configuration, which `Debug` does not show.

use std::fmt;
use std::ops::Deref;

use serde::Deserialize;

#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct Secret<T = String>(pub T);

impl Deref for Secret {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl<T> fmt::Debug for Secret<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("<redacted>")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_read_as_a_text_and_is_not_printed() {
        let secret: Secret = serde_json::from_str(r#""sesame""#).unwrap();
        assert_eq!(&*secret, "sesame");
        assert_eq!(format!("{secret:?}"), "<redacted>");
    }
}
