//! W3C trace context: the id that connects a reply with its log lines and metrics.

use holdfast_marketplace::random;
use http::{HeaderMap, HeaderName, HeaderValue};

/// The trace of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Trace {
    pub trace_id: u128,
    /// Our own span, new for every request.
    pub span_id: u64,
    /// The caller's span; 0 if the trace begins here.
    pub parent_id: u64,
    /// The caller has sampled its own span.
    pub asked: bool,
    /// This node records the span. The middleware decides.
    pub sampled: bool,
}

pub const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");

impl Trace {
    /// Continues the client's trace, or starts a new one.
    pub fn of(headers: &HeaderMap) -> Self {
        // Zero means "none" for both ids; setting the low bit avoids it.
        let span_id = (random::bits() as u64) | 1;
        let given = headers.get(TRACEPARENT).and_then(|value| value.to_str().ok()).and_then(parse);
        let (trace_id, parent_id, asked) = given.unwrap_or_else(|| (random::bits() | 1, 0, false));
        Self { trace_id, span_id, parent_id, asked, sampled: false }
    }

    pub fn id(&self) -> String {
        format!("{:032x}", self.trace_id)
    }

    pub fn header(&self) -> HeaderValue {
        let mut text = *b"00-00000000000000000000000000000000-0000000000000000-00";
        let [_, _, _, ids @ .., _, flags] = &mut text;
        let (trace_id, rest) = ids.split_at_mut(32);
        write_hex(trace_id, self.trace_id);
        // After a hyphen, and before another one and the first digit of the flags.
        write_hex(rest.get_mut(1..17).unwrap_or_default(), self.span_id.into());
        *flags += u8::from(self.sampled);
        HeaderValue::from_bytes(&text).unwrap_or(HeaderValue::from_static(""))
    }
}

/// Writes the last digits of `value` in hexadecimal.
fn write_hex(digits: &mut [u8], mut value: u128) {
    for digit in digits.iter_mut().rev() {
        *digit = match (value & 15) as u8 {
            low @ 0..10 => b'0' + low,
            high => b'a' + high - 10,
        };
        value >>= 4;
    }
}

/// `version-traceid-parentid-flags`; later versions may append fields, and version ff is forbidden.
fn parse(text: &str) -> Option<(u128, u64, bool)> {
    let mut parts = text.split('-');
    let version = lower_hex(parts.next()?, 2)?;
    let trace_id = lower_hex(parts.next()?, 32)?;
    let parent = lower_hex(parts.next()?, 16)?;
    let flags = lower_hex(parts.next()?, 2)?;
    let ends = parts.next().is_none();
    let valid = version != 0xff && (version != 0 || ends) && trace_id != 0 && parent != 0;
    valid.then_some((trace_id, parent as u64, flags & 1 == 1))
}

fn lower_hex(text: &str, digits: usize) -> Option<u128> {
    let fits = text.len() == digits
        && text.bytes().all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte));
    fits.then(|| u128::from_str_radix(text, 16).ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(text: &str) -> Trace {
        let mut headers = HeaderMap::new();
        headers.insert(TRACEPARENT, HeaderValue::from_str(text).unwrap());
        Trace::of(&headers)
    }

    #[test]
    fn a_clients_trace_continues_with_a_new_span() {
        let trace = of("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        assert_eq!(trace.id(), "4bf92f3577b34da6a3ce929d0e0e4736");
        assert_eq!(
            (trace.parent_id, trace.asked, trace.sampled),
            (0x00f0_67aa_0ba9_02b7, true, false)
        );
        assert_ne!(trace.span_id, 0x00f0_67aa_0ba9_02b7);
        let text = format!("00-4bf92f3577b34da6a3ce929d0e0e4736-{:016x}-01", trace.span_id);
        assert_eq!(Trace { sampled: true, ..trace }.header(), text);
    }

    #[test]
    fn an_invalid_trace_starts_a_new_one() {
        for text in [
            "",
            "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
            "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-x",
        ] {
            assert_ne!(of(text).id(), "4bf92f3577b34da6a3ce929d0e0e4736", "{text}");
        }
    }
}
