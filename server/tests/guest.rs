//! The guests' API of a real node, over HTTP. The tests control the node's clock.

#[path = "guest/accounts.rs"]
mod accounts;
#[path = "guest/archive.rs"]
mod archive;
#[path = "guest/arrivals.rs"]
mod arrivals;
#[path = "guest/bookings.rs"]
mod bookings;
#[path = "guest/caching.rs"]
mod caching;
#[path = "guest/calendar.rs"]
mod calendar;
#[path = "guest/cancellations.rs"]
mod cancellations;
#[path = "guest/cards.rs"]
mod cards;
#[path = "guest/changes.rs"]
mod changes;
#[path = "guest/currencies.rs"]
mod currencies;
#[path = "guest/deposits.rs"]
mod deposits;
#[path = "guest/description.rs"]
mod description;
#[path = "guest/desk.rs"]
mod desk;
#[path = "guest/destinations.rs"]
mod destinations;
#[path = "guest/examples.rs"]
mod examples;
#[path = "guest/explain.rs"]
mod explain;
#[path = "guest/groups.rs"]
mod groups;
#[path = "guest/holds.rs"]
mod holds;
#[path = "guest/house.rs"]
mod house;
#[path = "guest/idempotency.rs"]
mod idempotency;
#[path = "guest/journey.rs"]
mod journey;
#[path = "guest/keeps.rs"]
mod keeps;
#[path = "guest/mail.rs"]
mod mail;
#[path = "guest/offers.rs"]
mod offers;
#[path = "guest/oversight.rs"]
mod oversight;
#[path = "guest/overview.rs"]
mod overview;
#[path = "guest/pages.rs"]
mod pages;
#[path = "guest/parties.rs"]
mod parties;
#[path = "guest/payments.rs"]
mod payments;
#[path = "guest/people.rs"]
mod people;
#[path = "guest/privacy.rs"]
mod privacy;
#[path = "guest/promos.rs"]
mod promos;
#[path = "guest/quotas.rs"]
mod quotas;
#[path = "guest/receipts.rs"]
mod receipts;
#[path = "guest/reminders.rs"]
mod reminders;
#[path = "guest/reports.rs"]
mod reports;
#[path = "guest/saved_searches.rs"]
mod saved_searches;
#[path = "guest/search.rs"]
mod search;
#[path = "guest/teams.rs"]
mod teams;
#[path = "guest/today.rs"]
mod today;
#[path = "guest/transfers.rs"]
mod transfers;
#[path = "guest/webhooks.rs"]
mod webhooks;

use holdfast_testkit::described;
