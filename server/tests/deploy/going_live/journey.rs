//! A hotel signs up, is approved and uploads rates; a guest finds it, pays, changes, cancels and is
//! refunded.

use holdfast_testkit::nodes::until;

use super::person::{Person, Upload};
use super::site::Site;
use super::{DESK, GUEST, OWNER, accounts};
use crate::api::photos::files::jpeg;

const HOTEL: &str = "Sea View";

pub async fn from_sign_up_to_refund(site: &mut Site) {
    let mut admin = accounts::first_admin(site).await;
    let mut owner = found_organisation(site).await;
    enter_hotel(&mut owner).await;
    upload_rates(&mut owner).await;
    owner.follow("Overview").await;
    owner.press("Submit for approval", &[]).await;
    approve(site, &mut admin).await;
    site.open_mail(&mut owner, "Hotel approved").await;
    owner.must_see("Your hotel is on sale");
    hire_front_desk(site, &mut owner).await;

    let mut guest = book_and_pay(site).await;
    let mut desk = confirm_transfer(site).await;
    change_dates(site, &mut guest).await;
    cancel_and_refund(site, &mut guest, &mut desk).await;
}

async fn found_organisation(site: &mut Site) -> Person {
    let mut owner = site.person(OWNER);
    owner.open("/").await;
    owner.follow("For hotels").await;
    accounts::sign_up(site, &mut owner).await;
    owner.press("Register your business", &[("/name", "Sea Group")]).await;
    owner
}

/// Enters what the checklist requires: the hotel, a room type and a rate plan.
async fn enter_hotel(owner: &mut Person) {
    owner.follow("Add a hotel").await;
    let hotel = [("/name/th", "วิวทะเล"), ("/name/en", HOTEL), ("/province", "TH-83")];
    owner.press("Add the hotel", &hotel).await;
    owner.follow("Set up the rooms").await;
    owner.follow("Add a room type").await;
    owner.press("Save", &[("/name/th", "ดีลักซ์"), ("/name/en", "Deluxe")]).await;
    owner.press("Save", &[("/name/th", "ยืดหยุ่น"), ("/name/en", "Flexible")]).await;
    owner.must_see("Free cancellation");
    owner.follow("Continue setting up").await;
}

/// Uploads a file with one price for all the nights that the import page offers.
async fn upload_rates(owner: &mut Person) {
    owner.follow("Import").await;
    let rates = format!(
        "Room Type,Rate Plan,Start Date,End Date,Rooms,Rate (THB)\nDeluxe,Flexible,{},{},3,2400\n",
        owner.value("from"),
        owner.value("to")
    );
    let file = Upload { field: "file", file_name: "rates.csv", content: rates.as_bytes() };
    owner.upload("Check the file", file).await;
    wait_for_job(owner).await;
    owner.press("Import the file", &[]).await;
    wait_for_job(owner).await;
    owner.must_see("The file is imported.");
}

async fn wait_for_job(owner: &mut Person) {
    let reload = "Show how far it is";
    until("the file is read", async || {
        if owner.sees(reload) {
            owner.follow(reload).await;
        }
        !owner.sees(reload)
    })
    .await;
}

async fn approve(site: &mut Site, admin: &mut Person) {
    site.open_mail(admin, "Please review").await;
    admin.press("Approve the partner", &[]).await;
    admin.press("Approve the hotel", &[]).await;
}

/// Mails about bookings reach the front desk only because its address is the hotel's contact.
async fn hire_front_desk(site: &mut Site, owner: &mut Person) {
    owner.follow("Address, contact and house rules").await;
    owner.press("Save", &[("/email", DESK)]).await;
    owner.follow("Hotel portal").await;
    owner.follow("Users").await;
    let hotel = owner.value("/hotels");
    let invitation = [("/email", DESK), ("/role", "front_desk"), ("/hotels", hotel.as_str())];
    owner.press("Send the invitation", &invitation).await;

    let mut desk = site.person(DESK);
    accounts::open_invitation(site, &mut desk).await;
    desk.press("Join the team", &[]).await;
    desk.must_see(HOTEL);
}

/// The guest has no account, and takes the dates that the home page suggests.
async fn book_and_pay(site: &mut Site) -> Person {
    let mut guest = site.person(GUEST);
    guest.open("/").await;
    guest.press("Search", &[("q", "Phuket")]).await;
    guest.follow(HOTEL).await;
    guest.press("Reserve", &[]).await;
    let order = [("/guest/name", "Ann"), ("/guest/email", GUEST), ("/payment/method", "promptpay")];
    guest.press("Book and pay", &order).await;
    site.link(DESK, "PromptPay transfer expected").await;
    let picture = jpeg(900, 1_600);
    let slip = Upload { field: "/slip", file_name: "slip.jpg", content: &picture };
    guest.upload("I have paid", slip).await;
    guest.must_see("The hotel is checking your transfer");
    guest
}

/// The front desk reads the mail on a phone, on which it has not signed in yet.
async fn confirm_transfer(site: &mut Site) -> Person {
    let mut desk = site.person(DESK);
    site.open_mail(&mut desk, "Please confirm a transfer").await;
    accounts::sign_in(site, &mut desk).await;
    desk.must_see("data:image/webp");
    desk.press("The transfer has arrived", &[]).await;
    desk
}

async fn change_dates(site: &mut Site, guest: &mut Person) {
    site.open_mail(guest, "Booking confirmed").await;
    guest.follow("Change booking").await;
    let booked = guest.value("/check_in");
    guest.follow("A day later").await;
    guest.press("Confirm the change", &[]).await;
    guest.must_see("Your booking is changed.");
    guest.follow("Change booking").await;
    assert!(guest.value("/check_in") > booked, "the stay begins later than {booked}");
    site.link(DESK, "Booking changed").await;
}

async fn cancel_and_refund(site: &mut Site, guest: &mut Person, desk: &mut Person) {
    site.open_mail(guest, "Booking changed").await;
    guest.follow("Cancel booking").await;
    guest.must_see("Cancelling now is free.");
    guest.press("Yes, cancel it", &[]).await;
    site.open_mail(desk, "Booking cancelled").await;
    desk.press("Record the refund", &[]).await;
    site.open_mail(guest, "Refund made").await;
    guest.must_see("Refunded to you");
}
