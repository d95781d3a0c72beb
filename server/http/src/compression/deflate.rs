//! Deflate (RFC 1951) with greedy matches and the fixed codes, which is what zlib's fastest level
//! writes. Without a stream's window and buffers, it takes a third of the time (ADR 0090).

const MATCH_MIN: usize = 4;
const MATCH_MAX: usize = 258;
const DISTANCE_MAX: usize = 32 * 1024;
/// The table of earlier positions fits the processor's first cache.
const HASH_BITS: u32 = 12;
/// The last block, with the fixed codes.
const BLOCK_HEADER: Code = (0b011, 3);
const END_OF_BLOCK: u32 = 256;

/// Bits, the first in the lowest place, and their number.
type Code = (u32, u32);

static LITERALS: [Code; 256] = {
    let (mut codes, mut byte) = ([(0, 0); 256], 0);
    while byte < 256 {
        codes[byte as usize] = symbol(byte);
        byte += 1;
    }
    codes
};

static LENGTHS: [Code; MATCH_MAX + 1] = {
    let (mut codes, mut length) = ([symbol(285); MATCH_MAX + 1], MATCH_MIN);
    while length < MATCH_MAX {
        let (range, within) = range_of(length as u32 - 3, 2);
        codes[length] = then(symbol(257 + range), within);
        length += 1;
    }
    codes
};

/// Appends the text as one block.
pub fn deflate(text: &[u8], out: &mut Vec<u8>) {
    let start = out.len();
    // No byte takes more than nine bits.
    out.resize(start + text.len() + text.len() / 8 + 16, 0);
    let mut bits = Bits { out, end: start, waiting: 0, count: 0 };
    bits.put(BLOCK_HEADER);
    // Positions wrap around. A wrong one only fails the comparison.
    let mut seen = [0_u16; 1 << HASH_BITS];
    let mut at = 0;
    while let Some(next) = four_bytes(text, at) {
        let hash = next.wrapping_mul(0x9e37_79b1) >> (32 - HASH_BITS);
        let before = std::mem::replace(&mut seen[hash as usize], at as u16);
        let distance = usize::from((at as u16).wrapping_sub(before));
        let earlier = at.wrapping_sub(distance);
        if four_bytes(text, earlier) == Some(next) && (1..=DISTANCE_MAX).contains(&distance) {
            let length = common(&text[earlier..], &text[at..text.len().min(at + MATCH_MAX)]);
            bits.put(then(LENGTHS[length], distance_code(distance as u32)));
            at += length;
        } else {
            bits.put(LITERALS[usize::from(next as u8)]);
            at += 1;
        }
    }
    text[at..].iter().for_each(|byte| bits.put(LITERALS[usize::from(*byte)]));
    bits.put(symbol(END_OF_BLOCK));
    let end = bits.end + usize::from(bits.count > 0);
    out.truncate(end);
}

#[inline]
fn four_bytes(text: &[u8], at: usize) -> Option<u32> {
    let bytes = text.get(at..at.wrapping_add(MATCH_MIN))?;
    bytes.try_into().ok().map(u32::from_le_bytes)
}

/// How many of the first bytes of `text` are those of `earlier`.
fn common(earlier: &[u8], text: &[u8]) -> usize {
    let mut same = 0;
    for (one, other) in earlier.as_chunks().0.iter().zip(text.as_chunks().0) {
        let differing = u64::from_le_bytes(*one) ^ u64::from_le_bytes(*other);
        if differing != 0 {
            return same + differing.trailing_zeros() as usize / 8;
        }
        same += 8;
    }
    same + earlier[same..].iter().zip(&text[same..]).take_while(|(one, other)| one == other).count()
}

/// The fixed code of a literal, of the block's end, or of a range of lengths (§3.2.6).
const fn symbol(symbol: u32) -> Code {
    let (code, bits) = match symbol {
        ..144 => (0x30 + symbol, 8),
        144..256 => (0x190 + symbol - 144, 9),
        256..280 => (symbol - 256, 7),
        _ => (0xc0 + symbol - 280, 8),
    };
    (code.reverse_bits() >> (32 - bits), bits)
}

fn distance_code(distance: u32) -> Code {
    let (range, within) = range_of(distance - 1, 1);
    then((range.reverse_bits() >> 27, 5), within)
}

/// The number of a value's range, and its place there (§3.2.5). Each power of two is divided into
/// 2^`steps` ranges.
const fn range_of(value: u32, steps: u32) -> (u32, Code) {
    let extra = (value | 1 << steps).ilog2() - steps;
    ((extra << steps) + (value >> extra), (value & ((1 << extra) - 1), extra))
}

const fn then(first: Code, second: Code) -> Code {
    (first.0 | second.0 << first.1, first.1 + second.1)
}

struct Bits<'a> {
    out: &'a mut [u8],
    /// Bytes before this one are complete.
    end: usize,
    /// The bits of that byte, and their number.
    waiting: u64,
    count: u32,
}

impl Bits<'_> {
    /// Always writes eight bytes, which is faster than deciding how many.
    #[inline]
    fn put(&mut self, (code, bits): Code) {
        self.waiting |= u64::from(code) << self.count;
        let count = self.count.wrapping_add(bits) % u64::BITS;
        self.out[self.end..][..8].copy_from_slice(&self.waiting.to_le_bytes());
        self.end += count as usize / 8;
        self.waiting >>= count & !7;
        self.count = count % 8;
    }
}
