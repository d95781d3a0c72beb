//! Promotions: create, change, remove.

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::promo::PromoFields;
use holdfast_engine::command::{AddPromo, ChangePromo, RemovePromo};
use holdfast_engine::ids::{HotelIx, PartnerId, PromoId};
use holdfast_engine::promo::{Promo, PromoCode, PromoDraft};
use holdfast_engine::{Command, Idempotency, Outcome, Principal as EnginePrincipal, Verb};

use super::check_version;
use crate::app::{App, Applied, Done, OnBehalfOf};
use crate::idempotency::Begun;

/// The partner's promotion with this code.
pub fn named(app: &App, partner: PartnerId, code: &PromoCode) -> Result<Promo, Error> {
    app.reader().promo_named(partner, code).ok_or(Error::NotFound(Thing::PromoCode))
}

/// A promotion to create for a partner.
#[derive(Debug)]
pub struct NewPromo<'a> {
    pub partner: PartnerId,
    pub code: PromoCode,
    pub fields: &'a PromoFields,
}

impl OnBehalfOf<'_> {
    /// Creates a promotion for a partner that the caller acts for.
    pub async fn add_promo(
        self,
        new: NewPromo<'_>,
        key: Idempotency,
    ) -> Result<Done<Arc<Promo>>, Error> {
        let applied = match self.app.begin(key)? {
            Begun::Stored(applied) => applied,
            Begun::First(_claim) => {
                let NewPromo { partner, code, fields } = new;
                let principal = self.acting();
                if principal == EnginePrincipal::Partner(partner.0) {
                    self.make_known(partner).await?;
                }
                let draft = resolve_promo(fields, self.app, partner)?;
                // A partner's promotions are in the partner's Raft group.
                let id = PromoId(self.app.mint(partner.group()));
                let verb = Verb::AddPromo(AddPromo { id, partner, principal, code, draft });
                self.app.submit(Command::keyed(key, verb), None).await?
            }
        };
        promo(applied)
    }

    /// Changes a promotion that the caller has found; `version` must match.
    pub async fn change_promo(
        self,
        found: &Promo,
        version: Option<u32>,
        fields: &PromoFields,
    ) -> Result<Done<Arc<Promo>>, Error> {
        let draft = resolve_promo(fields, self.app, found.partner)?;
        let (partner, code, principal) = (found.partner, found.code.clone(), self.acting());
        let verb = Verb::ChangePromo(ChangePromo { partner, code, principal, version, draft });
        promo(self.app.submit(Command::plain(verb), None).await?)
    }

    /// Removes a promotion; its code can be used again.
    pub async fn remove_promo(
        self,
        found: &Promo,
        version: Option<u32>,
    ) -> Result<Done<Arc<Promo>>, Error> {
        check_version(version, found.version)?;
        let (partner, code, principal) = (found.partner, found.code.clone(), self.acting());
        let verb = Verb::RemovePromo(RemovePromo { partner, code, principal, version });
        promo(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn promo(applied: Applied) -> Result<Done<Arc<Promo>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::Promo(promo) => Ok(promo),
        other => Err(other),
    })
}

fn resolve_promo(fields: &PromoFields, app: &App, partner: PartnerId) -> Result<PromoDraft, Error> {
    let own = |id: &Option<_>| {
        let found = id.and_then(|id| app.reader().hotel_by_id(id));
        let found = found.filter(|hotel| hotel.partner == partner);
        found.map(|hotel| hotel.ix).ok_or(Error::NotFound(Thing::Hotel))
    };
    let mut hotels: Vec<HotelIx> = fields.hotels.iter().map(own).collect::<Result<_, _>>()?;
    hotels.sort_unstable();
    hotels.dedup();
    let PromoFields { discount, currency, booking, stay, min_nights, .. } = *fields;
    let (uses_max, money_max) = (fields.uses_max, fields.money_max);
    Ok(PromoDraft { discount, currency, booking, stay, min_nights, hotels, uses_max, money_max })
}
