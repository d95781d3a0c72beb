//! Draws comparisons as SVG bar charts, if `--plots` names a directory.
//!
//! One hue, the product's own bar darker; every bar has its value beside it, so that no axis is
//! needed. It follows the reader's light or dark scheme.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use crate::report::big;

static DIRECTORY: OnceLock<PathBuf> = OnceLock::new();

const BAR: u32 = 22;
const GAP: u32 = 10;
const LABELS: u32 = 320;
const BARS: u32 = 360;
const WIDTH: u32 = LABELS + BARS + 110;
const TOP: u32 = 58;

/// One bar.
pub struct Bar<'a> {
    label: &'a str,
    value: f64,
    /// The product's.
    ours: bool,
}

impl<'a> Bar<'a> {
    /// A figure of the product.
    pub fn ours(label: &'a str, value: f64) -> Self {
        Self { label, value, ours: true }
    }

    /// A figure to compare it with.
    pub fn other(label: &'a str, value: f64) -> Self {
        Self { label, value, ours: false }
    }
}

/// Where to write plots from now on.
pub fn write_into(directory: &Path) {
    // Set once, by the command line.
    let _ = DIRECTORY.set(directory.to_owned());
}

/// Writes `NAME.svg`, with one bar for each value in `unit`.
pub fn bars(name: &str, title: &str, unit: &str, bars: &[Bar<'_>]) -> std::io::Result<()> {
    let Some(directory) = DIRECTORY.get() else { return Ok(()) };
    std::fs::create_dir_all(directory)?;
    std::fs::write(directory.join(format!("{name}.svg")), draw(title, unit, bars))
}

fn draw(title: &str, unit: &str, bars: &[Bar<'_>]) -> String {
    let most = bars.iter().map(|bar| bar.value).fold(f64::MIN_POSITIVE, f64::max);
    let height = TOP + u32::try_from(bars.len()).unwrap_or(0) * (BAR + GAP) + GAP;
    let mut text = format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" role="img" aria-label="{title}">
<style>
text {{ font: 14px system-ui, sans-serif; fill: #1f2933 }} .title {{ font-weight: 600 }} .unit {{ fill: #5f6c7b }}
.bar {{ fill: #9db8d9 }} .ours {{ fill: #1d5fa8 }} .own {{ font-weight: 600 }}
@media (prefers-color-scheme: dark) {{ text {{ fill: #e6edf3 }} .unit {{ fill: #9aa7b4 }} .bar {{ fill: #4d6a8c }} .ours {{ fill: #6aaef0 }} }}
</style>
<text x="12" y="24" class="title">{}</text>
<text x="12" y="44" class="unit">{}</text>
"##,
        escape(title),
        escape(unit),
    );
    for (nth, bar) in (0..).zip(bars) {
        let y = TOP + nth * (BAR + GAP);
        let length = (bar.value / most * f64::from(BARS)).max(1.0);
        let (class, own) = if bar.ours { ("bar ours", r#" class="own""#) } else { ("bar", "") };
        let base = y + BAR - 6;
        // Writing to a string cannot fail.
        let _ = writeln!(
            text,
            r#"<text x="{}" y="{base}" text-anchor="end"{own}>{}</text><rect x="{LABELS}" y="{y}" width="{length:.1}" height="{BAR}" rx="3" class="{class}"/><text x="{:.1}" y="{base}"{own}>{}</text>"#,
            LABELS - 10,
            escape(bar.label),
            f64::from(LABELS) + length + 8.0,
            big(bar.value),
        );
    }
    text + "</svg>\n"
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_bar_fills_its_room_and_labels_are_escaped() {
        let bars = [
            Bar { label: "a < b", value: 50.0, ours: false },
            Bar { label: "own", value: 200.0, ours: true },
        ];
        let svg = draw("T & U", "per second", &bars);
        assert!(svg.contains(r#"width="360.0""#) && svg.contains(r#"width="90.0""#), "{svg}");
        assert!(svg.contains("a &lt; b") && svg.contains("T &amp; U") && !svg.contains("a < b"));
    }
}
