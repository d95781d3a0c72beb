//! Runs the target `webp` of the harness under libFuzzer.

#![no_main]

use holdfast_harness::webp::TARGET;

libfuzzer_sys::fuzz_target!(init: TARGET.write_seeds(), |input: &[u8]| {
    TARGET.run(input);
});
