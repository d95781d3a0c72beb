//! The image worker: photos of 12 megapixels a minute on one core, and its memory.
//!
//! The worker runs in a process of its own, so that its peak is not hidden by what came before.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, anyhow, ensure};
use holdfast_server::images::drawing::{Drawing, Motif, Setting};
use holdfast_server::images::pixels::{Format, sizes_of};

use super::Scale;
use crate::machine::field;
use crate::report::{Includes, big, figure, row, title};
use crate::stopwatch::timed;

/// Tells the worker's process how many times to take which file: `COUNT PATH`.
const ORDER: &str = "HOLDFAST_BENCH_PHOTOS";

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("photos", Includes::Engine, "A JPEG of 4,000 × 3,000 pixels with the grain of a camera is read, checked and decoded; four sizes
         are made, each as JPEG and WebP. One thread. Memory is the peak of its whole process.");
    let (path, photo) = (scratch.join("photo.jpg"), photo().context("cannot make the photo")?);
    fs::write(&path, &photo)?;
    let count = scale.of(20);
    let order = format!("{count} {}", path.display());
    let (time, worker) = timed(|| Command::new(env::current_exe()?).env(ORDER, order).output());
    let worker = worker?;
    ensure!(worker.status.success(), "{}", String::from_utf8_lossy(&worker.stderr));
    let said = String::from_utf8(worker.stdout)?;
    let (made, peak_kib) = said.trim().split_once(' ').context("the worker said nothing")?;
    let (rate, peak_mb) =
        (count as f64 * 60.0 / time.as_secs_f64(), peak_kib.parse::<f64>()? * 1_024.0 / 1e6);
    row("upload, bytes", &big(photo.len() as f64), "");
    row("its eight files, bytes", &big(made.parse()?), "");
    row("photos a minute", &big(rate), "");
    row("peak memory, MB", &big(peak_mb), "");
    figure("photos of 12 megapixels per minute and core", rate);
    figure("memory of their worker, MB", peak_mb);
    Ok(())
}

/// Whether this process was started as the worker, and has done its work.
pub fn run_worker() -> anyhow::Result<bool> {
    let Ok(order) = env::var(ORDER) else { return Ok(false) };
    let (count, path) = order.split_once(' ').context("the order is incomplete")?;
    let mut made = 0;
    for _ in 0..count.parse::<usize>()? {
        let sizes = sizes_of(fs::read(path)?).map_err(|why| anyhow!("refused: {why:?}"))?;
        made = sizes.iter().map(|size| size.content.len()).sum();
    }
    let status = fs::read_to_string("/proc/self/status")?;
    println!("{made} {}", field(&status, "VmHWM").trim_end_matches(" kB"));
    Ok(true)
}

/// An illustration alone would be far easier to code than a photo, so it gets fine and coarse grain.
fn photo() -> Option<Vec<u8>> {
    let drawing = Drawing { setting: Setting::City, motif: Motif::Pool, variant: 0 };
    let mut image = drawing.draw((4_000, 3_000))?;
    let grain = |x: u32, y: u32| {
        let mixed = u64::from(x << 16 | y).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        ((mixed ^ mixed >> 31).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 59) as i8 - 16
    };
    for (x, y, pixel) in image.enumerate_pixels_mut() {
        pixel.0 =
            pixel.0.map(|sample| sample.saturating_add_signed(grain(x, y) + grain(x / 5, y / 5)));
    }
    Format::Jpeg.encode(&image)
}
