//! A text for people that is worded before its language is known: an id and its arguments.
//!
//! In an id, `{name}` is a gap for a value, and `{@name}` is a gap for another message.
//! **Invariant:** a message is translated as a whole or not at all.

use std::fmt::{self, Display, Formatter};

use compact_str::{CompactString, format_compact};

use super::catalogue::Catalogue;
use super::{Language, rendered};

/// A message with arguments: `message!("must have {least} to {most} items", least, most = MAX)`.
#[macro_export]
macro_rules! message {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:literal $(,)?) => { $crate::language::Message::from($id) };
    ($id:literal $(, $name:ident $(= $value:expr)?)+ $(,)?) => {{
        #[allow(unused_imports)]
        use $crate::language::ToArgument as _;
        $crate::language::Message::new(
            $id,
            &[$((stringify!($name), $crate::message!(@value $name $($value)?).to_argument())),+],
        )
    }};
}

/// A text that can be put into any language. It displays as English.
///
/// It is deliberately not made from a `String`: a formatted text has lost its id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message(Content);

#[derive(Debug, Clone, PartialEq, Eq)]
enum Content {
    Id {
        id: &'static str,
        arguments: Box<[(&'static str, Filling)]>,
    },
    /// One variant for both kinds of finished text keeps a message as small as four words.
    Finished {
        text: Box<str>,
        is_translated: bool,
    },
}

/// What fills a gap.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Filling {
    Value(CompactString),
    Message(Message),
}

/// An argument of `message!`.
#[derive(Clone, Copy)]
pub enum Argument<'a> {
    Value(&'a dyn Display),
    Message(&'a Message),
}

/// Makes an argument of any value. For a message, its own method of this name takes precedence.
pub trait ToArgument {
    fn to_argument(&self) -> Argument<'_>;
}

impl<T: Display> ToArgument for T {
    fn to_argument(&self) -> Argument<'_> {
        Argument::Value(self)
    }
}

impl Message {
    /// Use `message!`, which calls this.
    #[inline(never)]
    pub fn new(id: &'static str, arguments: &[(&'static str, Argument<'_>)]) -> Self {
        let arguments = arguments.iter().map(|&(name, argument)| match argument {
            Argument::Value(value) => (name, Filling::Value(format_compact!("{}", value))),
            Argument::Message(message) => (name, Filling::Message(message.clone())),
        });
        Self(Content::Id { id, arguments: arguments.collect() })
    }

    /// English that arrives as a finished text: from serde, from another error's `Display`, or
    /// from a stored import. Its id is searched for when it is translated.
    pub fn rendered(english: String) -> Self {
        Self(Content::Finished { text: english.into(), is_translated: true })
    }

    /// A text that has no translation: one for operators, or one in its reader's language already.
    pub fn untranslated(text: String) -> Self {
        Self(Content::Finished { text: text.into(), is_translated: false })
    }

    pub fn to_argument(&self) -> Argument<'_> {
        Argument::Message(self)
    }

    /// The text in `language`; `None` if its catalogue lacks the message, or a part of it.
    pub fn translate(&self, language: Language) -> Option<String> {
        match language.catalogue() {
            Some(catalogue) => self.translate_with(catalogue),
            None => Some(self.to_string()),
        }
    }

    /// The text in `language`, or else in English.
    pub fn in_language(&self, language: Language) -> String {
        self.translate(language).unwrap_or_else(|| self.to_string())
    }

    fn translate_with(&self, catalogue: &Catalogue) -> Option<String> {
        match &self.0 {
            Content::Id { id, arguments } => {
                fill(catalogue.get(id)?, &|gap| match find_filling(arguments, gap)? {
                    Filling::Value(value) => Some(value.as_str().to_owned()),
                    Filling::Message(message) => message.translate_with(catalogue),
                })
            }
            Content::Finished { text, is_translated: true } => rendered::translate(catalogue, text),
            Content::Finished { is_translated: false, .. } => None,
        }
    }
}

impl From<&'static str> for Message {
    fn from(id: &'static str) -> Self {
        Self(Content::Id { id, arguments: Box::default() })
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (id, arguments) = match &self.0 {
            Content::Id { id, arguments } if arguments.is_empty() => return f.write_str(id),
            Content::Id { id, arguments } => (id, arguments),
            Content::Finished { text, .. } => return f.write_str(text),
        };
        for piece in pieces(id) {
            match piece.gap.and_then(|gap| find_filling(arguments, gap)) {
                Some(Filling::Value(value)) => f.write_str(value)?,
                Some(Filling::Message(message)) => Display::fmt(message, f)?,
                None => {}
            }
            f.write_str(piece.text)?;
        }
        Ok(())
    }
}

fn find_filling<'a>(arguments: &'a [(&'static str, Filling)], gap: &str) -> Option<&'a Filling> {
    let wanted = gap.trim_start_matches('@');
    arguments.iter().find(|(name, _)| *name == wanted).map(|(_, filling)| filling)
}

/// A gap and the fixed text after it. The first piece of a template has no gap.
pub struct Piece<'a> {
    pub gap: Option<&'a str>,
    pub text: &'a str,
}

/// The pieces of an id or of its translation.
pub fn pieces(template: &str) -> impl Iterator<Item = Piece<'_>> {
    template.split('{').map(|piece| match piece.split_once('}') {
        Some((gap, text)) => Piece { gap: Some(gap), text },
        None => Piece { gap: None, text: piece },
    })
}

/// A template with each gap filled by its name; `None` if one cannot be filled.
pub fn fill(template: &str, filling: &dyn Fn(&str) -> Option<String>) -> Option<String> {
    let is_thai = |symbol: char| ('\u{0E00}'..='\u{0E7F}').contains(&symbol);
    let mut text = String::new();
    for piece in pieces(template) {
        if let Some(gap) = piece.gap {
            let part = filling(gap)?;
            // Thai has no spaces between its words, but sets off numbers and other scripts.
            if text.ends_with(is_thai) && !part.starts_with(is_thai) {
                text.push(' ');
            }
            text.push_str(&part);
        }
        text.push_str(piece.text);
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_copied_and_messages_within_messages_are_translated() {
        let kind = message!("a whole number from {low} to {high}", low = 0_u8, high = "{low} ten");
        let message = message!("must be {@kind}", kind);
        assert_eq!(message.to_string(), "must be a whole number from 0 to {low} ten");
        assert_eq!(message.in_language(Language::En), message.to_string());
        assert_eq!(message.in_language(Language::Th), "ต้องเป็นจำนวนเต็มตั้งแต่ 0 ถึง {low} ten");
    }

    #[test]
    fn a_message_with_an_unknown_part_is_not_translated() {
        for kind in [Message::from("purple"), Message::untranslated("a number".to_owned())] {
            let message = message!("must be {@kind}", kind);
            assert_eq!(message.translate(Language::Th), None);
            assert_eq!(message.in_language(Language::Th), message.to_string());
        }
    }
}
