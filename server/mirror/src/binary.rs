//! Values in the binary format of PostgreSQL's `COPY`.
//!
//! That format names no types, and the server accepts any bytes that fit. **Invariant:** the
//! compiler allows a value only in a column whose declared type it is encoded for.

use std::io::Write;

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{
    BlockId, BookingId, HoldId, HotelId, ImportId, PartnerId, PromoId, RatePlanId, RoomTypeId,
    UserId,
};
use holdfast_engine::money::{Amount, Currency};

/// The signature, no flags, and no extension.
pub const HEADER: &[u8] = b"PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0";
pub const TRAILER: &[u8] = &(-1i16).to_be_bytes();

/// PostgreSQL counts from 2000-01-01.
const EPOCH_DAYS: i32 = 10_957;
const EPOCH_MS: i64 = EPOCH_DAYS as i64 * 86_400_000;
const INT4_OID: i32 = 23;
const INT8_OID: i32 = 20;

/// A value for a column of type `T`.
pub trait Fits<T> {
    /// Appends its length and its bytes.
    fn put(&self, out: &mut Vec<u8>);
}

impl<T, V: Fits<T>> Fits<T> for Option<V> {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Some(value) => value.put(out),
            None => out.extend((-1i32).to_be_bytes()),
        }
    }
}

impl<T, V: Fits<T> + ?Sized> Fits<T> for &V {
    fn put(&self, out: &mut Vec<u8>) {
        (**self).put(out);
    }
}

macro_rules! types {
    ($($type:ident $name:literal { $($($value:ty),+ => $write:expr;)+ })+) => {$(
        pub struct $type;

        impl $type {
            /// As in `pg_type`.
            pub const NAME: &str = $name;
        }

        $($(impl Fits<$type> for $value {
            fn put(&self, out: &mut Vec<u8>) {
                with_length(self, out, $write);
            }
        })+)+
    )+};
}

types! {
    Bool "bool" { bool => |it, out| out.push((*it).into()); }
    Bytea "bytea" { [u8] => |it, out| out.extend(it); }
    Json "json" { Vec<u8> => |it, out| out.extend(it); }
    Float8 "float8" { f64 => |it, out| out.extend(it.to_be_bytes()); }
    Int4 "int4" {
        u8, u16 => |it, out| out.extend(i32::from(*it).to_be_bytes());
        // Counts of rooms and people, which the engine keeps small.
        u32, usize => |it, out| out.extend(i32::try_from(*it).unwrap_or(i32::MAX).to_be_bytes());
    }
    Int8 "int8" {
        u32 => |it, out| out.extend(i64::from(*it).to_be_bytes());
        u64 => |it, out| out.extend(it.to_be_bytes());
        Amount => |it, out| out.extend(it.0.to_be_bytes());
    }
    Int4Array "_int4" { [u16] => |it, out| array::<Int4, u16>(INT4_OID, it, out); }
    Int8Array "_int8" { Vec<Amount> => |it, out| array::<Int8, Amount>(INT8_OID, it, out); }
    Date "date" { Night => |it, out| out.extend((i32::from(it.0) - EPOCH_DAYS).to_be_bytes()); }
    Timestamptz "timestamptz" {
        LogTimeMs => |it, out| out.extend(((it.0.cast_signed() - EPOCH_MS) * 1_000).to_be_bytes());
    }
    Text "text" {
        // PostgreSQL refuses NUL, which would stop the mirror at this row for ever.
        str, String => |it, out| it.split('\0').for_each(|part| out.extend(part.as_bytes()));
        Currency => |it, out| out.extend(it.code().as_bytes());
        // Writing to memory cannot fail.
        BlockId, BookingId, HoldId, HotelId, ImportId, PartnerId, PromoId, RatePlanId, RoomTypeId,
        UserId => |it, out| drop(write!(out, "{it}"));
    }
}

fn with_length<V: ?Sized>(value: &V, out: &mut Vec<u8>, write: impl FnOnce(&V, &mut Vec<u8>)) {
    out.extend([0; 4]);
    let start = out.len();
    write(value, out);
    let length = (out.len() - start) as u32;
    out[start - 4..start].copy_from_slice(&length.to_be_bytes());
}

fn array<T, V: Fits<T>>(oid: i32, items: &[V], out: &mut Vec<u8>) {
    // Dimensions, whether there are nulls, element type, length, and first index.
    for number in [1, 0, oid, items.len() as i32, 1] {
        out.extend(number.to_be_bytes());
    }
    items.iter().for_each(|item| V::put(item, out));
}
