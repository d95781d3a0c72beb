//! The memory of calendars, as the kernel counts it.
#![cfg(target_os = "linux")]

use holdfast_engine::Verb;
use holdfast_engine::command::{AddPartner, Genesis};

use crate::world::{DAY, PARTNER, World, genesis, night};

/// Resident bytes of the large mappings that refuse huge pages: the arenas.
fn resident() -> usize {
    let mut size = 0;
    let mut resident = 0;
    let mut sum = 0;
    for line in std::fs::read_to_string("/proc/self/smaps").unwrap().lines() {
        match Vec::from_iter(line.split_whitespace()).as_slice() {
            ["Size:", kib, _] => size = kib.parse::<usize>().unwrap(),
            ["Rss:", kib, _] => resident = kib.parse::<usize>().unwrap(),
            ["VmFlags:", flags @ ..] if flags.contains(&"nh") && size > 20_000 => sum += resident,
            _ => {}
        }
    }
    sum * 1_024
}

#[test]
fn a_priced_night_takes_twelve_bytes_and_the_others_none() {
    // Each eight nights end in a page that is partly used, which fewer rows would not outweigh.
    const ROWS: usize = 2_048;
    // It needs a process of its own, which only nextest gives to every test.
    if std::env::var_os("NEXTEST").is_none() {
        let mut alone = std::process::Command::new(std::env::current_exe().unwrap());
        return assert!(
            alone.arg("memory::a_priced_night").env("NEXTEST", "1").status().unwrap().success()
        );
    }
    let mut world = World::unborn();
    world.run(Verb::Genesis(Genesis { horizon_nights: 730, ..genesis() }));
    world.run(Verb::AddPartner(AddPartner { id: PARTNER, name: "Partner".to_owned() }));
    let products = Vec::from_iter((0..ROWS).map(|_| world.product()));
    products.iter().for_each(|product| world.offer(*product, 0, 399, 5, 15_000_000));
    assert_eq!(resident() / ROWS / 400, 12);
    for _ in 0..100 {
        world.now += DAY;
        world.tick();
    }
    assert_eq!(resident() / ROWS / 301, 12, "past nights have returned their memory");
    for product in products {
        let rates = world.reader.rates(product.rate_plan, night(100), night(399));
        assert_eq!(rates.iter().filter(|(_, word)| word.price().is_some()).count(), 300);
        assert_eq!(world.cell(product.room_type, night(100)).free(), 5);
    }
}
