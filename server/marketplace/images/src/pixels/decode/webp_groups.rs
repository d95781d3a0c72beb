//! Counts the groups of prefix codes in a lossless WebP stream (RFC 9649, section 3).
//!
//! The decoder builds tables for every group, and a small file can ask for a gigabyte of them. No
//! header tells their number: it follows from a small image that comes before the pixels.
//!
//! **Invariant:** a stream that the decoder accepts is read bit for bit as the decoder reads it. No
//! pixel is kept.

/// The order in which the lengths of the code for code lengths are stored.
const LENGTH_ORDER: [usize; 19] =
    [17, 18, 0, 1, 2, 3, 4, 5, 16, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15];
/// The green code has the literals, then the lengths of copies, then the entries of the cache.
const FIRST_COPY: u32 = 256;
const FIRST_CACHED: u32 = 280;
const DISTANCE_SYMBOLS: u32 = 40;

/// `stream` begins with the transforms, after any header. `None` if it is damaged.
pub fn count(stream: &[u8], mut width: u32, height: u32) -> Option<u32> {
    let mut bits = Bits { stream, position: 0 };
    let mut is_seen = [false; 4];
    while bits.read(1)? == 1 {
        let transform = bits.read(2)? as usize;
        if std::mem::replace(&mut is_seen[transform], true) {
            return None;
        }
        match transform {
            // Predictors and colour transforms, one for each block.
            0 | 1 => _ = bits.image_of_blocks(width, height)?,
            // Green is subtracted.
            2 => {}
            // A palette. With few colours, several pixels are coded as one.
            _ => {
                let colours = bits.read(8)? + 1;
                bits.image(colours)?;
                width = width.div_ceil(match colours {
                    ..=2 => 8,
                    3..=4 => 4,
                    5..=16 => 2,
                    _ => 1,
                });
            }
        }
    }
    bits.cache_entries()?;
    if bits.read(1)? == 1 { Some(bits.image_of_blocks(width, height)? + 1) } else { Some(1) }
}

struct Bits<'a> {
    stream: &'a [u8],
    /// In bits.
    position: usize,
}

/// A canonical prefix code.
struct PrefixCode {
    /// How many symbols have a code of each length, from one bit on.
    counts: [u32; 15],
    /// In the order of their codes.
    symbols: Vec<u32>,
}

impl PrefixCode {
    fn of_lengths(lengths: &[u32]) -> Self {
        let mut code = Self { counts: [0; 15], symbols: Vec::new() };
        for (length, count) in (1..).zip(&mut code.counts) {
            for (symbol, _) in (0..).zip(lengths).filter(|(_, it)| **it == length) {
                code.symbols.push(symbol);
                *count += 1;
            }
        }
        code
    }
}

impl Bits<'_> {
    /// A number whose lowest bit comes first.
    fn read(&mut self, count: u32) -> Option<u32> {
        let mut value = 0;
        for place in 0..count {
            let byte = *self.stream.get(self.position / 8)?;
            value |= u32::from((byte >> (self.position % 8)) & 1) << place;
            self.position += 1;
        }
        Some(value)
    }

    fn symbol(&mut self, code: &PrefixCode) -> Option<u32> {
        if let [only] = code.symbols[..] {
            return Some(only);
        }
        // The place among the codes of the current length, and the number of shorter codes.
        let mut place = 0;
        let mut shorter = 0;
        for count in code.counts {
            place = 2 * place + self.read(1)?;
            if place < count {
                return code.symbols.get((shorter + place) as usize).copied();
            }
            place -= count;
            shorter += count;
        }
        None
    }

    fn cache_entries(&mut self) -> Option<u32> {
        if self.read(1)? == 1 { Some(1 << self.read(4)?) } else { Some(0) }
    }

    /// Reads an image with one pixel for each block of the photo, as [`Self::image`] does.
    fn image_of_blocks(&mut self, width: u32, height: u32) -> Option<u32> {
        let side = 4_u32 << self.read(3)?;
        self.image(width.div_ceil(side).checked_mul(height.div_ceil(side))?)
    }

    /// Reads an auxiliary image, and returns the highest group that its red and green would name.
    /// Only literals count, because copies and the cache repeat them.
    fn image(&mut self, pixels: u32) -> Option<u32> {
        let cached = self.cache_entries()?;
        let green = self.prefix_code(FIRST_CACHED + cached)?;
        let red = self.prefix_code(256)?;
        let blue = self.prefix_code(256)?;
        let alpha = self.prefix_code(256)?;
        let distance = self.prefix_code(DISTANCE_SYMBOLS)?;
        let mut highest = 0;
        let mut left = pixels;
        while left > 0 {
            let symbol = self.symbol(&green)?;
            let mut made = 1;
            if symbol < FIRST_COPY {
                highest = highest.max(self.symbol(&red)? * 256 + symbol);
                self.symbol(&blue)?;
                self.symbol(&alpha)?;
            } else if symbol < FIRST_CACHED {
                made = self.length_or_distance(symbol - FIRST_COPY)?;
                let prefix = self.symbol(&distance)?;
                self.length_or_distance(prefix)?;
            }
            left = left.checked_sub(made)?;
        }
        Some(highest)
    }

    fn length_or_distance(&mut self, prefix: u32) -> Option<u32> {
        if prefix < 4 {
            return Some(prefix + 1);
        }
        let extra_bits = (prefix - 2) / 2;
        Some(((2 + prefix % 2) << extra_bits) + self.read(extra_bits)? + 1)
    }

    fn prefix_code(&mut self, alphabet: u32) -> Option<PrefixCode> {
        if self.read(1)? == 0 {
            return Some(PrefixCode::of_lengths(&self.code_lengths(alphabet as usize)?));
        }
        let has_two = self.read(1)? == 1;
        let first_bits = 1 + 7 * self.read(1)?;
        let mut symbols = vec![self.read(first_bits)?];
        if has_two {
            symbols.push(self.read(8)?);
        }
        let mut counts = [0; 15];
        counts[0] = 2;
        symbols.iter().all(|symbol| *symbol < alphabet).then_some(PrefixCode { counts, symbols })
    }

    /// The length of each symbol's code. The last symbols may be missing if they have none.
    fn code_lengths(&mut self, alphabet: usize) -> Option<Vec<u32>> {
        let mut own_lengths = [0; 19];
        for symbol in LENGTH_ORDER.into_iter().take(4 + self.read(4)? as usize) {
            own_lengths[symbol] = self.read(3)?;
        }
        let code = PrefixCode::of_lengths(&own_lengths);
        let mut stored = u32::MAX;
        if self.read(1)? == 1 {
            let count_bits = 2 + 2 * self.read(3)?;
            stored = 2 + self.read(count_bits)?;
        }
        let mut lengths = Vec::new();
        let mut previous = 8;
        while lengths.len() < alphabet && stored > 0 {
            stored -= 1;
            let (length, repeats) = match self.symbol(&code)? {
                16 => (previous, 3 + self.read(2)?),
                17 => (0, 3 + self.read(3)?),
                18 => (0, 11 + self.read(7)?),
                length => (length, 1),
            };
            if length > 0 {
                previous = length;
            }
            lengths.resize(lengths.len() + repeats as usize, length);
        }
        (lengths.len() <= alphabet).then_some(lengths)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIDE: u32 = 96;

    fn noise(seed: u32) -> [u8; 32] {
        *blake3::hash(&seed.to_le_bytes()).as_bytes()
    }

    /// What libwebp makes of a picture whose halves differ, without the 25 bytes of its headers.
    fn stream(colours: u8) -> Vec<u8> {
        let pixel = |at: u32| {
            let [a, b, c, ..] = noise(at).map(|it| it % colours);
            match colours {
                ..=16 => [a * 15; 3],
                _ if at < SIDE * SIDE / 2 => [a, b, c],
                _ => [(at % SIDE) as u8, (at / SIDE) as u8, a % 2],
            }
        };
        let pixels: Vec<u8> = (0..SIDE * SIDE).flat_map(pixel).collect();
        webp::Encoder::from_rgb(&pixels, SIDE, SIDE).encode_lossless()[25..].to_vec()
    }

    #[test]
    fn real_streams_have_few_groups_and_no_damage_makes_the_count_panic() {
        for colours in [2, 4, 16, 255] {
            let stream = stream(colours);
            let groups = count(&stream, SIDE, SIDE).unwrap();
            let least = if colours == 255 { 2 } else { 1 };
            assert!((least..20).contains(&groups), "{groups} groups with {colours} colours");
            for seed in 0..200 {
                let [at, byte, length, ..] = noise(seed);
                let mut damaged = stream[..=usize::from(length)].to_vec();
                damaged[usize::from(at.min(length))] = byte;
                assert!(count(&damaged, SIDE, SIDE).is_none_or(|groups| groups <= 1 << 16));
            }
        }
    }
}
