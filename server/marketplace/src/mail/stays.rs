//! What the mails about bookings and waitlist offers say, in Thai and English.
//!
//! **Invariant:** amounts and deadlines are those that the API shows for the booking when the mail
//! is sent; nothing is calculated here.

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::booking::extras::Extras;
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::contact::Contact;
use holdfast_api_types::hold::Names;
use holdfast_api_types::instant::Local;
use holdfast_api_types::language::Language;
use holdfast_api_types::money::Money;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::{Hold, Status, Terms};
use holdfast_engine::ids::{BookingId, HoldId, HotelId, UserId};

use super::calendar::Stay;
use super::letter::Event;
use super::page::{Page, Section};
use super::words::Words;
use super::{Mailer, account, rooms};
use crate::bookings::list::booked_nights;
use crate::bookings::view::booking_view;

impl Mailer {
    pub(super) fn about_booking(
        &self,
        id: BookingId,
        event: Event,
        owner: Option<UserId>,
    ) -> Option<Page> {
        let booking = self.app.reader().booking(id)?;
        let terms = &booking.terms;
        let personal = self.app.personal_of(&booking)?;
        let hotel = self.app.reader().hotel(terms.hotel)?;
        let names = Names::of(self.app.reader(), &hotel, terms);
        let view = booking_view(&booking, None, self.app.reason_of(&booking), &names);
        // The mail about its end says all that is still true.
        let has_ended = view.cancellation.is_some() || view.no_show.is_some();
        if has_ended && matches!(event, Event::Confirmed | Event::Changed | Event::Upgraded) {
            return None;
        }
        // It was undone before this mail was sent.
        if event == Event::NoShow && view.no_show.is_none() {
            return None;
        }
        let (to, words) = owner.map_or_else(|| self.guest_of(&booking), |id| self.recipient(id))?;
        let (title, text) = heading(words, event, owner.is_some());
        let name = words.name(&hotel.draft.name);
        let mut stay = self.stay_with_names(words, &hotel, terms, &personal.extras);
        stay.rows.insert(0, row(words.t("Reference"), view.reference.clone()));
        stay.rows.insert(1, row(words.t("Guest"), personal.guest.name));
        // The fee of a booking that has ended replaces those of its rooms.
        if !has_ended {
            stay.rows.extend(rooms::cancelled_rows(words, terms));
        }
        let extras = personal.extras;
        stay.rows.extend(extras.booker_name.map(|it| row(words.t("Booked by"), it)));
        stay.rows.extend(extras.arrival_time.map(|it| row(words.t("Time of arrival"), it)));
        let reach = contact(words, &hotel, &self.app.contact_of(&hotel));
        if let Some(requests) = personal.requests.filter(|it| owner.is_some() && !it.is_empty()) {
            // On one line, so that no part of it can pass for another row.
            let requests = requests.split_whitespace().collect::<Vec<_>>().join(" ");
            stay.rows.push(row(words.t("Requests"), requests));
        }
        let has_calendar = owner.is_none() && event != Event::NoShow;
        let calendar = self.settings.as_ref().filter(|_| has_calendar).map(|settings| {
            let stay = Stay {
                id,
                version: booking.version,
                changed_ms: booking.changed_ms,
                nights: (terms.check_in, terms.check_out),
                zone: names.zone.name(),
                hotel: &name,
                address: &words.name(&self.app.contact_of(&hotel).address),
                details: &reach.rows,
                organizer: settings.from.email.as_ref(),
                is_cancelled: event == Event::Cancelled,
            };
            stay.file()
        });
        let outlook = self.outlook(&booking, &hotel);
        let mut sections = vec![
            decision(words, event, &view),
            stay,
            price(words, &view),
            account::section(words, &booking, &outlook),
        ];
        sections.extend((!has_ended).then(|| policy(words, &view)));
        sections.extend(owner.is_none().then_some(reach));
        sections.retain(|section| !section.rows.is_empty());
        let text = match owner {
            Some(_) => account::with_task(words, text, &outlook),
            None => text.to_owned(),
        };
        Some(Page {
            to,
            words,
            subject: format!("{title}: {name} ({})", view.reference),
            text,
            code: String::new(),
            sections,
            closing: closing(words, owner.is_some()),
            calendar,
        })
    }

    /// Whether the guest's key exists, and yet does not open the booking.
    pub(super) fn is_unreadable(&self, id: BookingId) -> bool {
        self.app.reader().booking(id).is_some_and(|booking| {
            self.app.has_key(id, &booking.guest) && self.app.personal_of(&booking).is_none()
        })
    }

    pub(super) fn about_offer(&self, id: HoldId, guest: UserId) -> Option<Page> {
        let is_open = |hold: &Hold| matches!(hold.status_at(self.app.now_ms()), Status::Active);
        let hold = self.app.reader().hold(id).filter(is_open)?;
        let (terms, (to, words)) = (&hold.terms, self.recipient(guest)?);
        let hotel = self.app.reader().hotel(terms.hotel)?;
        let mut stay = self.stay(words, &hotel, terms);
        let until = words.instant(Local::of(hold.expires_ms, &terms.zone(&hotel)));
        let total = words.money(&Money::new(terms.total, terms.currency));
        stay.rows.push(row(words.t("Total"), total));
        stay.rows.push(row(words.t("Held until"), until));
        let title = words.t("Rooms are available");
        let text = words
            .t("The rooms that you are waiting for are held for you. To get them, book this hold:");
        let closing = words.t("After that time, the rooms go to the next guest.");
        Some(Page {
            to,
            words,
            subject: format!("{title}: {}", words.name(&hotel.draft.name)),
            text: text.to_owned(),
            code: id.to_string(),
            sections: vec![stay],
            closing: closing.to_owned(),
            calendar: None,
        })
    }

    /// The guest's address and language; `None` without an address, and after an erasure.
    pub(super) fn guest_of(&self, booking: &Booking) -> Option<(String, Words)> {
        let personal = self.app.personal_of(booking)?;
        let language = if personal.reads_thai { Language::Th } else { Language::En };
        Some((personal.guest.email, Words(language))).filter(|(to, _)| !to.is_empty())
    }

    /// A user, or [a hotel](Self::owners), which reads the language of its first owner.
    pub(super) fn recipient(&self, user: UserId) -> Option<(String, Words)> {
        if let Some(hotel) = self.app.reader().hotel_by_id(HotelId(user.0)) {
            let owner = self.identity.mailed_owners(hotel.partner).next();
            let owner = owner.and_then(|id| self.identity.account(id).ok());
            let words = Words(owner.map_or(Language::Th, |it| it.profile.language));
            let to = self.app.contact_of(&hotel).email;
            return (!to.is_empty()).then_some((to, words));
        }
        let profile = self.identity.account(user).ok()?.profile;
        Some((profile.email, Words(profile.language)))
    }

    pub(super) fn stay(&self, words: Words, hotel: &Hotel, terms: &Terms) -> Section {
        self.stay_with_names(words, hotel, terms, &Extras::default())
    }

    fn stay_with_names(
        &self,
        words: Words,
        hotel: &Hotel,
        terms: &Terms,
        names: &Extras,
    ) -> Section {
        let draft = &hotel.draft;
        let mut rows = vec![
            row(words.t("Hotel"), words.name(&draft.name)),
            row(words.t("Check-in from"), words.at(terms.check_in.date(), draft.check_in_minute)),
            row(words.t("Check-out by"), words.at(terms.check_out.date(), draft.check_out_minute)),
            row(words.t("Nights"), booked_nights(terms).to_string()),
        ];
        rows.extend(rooms::rows(self.app.reader(), words, terms, names));
        Section { title: words.t("Stay"), rows }
    }
}

pub(super) fn row(name: &str, value: String) -> (String, String) {
    (name.to_owned(), value)
}

pub(super) fn closing(words: Words, is_for_hotel: bool) -> String {
    let closing = if is_for_hotel {
        words.t("You get this mail for your hotel.")
    } else {
        words.t("Please quote the reference when you contact the hotel.")
    };
    closing.to_owned()
}

/// How to find and reach the hotel. It has no rows if the hotel has said nothing of that.
fn contact(words: Words, hotel: &Hotel, contact: &Contact) -> Section {
    let address = words.name(&contact.address);
    let for_driver = contact.for_driver(hotel).filter(|_| address != contact.address.th);
    let rules = words.name(&contact.house_rules);
    let all = [
        (words.t("Address"), address),
        (words.t("For a taxi driver"), for_driver.unwrap_or_default()),
        (words.t("Phone"), contact.phone.clone()),
        (words.t("E-mail address"), contact.email.clone()),
        (
            words.t("House rules"),
            rules.lines().filter(|it| !it.is_empty()).collect::<Vec<_>>().join(" · "),
        ),
    ];
    let rows =
        all.into_iter().filter(|it| !it.1.is_empty()).map(|(label, value)| row(label, value));
    Section { title: words.t("Address and contact"), rows: rows.collect() }
}

/// The beginning of the subject, and the first sentence.
fn heading(words: Words, event: Event, is_for_hotel: bool) -> (&'static str, &'static str) {
    match (event, is_for_hotel) {
        (Event::Confirmed, false) => {
            (words.t("Booking confirmed"), words.t("Thank you. Your booking is confirmed."))
        }
        (Event::Confirmed, true) => {
            (words.t("New booking"), words.t("Your hotel has a new booking."))
        }
        (Event::Changed, _) => {
            (words.t("Booking changed"), words.t("This booking was changed. It is now as follows."))
        }
        (Event::Upgraded, _) => (
            words.t("Free upgrade"),
            words.t("Staff have upgraded a room at no charge. The booking's history shows who."),
        ),
        (Event::Cancelled, _) => {
            (words.t("Booking cancelled"), words.t("This booking was cancelled."))
        }
        (Event::NoShow, _) => (
            words.t("No-show"),
            words.t("The hotel reports that the guest did not arrive, so this booking has ended."),
        ),
    }
}

fn price(words: Words, view: &BookingView) -> Section {
    let amounts = &view.quote.amounts;
    let balance = view.balance.as_ref();
    let all = [
        (words.t("Rooms"), Some(&amounts.room)),
        (words.t("Service charge"), Some(&amounts.service_charge)),
        (words.t("VAT"), Some(&amounts.vat)),
        (words.t("Provincial fee"), Some(&amounts.provincial_fee)),
        (words.t("Total"), Some(&amounts.total)),
        (words.t("Discount, already deducted"), Some(&amounts.promo)),
        (words.t("Fee for changes"), balance.map(|it| &it.retained)),
    ];
    let rows = all.into_iter().filter_map(|(label, amount)| {
        let amount = amount.filter(|it| it.amount != 0 || label == words.t("Total"))?;
        Some(row(label, words.money(amount)))
    });
    Section { title: words.t("Price"), rows: rows.collect() }
}

/// Who asked for a change or an end, why, and what it costs. A confirmation has no such rows.
fn decision(words: Words, event: Event, view: &BookingView) -> Section {
    let title = match event {
        Event::Confirmed | Event::Changed | Event::Upgraded => words.t("Change"),
        Event::Cancelled => words.t("Cancellation"),
        Event::NoShow => words.t("No-show"),
    };
    let ended = view.cancellation.as_ref().or(view.no_show.as_ref());
    let change = view.change.as_ref().filter(|_| matches!(event, Event::Changed | Event::Upgraded));
    let (initiator, reason, waived) = match (ended, change) {
        (Some(it), _) => (it.initiated_by, &it.reason, &it.waived),
        (None, Some(it)) => (Some(it.initiated_by), &it.reason, &it.waived),
        (None, None) => return Section { title, rows: Vec::new() },
    };
    // Nobody asks for a no-show. Its first sentence says who reports it.
    let who = initiator.filter(|_| event != Event::NoShow).map(|initiator| match initiator {
        Initiator::Guest => words.t("the guest"),
        Initiator::Hotel => words.t("the hotel"),
        Initiator::Marketplace => words.t("the marketplace"),
    });
    let is_waived =
        waived.amount != 0 && !matches!(initiator, Some(Initiator::Hotel | Initiator::Marketplace));
    let all = [
        (words.t("Asked for by"), who.map(str::to_owned)),
        (words.t("Reason"), reason.clone()),
        (words.t("Fee"), ended.map(|it| words.money(&it.fee))),
        (words.t("Waived"), is_waived.then(|| words.money(waived))),
    ];
    let rows = all.into_iter().filter_map(|(label, value)| Some(row(label, value?)));
    Section { title, rows: rows.collect() }
}

fn policy(words: Words, view: &BookingView) -> Section {
    let deadlines = view.deadlines();
    let tiers = deadlines.iter().map(|tier| {
        (format!("{} {}", words.t("Until"), words.instant(tier.until.0)), words.money(&tier.fee))
    });
    let last = match deadlines[..] {
        [] => words.t("At any time"),
        _ => words.t("After that"),
    };
    let rows = tiers.chain([row(last, words.money(&view.policy.fee_after))]).collect();
    let title = words.t("Fee if cancelled (hotel time)");
    Section { title, rows }
}
