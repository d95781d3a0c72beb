//! How a hotel is paid: its PromptPay payee, when the balance after a deposit is charged, and whether
//! guests may pay at its desk.
//!
//! **Invariant:** settings count only for the partner that they were made under, so a hotel that
//! changes hands does not go on paying its former owner.

use holdfast_api_types::error::Error;
use holdfast_api_types::payment::payee::Payee;
use holdfast_api_types::payment::{PaymentSettingsDraft, PaymentSettingsView};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::{HotelId, PartnerId};
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Feature, Night};

use super::view::payment_settings_view;
use crate::app::{App, Done, OnBehalfOf};
use crate::catalogue::check_version;
use crate::registry::{Row, Table};

/// Stored by the hotel's id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// 1 until they are first changed.
    pub version: u32,
    partner: PartnerId,
    pub promptpay: Option<Payee>,
    /// The rest of the total is charged this many days before check-in; `None`: paid at the hotel.
    pub balance_days: Option<u16>,
    /// Needs [`Feature::PaymentClaims`].
    pub pay_at_hotel: bool,
}

holdfast_engine::stored!(Settings { version, partner } tagged { 1 => pay_at_hotel } { promptpay, balance_days });

impl Row for Settings {
    type Id = HotelId;
    const TABLE: Table = Table::PaymentSettings;
}

impl Settings {
    fn of(hotel: &Hotel, stored: Option<Self>) -> Self {
        let version = stored.as_ref().map_or(1, |stored| stored.version);
        let none = Self {
            version,
            partner: hotel.partner,
            promptpay: None,
            balance_days: None,
            pay_at_hotel: false,
        };
        stored.filter(|stored| stored.partner == hotel.partner).unwrap_or(none)
    }

    /// For the audit trail. A payee may be somebody's telephone number, so only its end is shown.
    fn audit_text(&self) -> String {
        let payee = self.promptpay.as_ref().map(Payee::as_str);
        let payee = payee.and_then(|it| it.get(it.len().saturating_sub(4)..)).unwrap_or("none");
        let days = self.balance_days.map_or_else(|| "none".to_owned(), |days| days.to_string());
        let at_hotel = if self.pay_at_hotel { ", pay_at_hotel: true" } else { "" };
        format!("promptpay: {payee}, balance_days: {days}{at_hotel}")
    }
}

impl App {
    pub fn payment_settings(&self, hotel: &Hotel) -> Result<Settings, Error> {
        Ok(Settings::of(hotel, self.row(hotel.id)?))
    }

    /// The hotel's `balance_days`, if the stay has a balance.
    pub(crate) fn balance_days(&self, hotel: &Hotel, terms: &Terms) -> Result<Option<u16>, Error> {
        if terms.deposit_due() == terms.total {
            return Ok(None);
        }
        Ok(self.payment_settings(hotel)?.balance_days)
    }

    /// When the balance would be charged if the stay were booked by card now.
    pub fn balance_due_on(&self, hotel: &Hotel, terms: &Terms) -> Result<Option<Night>, Error> {
        Ok(self.balance_days(hotel, terms)?.map(|days| terms.check_in.minus(days)))
    }
}

impl OnBehalfOf<'_> {
    /// For those who manage the hotel.
    pub fn read_payment_settings(self, hotel: HotelId) -> Result<PaymentSettingsView, Error> {
        let hotel = self.own_hotel(hotel)?;
        Ok(payment_settings_view(&self.app.payment_settings(&hotel)?))
    }

    /// Bookings and codes that exist keep what they were made with.
    pub async fn set_payment_settings(
        self,
        hotel: HotelId,
        version: Option<u32>,
        draft: &PaymentSettingsDraft,
    ) -> Result<Done<PaymentSettingsView>, Error> {
        if draft.pay_at_hotel == Some(true) {
            self.app.require(Feature::PaymentClaims)?;
        }
        let changed = self.app.transact(|transaction| {
            transaction.by_caller(self.principal)?;
            let hotel = self.own_hotel(hotel)?;
            let before = Settings::of(&hotel, transaction.get(hotel.id)?);
            check_version(version, before.version)?;
            let after = Settings {
                version: before.version + 1,
                partner: hotel.partner,
                promptpay: draft.promptpay.clone(),
                balance_days: draft.balance_days,
                pay_at_hotel: draft.pay_at_hotel.unwrap_or(before.pay_at_hotel),
            };
            transaction.put(hotel.id, &after);
            let note = Note::new(Topic::Payment, &hotel.id, "configured").of(hotel.partner);
            let note = note.changed(&before.audit_text(), &after.audit_text());
            transaction.note(Note { hotel: Some(hotel.id), ..note });
            Ok(payment_settings_view(&after))
        });
        changed.await
    }
}
