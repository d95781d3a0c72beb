//! Offers: every room type and rate plan of a hotel for one stay, with its price or the reasons
//! against it.

use std::borrow::Cow;

use holdfast_api_types::error::Error;
use holdfast_api_types::error::refused::NearestStay;
use holdfast_api_types::explain::NearestView;
use holdfast_api_types::language::Language;
use holdfast_api_types::offer::{
    OfferView, Offered, OffersParams, OffersView, check_paging, sort_key,
};
use holdfast_api_types::page::encode_cursor;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::explain::{ExplainRequest, blockers_of_each};
use holdfast_engine::ids::HotelId;
use holdfast_engine::offers::{Offer, OfferState, Offers as Priced, OffersRequest, Product};
use holdfast_engine::{Night, Reader, stay};

use crate::app::App;

/// The offers of a hotel for one stay. They are priced page by page.
pub struct Offers<'a> {
    pub request: OffersRequest<'a>,
    /// Log time of the prices.
    pub now_ms: LogTimeMs,
    reader: &'a Reader,
    /// The hotel with the offerings of `products`.
    offered: Cow<'a, Hotel>,
    priced: Priced<'a>,
    /// By room type, then rate plan, the oldest first.
    products: Vec<Product>,
}

/// One page of offers.
pub struct OffersPage<'a> {
    pub items: Vec<(&'a Product, Offer)>,
    /// Whether there are more after this page.
    pub more: bool,
    /// The nearest stays that can be booked, if no offer is available on any page.
    pub nearest: Vec<NearestStay>,
}

impl App {
    /// One page of the offers of a hotel that the caller may see.
    pub fn list_offers(
        &self,
        principal: Option<&Principal>,
        id: HotelId,
        params: &OffersParams,
        language: Language,
    ) -> Result<OffersView, Error> {
        let (stay, party, code) = params.check()?;
        let (hotel, _) = self.visible_hotel(principal, id)?;
        let request = OffersRequest { hotel: &hotel, stay, party: &party, code: code.as_ref() };
        let offers = self.offers(principal, request)?;
        let (most, after) = check_paging(params.limit, params.cursor.as_deref())?;
        let key = |product: &Product| sort_key(product.0.ix, product.1.ix);
        let page = offers.page(most, |product| Some(key(product)) <= after);
        let last = page.items.last().filter(|_| page.more);
        let next_cursor = last.map(|(product, _)| encode_cursor(&key(product)));
        Ok(offers_view(&offers, &page, next_cursor, self.reader(), language))
    }

    /// See [`stay::time_of_sale`].
    pub(super) fn time_of_sale(
        &self,
        caller: Option<&Principal>,
        hotel: &Hotel,
        first: Night,
    ) -> LogTimeMs {
        let now = self.now_ms();
        caller.filter(|caller| caller.manages(hotel)).map_or(now, |staff| {
            stay::time_of_sale(self.reader(), hotel, self.on_behalf_of(staff).acting(), first, now)
        })
    }

    /// Those that the caller has a way to pay for. The hotel's own staff can book any.
    pub fn offers<'a>(
        &'a self,
        caller: Option<&Principal>,
        request: OffersRequest<'a>,
    ) -> Result<Offers<'a>, Error> {
        let mut offers = self.all_offers(caller, request)?;
        offers.offered = self.as_offered(caller, request.hotel);
        if let Cow::Owned(hotel) = &offers.offered {
            offers.products.retain(|(_, plan)| self.can_be_paid(hotel, plan));
        }
        Ok(offers)
    }

    /// Refuses dates that the hotel does not accept. Its own staff also get the running night.
    pub(crate) fn all_offers<'a>(
        &'a self,
        caller: Option<&Principal>,
        request: OffersRequest<'a>,
    ) -> Result<Offers<'a>, Error> {
        let reader = self.reader();
        let now_ms = self.time_of_sale(caller, request.hotel, request.stay.check_in);
        stay::check_dates(reader, request.hotel, request.stay, now_ms)
            .map_err(|refused| Error::judged(refused, reader))?;
        let products = reader.products_of(request.hotel);
        let priced = reader.offers(request, now_ms);
        Ok(Offers {
            request,
            now_ms,
            reader,
            offered: Cow::Borrowed(request.hotel),
            priced,
            products,
        })
    }
}

impl Offers<'_> {
    /// At most `most` offers, without the first ones that `is_before` the page.
    pub fn page(&self, most: usize, is_before: impl Fn(&Product) -> bool) -> OffersPage<'_> {
        let first = self.products.partition_point(is_before);
        let (before, rest) = self.products.split_at(first);
        let (shown, after) = rest.split_at(most.min(rest.len()));
        let offer = |product| self.priced.of(product);
        let is_available = |offer: &Offer| offer.state == OfferState::Available;
        let items: Vec<_> = shown.iter().map(|product| (product, offer(product))).collect();
        // Checks other pages only if this one has none.
        let finds_none = !items.iter().any(|(_, offer)| is_available(offer))
            && !before.iter().chain(after).any(|product| is_available(&offer(product)));
        let nearest = if finds_none { self.nearest() } else { Vec::new() };
        OffersPage { items, more: !after.is_empty(), nearest }
    }

    fn nearest(&self) -> Vec<NearestStay> {
        let OffersRequest { hotel, stay, party, code } = self.request;
        let request = ExplainRequest {
            hotel: hotel.ix,
            stay,
            party,
            room_type: None,
            rate_plan: None,
            promo: code,
        };
        let found =
            self.reader.explain_at(&self.offered, &request, self.now_ms).map(|found| found.nearest);
        let found = found.unwrap_or_default();
        found.iter().map(|one| NearestStay::of(one, hotel, self.reader)).collect()
    }
}

pub fn offers_view(
    offers: &Offers<'_>,
    page: &OffersPage<'_>,
    next_cursor: Option<String>,
    reader: &Reader,
    language: Language,
) -> OffersView {
    let OffersRequest { hotel, stay, party, .. } = offers.request;
    let named = blockers_of_each(page.items.len());
    let items = page.items.iter().map(|(product, offer)| {
        let about = Offered { hotel, product, stay, now: offers.now_ms, language };
        OfferView::of(offer, about, reader, named)
    });
    OffersView {
        hotel_id: hotel.id.to_string(),
        check_in: stay.check_in.to_string(),
        check_out: stay.check_out.to_string(),
        nights: stay.nights(),
        rooms: party.rooms(),
        items: items.collect(),
        next_cursor,
        nearest: page.nearest.iter().map(NearestView::from).collect(),
    }
}
