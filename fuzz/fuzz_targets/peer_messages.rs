//! Runs the target `peer_messages` of the harness under libFuzzer.

#![no_main]

use holdfast_harness::peer_messages::TARGET;

libfuzzer_sys::fuzz_target!(init: TARGET.write_seeds(), |input: &[u8]| {
    TARGET.run(input);
});
