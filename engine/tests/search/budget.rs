//! A search with a budget reads only some hotels of a large area, and says so.

use std::collections::BTreeSet;

use holdfast_engine::money::Currency;
use holdfast_engine::search::{Comparison, Page};

use super::*;

const HOTELS: usize = 300;

/// Ten hotels to a grid square.
fn market() -> (World, Query) {
    row_of_hotels(|number| number * 10_000)
}

/// Hotels in a row east of the centre. Ten have five stars. The query finds them all.
fn row_of_hotels(east_e6: fn(i32) -> i32) -> (World, Query) {
    let mut world = World::new();
    for number in (0..HOTELS as i32).rev() {
        let plot = Plot {
            province: 10,
            east_e6: east_e6(number),
            stars: if number % 30 == 0 { 5 } else { 3 },
            live: true,
            price: 50_000 + i64::from(number % 7) * 1_000,
            rooms: 2,
            closed: 13,
            inclusive: false,
            moved: None,
        };
        build(&mut world, &plot);
    }
    let province = query(Area::Province(10), stay(3, 2), 1, Sort::Price);
    let query = Query { now: world.now, limit: 25, ..province };
    (world, query)
}

fn search(world: &World, query: &Query, most: usize) -> Page {
    let comparison = Comparison { currency: Currency::THB, conversion: &|_| None };
    world.reader.search_by(query, comparison, &|_, _| true, most)
}

#[test]
fn beyond_the_budget_the_total_is_a_lower_bound_that_disjoint_pages_add_up_to() {
    let (world, mut query) = market();
    let total = search(&world, &query, 100).total;
    assert!((100..200).contains(&total), "{total}");
    let mut hotels = BTreeSet::new();
    loop {
        let page = search(&world, &query, 100);
        assert_eq!((page.total, page.is_partial), (total, true));
        assert!(page.items.iter().all(|item| hotels.insert(item.id)), "a hotel came twice");
        query.after = page.items.last().map(|item| (item.key, item.id));
        if !page.more {
            break;
        }
    }
    assert_eq!(hotels.len(), total);
}

#[test]
fn a_search_is_complete_if_the_hotels_that_its_filters_admit_fit_the_budget() {
    let (world, mut query) = market();
    let all = search(&world, &query, HOTELS);
    assert_eq!((all.total, all.is_partial), (HOTELS, false));
    query.filters.stars = 1 << 5;
    let filtered = search(&world, &query, 10);
    assert_eq!((filtered.total, filtered.is_partial), (10, false));
}

#[test]
fn a_circle_keeps_its_nearest_hotels() {
    let (world, query) = market();
    let ids = |page: Page| Vec::from_iter(page.items.iter().map(|item| item.id));
    // The larger circle has too many grid squares to look each one up.
    for radius_m in [200_000, 500_000] {
        let area = Area::Circle { lat_e6: CENTRE.0, lon_e6: CENTRE.1, radius_m };
        let query = Query { area, sort: Sort::Distance, ..query.clone() };
        let page = search(&world, &query, 30);
        assert!(page.is_partial, "{radius_m}");
        assert_eq!(ids(page), ids(world.reader.search(&query)), "{radius_m}");
    }
}

#[test]
fn a_circle_in_a_dense_city_keeps_its_nearest_hotels() {
    // All are in one grid square, and neighbours are not added together.
    let (world, query) = row_of_hotels(|number| number * 77 % 300 * 200);
    let ids = |page: Page| Vec::from_iter(page.items.iter().map(|item| item.id));
    for radius_m in [3_000, 20_000, 500_000] {
        let area = Area::Circle { lat_e6: CENTRE.0, lon_e6: CENTRE.1, radius_m };
        let query = Query { area, sort: Sort::Distance, ..query.clone() };
        let page = search(&world, &query, 60);
        assert!(page.is_partial, "{radius_m}");
        assert_eq!(ids(page), ids(world.reader.search(&query)), "{radius_m}");
    }
}
