//! How the fields of a change are written, read and shown.
//!
//! Integers are little-endian with a fixed width. A text or list follows its length (u32), an
//! optional value follows a byte that is 0 or 1. **Invariant**: these bytes do not depend on the
//! layout of the engine's types.

use holdfast_engine::Night;
use holdfast_engine::catalogue::{
    Adjustment, ChildCharge, DateChanges, Deposit, HotelStatus, MealPlan, OccupancyPrice, Penalty,
    Text,
};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{
    BlockId, BookingId, HoldId, HotelId, PartnerId, PromoId, RatePlanId, RoomTypeId, WaitId,
};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::quote::Discount;

use crate::Malformed;
use crate::format::{Cut, Fields};

/// A field in a form that can be shown or turned into JSON.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Value {
    /// An optional value that is absent.
    Nothing,
    Flag(bool),
    Count(u64),
    Amount(i64),
    Text(String),
    List(Vec<Self>),
    Record(Vec<(&'static str, Self)>),
}

pub(super) trait Field: Sized {
    fn put(&self, out: &mut Vec<u8>);
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed>;
    fn show(&self) -> Value;
}

impl From<Cut> for Malformed {
    fn from(_: Cut) -> Self {
        Self
    }
}

macro_rules! numbers {
    ($($type:ty => $shown:ident,)*) => {$(
        impl Field for $type {
            #[inline]
            fn put(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_le_bytes());
            }

            #[inline]
            fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
                Ok(Self::from_le_bytes(from.array()?))
            }

            fn show(&self) -> Value {
                Value::$shown((*self).into())
            }
        }
    )*};
}

numbers! {
    u8 => Count,
    u16 => Count,
    u32 => Count,
    u64 => Count,
    i32 => Amount,
    i64 => Amount,
}

/// A newtype of a number is written and shown as the number.
macro_rules! newtypes {
    ($($type:ident($inner:ident))*) => {$(
        impl Field for $type {
            #[inline]
            fn put(&self, out: &mut Vec<u8>) {
                self.0.put(out);
            }

            #[inline]
            fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
                $inner::take(from).map(Self)
            }

            fn show(&self) -> Value {
                self.0.show()
            }
        }
    )*};
}

newtypes!(LogTimeMs(u64) Amount(i64));

impl Field for u128 {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.to_le_bytes());
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self::from_le_bytes(from.array()?))
    }

    fn show(&self) -> Value {
        Value::Text(format!("{self:032x}"))
    }
}

macro_rules! ids {
    ($($id:ident)*) => {$(
        impl Field for $id {
            #[inline]
            fn put(&self, out: &mut Vec<u8>) {
                { self.0 }.put(out);
            }

            #[inline]
            fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
                u128::take(from).map(Self)
            }

            fn show(&self) -> Value {
                Value::Text(self.to_string())
            }
        }
    )*};
}

ids!(PartnerId HotelId RoomTypeId RatePlanId HoldId BookingId BlockId WaitId PromoId);

impl Field for bool {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        match u8::take(from)? {
            0 => Ok(false),
            1 => Ok(true),
            _ => Err(Malformed),
        }
    }

    fn show(&self) -> Value {
        Value::Flag(*self)
    }
}

impl Field for Night {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    #[inline]
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        u16::take(from).map(Self)
    }

    fn show(&self) -> Value {
        Value::Text(self.to_string())
    }
}

impl Field for Currency {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self(from.array()?))
    }

    fn show(&self) -> Value {
        Value::Text(self.code().to_owned())
    }
}

impl Field for String {
    fn put(&self, out: &mut Vec<u8>) {
        put_length(self.len(), out);
        out.extend_from_slice(self.as_bytes());
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        let length = take_length(from)?;
        Self::from_utf8(from.take(length)?.to_vec()).map_err(|_| Malformed)
    }

    fn show(&self) -> Value {
        Value::Text(self.clone())
    }
}

impl Field for Text {
    fn put(&self, out: &mut Vec<u8>) {
        self.th.put(out);
        self.en.put(out);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self { th: Field::take(from)?, en: Field::take(from)? })
    }

    fn show(&self) -> Value {
        Value::Record(vec![("th", self.th.show()), ("en", self.en.show())])
    }
}

impl<T: Field> Field for Option<T> {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(self.is_some()));
        if let Some(value) = self {
            value.put(out);
        }
    }

    #[inline]
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(if bool::take(from)? { Some(T::take(from)?) } else { None })
    }

    fn show(&self) -> Value {
        self.as_ref().map_or(Value::Nothing, Field::show)
    }
}

impl<T: Field> Field for Box<T> {
    fn put(&self, out: &mut Vec<u8>) {
        T::put(self, out);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        T::take(from).map(Self::new)
    }

    fn show(&self) -> Value {
        T::show(self)
    }
}

impl<T: Field> Field for Vec<T> {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        put_length(self.len(), out);
        self.iter().for_each(|item| item.put(out));
    }

    #[inline]
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        let length = take_length(from)?;
        // Each item has at least one byte, so a wrong length cannot make us reserve memory for it.
        if length > from.0.len() {
            return Err(Malformed);
        }
        let mut items = Self::with_capacity(length.min(64));
        for _ in 0..length {
            items.push(T::take(from)?);
        }
        Ok(items)
    }

    fn show(&self) -> Value {
        Value::List(self.iter().map(Field::show).collect())
    }
}

/// The byte of tag 0.
const FIRST_TAG: u8 = 128;

/// A field with its default is left out, so a record without it keeps its released bytes.
pub(super) fn put_tagged<T: Field + Default + PartialEq>(tag: u8, value: &T, out: &mut Vec<u8>) {
    if *value != T::default() {
        out.push(FIRST_TAG + tag);
        value.put(out);
    }
}

pub(super) fn take_tagged<T: Field + Default + PartialEq>(
    tag: u8,
    from: &mut Fields<'_>,
) -> Result<T, Malformed> {
    if from.0.first() != Some(&(FIRST_TAG + tag)) {
        return Ok(T::default());
    }
    u8::take(from)?;
    let value = T::take(from)?;
    if value == T::default() { Err(Malformed) } else { Ok(value) }
}

pub(super) fn show_tagged<T: Field + Default + PartialEq>(value: &T) -> Option<Value> {
    (*value != T::default()).then(|| value.show())
}

/// Sealed bytes.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Opaque(pub Vec<u8>);

impl Field for Opaque {
    fn put(&self, out: &mut Vec<u8>) {
        put_length(self.0.len(), out);
        out.extend_from_slice(&self.0);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        let length = take_length(from)?;
        Ok(Self(from.take(length)?.to_vec()))
    }

    /// Shows only how many there are.
    fn show(&self) -> Value {
        Value::Record(vec![("sealed_bytes", Value::Count(self.0.len() as u64))])
    }
}

/// Commands are bounded, so a length always fits.
fn put_length(length: usize, out: &mut Vec<u8>) {
    u32::try_from(length).unwrap_or(u32::MAX).put(out);
}

fn take_length(from: &mut Fields<'_>) -> Result<usize, Malformed> {
    usize::try_from(u32::take(from)?).map_err(|_| Malformed)
}

/// Enums: a tag, then the variant's value.
macro_rules! choices {
    ($type:ty { $($variant:ident $(($inner:ident: $of:ty))? = $tag:literal, $word:literal;)* }) => {
        impl $crate::feed::fields::Field for $type {
            fn put(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$variant $(($inner))? => {
                        out.push($tag);
                        $(<$of as $crate::feed::fields::Field>::put($inner, out);)?
                    })*
                }
            }

            fn take(from: &mut $crate::format::Fields<'_>) -> Result<Self, $crate::Malformed> {
                match <u8 as $crate::feed::fields::Field>::take(from)? {
                    $($tag => Ok(Self::$variant $(
                        (<$of as $crate::feed::fields::Field>::take(from)?)
                    )?),)*
                    _ => Err($crate::Malformed),
                }
            }

            fn show(&self) -> $crate::feed::fields::Value {
                match self {
                    $(Self::$variant $(($inner))? => $crate::feed::fields::chosen(
                        $word,
                        None $(.or(Some(<$of as $crate::feed::fields::Field>::show($inner))))?,
                    ),)*
                }
            }
        }
    };
}
pub(super) use choices;

pub(super) fn chosen(word: &'static str, inner: Option<Value>) -> Value {
    match inner {
        None => Value::Text(word.to_owned()),
        Some(inner) => Value::Record(vec![(word, inner)]),
    }
}

choices!(HotelStatus {
    Draft = 0, "draft";
    Pending = 1, "pending";
    Live = 2, "live";
    Suspended = 3, "suspended";
});
choices!(MealPlan {
    RoomOnly = 0, "room_only";
    Breakfast = 1, "breakfast";
    HalfBoard = 2, "half_board";
    FullBoard = 3, "full_board";
    AllInclusive = 4, "all_inclusive";
});
choices!(DateChanges {
    Always = 0, "always";
    WhileFree = 1, "while_free";
});
choices!(ChildCharge {
    Free = 0, "free";
    Fixed(amount: Amount) = 1, "fixed";
    PercentBp(share: u16) = 2, "percent_bp";
});
choices!(Penalty {
    PercentBp(share: u16) = 0, "percent_bp";
    Nights(nights: u8) = 1, "nights";
    Fixed(amount: Amount) = 2, "fixed";
});
choices!(Deposit {
    Whole = 0, "whole";
    PercentBp(share: u16) = 1, "percent_bp";
    Nights(nights: u8) = 2, "nights";
    Fixed(amount: Amount) = 3, "fixed";
});
choices!(Discount {
    PercentBp(share: u16) = 0, "percent_bp";
    Fixed(amount: Amount) = 1, "fixed";
});
choices!(Adjustment {
    PercentBp(share: i32) = 0, "percent_bp";
    Absolute(amount: Amount) = 1, "absolute";
});
choices!(OccupancyPrice {
    Changed(by: Adjustment) = 0, "changed";
    Fixed(amount: Amount) = 1, "fixed";
});

#[cfg(test)]
mod tests {
    use super::*;

    fn read<T: Field>(bytes: &[u8]) -> Result<T, Malformed> {
        T::take(&mut Fields(bytes))
    }

    #[test]
    fn a_length_beyond_the_end_is_refused_before_memory_is_reserved() {
        assert_eq!(read::<Vec<u8>>(&[255; 12]), Err(Malformed));
        assert_eq!(read::<String>(&[255; 12]), Err(Malformed));
        assert_eq!(read::<String>(&[1, 0, 0, 0, 0xFF]), Err(Malformed), "no text");
        assert_eq!(read::<Option<u8>>(&[2, 0]), Err(Malformed));
    }

    #[test]
    fn an_enum_is_a_tag_and_the_variants_value() {
        let mut bytes = Vec::new();
        for penalty in [Penalty::PercentBp(258), Penalty::Nights(9), Penalty::Fixed(Amount(-1))] {
            bytes.clear();
            penalty.put(&mut bytes);
            assert_eq!(read::<Penalty>(&bytes), Ok(penalty));
        }
        assert_eq!(bytes, [2, 255, 255, 255, 255, 255, 255, 255, 255]);
        assert_eq!(read::<Penalty>(&[3]), Err(Malformed));
        assert_eq!(Deposit::Whole.show(), Value::Text("whole".to_owned()));
        assert_eq!(Deposit::Nights(2).show(), Value::Record(vec![("nights", Value::Count(2))]));
    }
}
