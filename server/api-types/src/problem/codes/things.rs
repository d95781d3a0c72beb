//! Codes of business refusals: holds, bookings, stays, prices, promotions, and blockers.

super::codes! {
    /// Why an operation was refused.
    THINGS:
    ["block.not_found", 404] "Block not found"
        "No block has this id, or it belongs to another partner."
        "Check the id; `/v1/hotels/{id}/blocks` lists the blocks of a hotel.";
    ["block.state", 409] "Not possible in the block's state"
        "The block is tentative or released, and this request needs a definite block."
        "Make the block definite, or remove it from the request.";
    ["booking.dates_fixed", 409] "The dates can no longer be moved"
        "The room's plan lets a guest move its dates only while cancelling is free."
        "Keep the dates, or ask the hotel, which can send `override_restrictions`.";
    ["booking.not_found", 404] "Booking not found"
        "No booking has this id, or it belongs to someone else."
        "Check the id and the token; `/v1/bookings` lists your bookings.";
    ["booking.state", 409] "Not possible in the booking's state"
        "The booking was cancelled, has started or is over, or it is too early or too late for this request."
        "Read the booking, and check its `status` and dates.";
    ["booking.too_large", 409] "The booking has too many different rooms"
        "The change would exceed a booking's limit of lines, or of nights of rooms that differ."
        "Give the rooms the same dates and guests, or make a second booking.";
    ["calendar.history_gone", 410] "The history does not reach that far"
        "The moment, or the end of the first night, is before the oldest change that is kept; `detail` names that time."
        "Ask for a later moment, or for later nights.";
    ["calendar.refused", 409] "The calendar cannot take these values"
        "The values conflict with the hotel's present state, such as rooms that are sold; `detail` says whether a part was saved."
        "Read the inventory again, and send values that fit.";
    ["hold.already_confirmed", 409] "The hold is already a booking"
        "The hold was confirmed with another key; `booking_id` names the booking."
        "Read that booking; do not create another.";
    ["hold.confirming", 409] "Payment in progress"
        "Another request is confirming this hold."
        "Wait for the time in `Retry-After`, then read the hold.";
    ["hold.expired", 410] "The hold has expired"
        "The hold expired before this request was processed."
        "Create a new hold, or book with `revive` and `expected_total`.";
    ["hold.extension_limit", 409] "The hold cannot be extended again"
        "The hold has reached the maximum number of extensions or the maximum duration."
        "Book it, or create a new hold after it ends.";
    ["hold.not_confirming", 409] "No payment in progress"
        "The payment that this request refers to has already ended."
        "Read the hold, and continue according to its `status`.";
    ["hold.not_found", 404] "Hold not found"
        "No hold has this id, it belongs to someone else, or it ended long ago."
        "Check the id and the token, or create a new hold.";
    ["hold.quota_exceeded", 429] "Too many rooms on hold"
        "The guest has reached a limit on unpaid rooms; `cap` says which one, `limit` how much is allowed."
        "Book or release existing holds, wait until they expire, or pay for earlier changes.";
    ["hold.released", 409] "The hold was released"
        "The hold was released before this request was processed."
        "Create a new hold.";
    ["hold.waitlist_waiting", 409] "Other guests are waiting for these rooms"
        "A hold cannot be extended while the waitlist has guests for its rooms."
        "Book the hold before it expires.";
    ["hotel.currency_locked", 409] "The hotel's currency cannot be changed"
        "The hotel has prices, holds or bookings in its current currency; `detail` names them."
        "Remove them first, or create another hotel with the other currency.";
    ["hotel.incomplete", 409] "The hotel is not ready for sale"
        "The hotel has nothing to book, or its location does not match its province; `errors` lists what is missing."
        "Add what is missing, then submit or approve the hotel again.";
    ["hotel.not_found", 404] "Hotel not found"
        "No hotel has this id, it is not on sale, or it belongs to another partner."
        "Check the id and the token.";
    ["hotel.outside_province", 422] "The hotel is outside its province"
        "The location is too far from every known place in the province."
        "Correct `lat`, `lon` or `province`.";
    ["hotel.rate_plan_missing", 409] "No rate plan"
        "None of the hotel's room types has a rate plan."
        "Add a rate plan to a room type.";
    ["hotel.room_type_missing", 409] "No room type"
        "The hotel has no room type."
        "Add a room type with a rate plan.";
    ["hotel.state", 409] "Not possible in the hotel's state"
        "A draft can be submitted, a pending or suspended hotel approved, and a live or pending one suspended."
        "Read the hotel, and check its `status`.";
    ["hotel.zone_locked", 409] "The hotel's time zone cannot be changed"
        "The hotel has prices, holds or bookings that depend on its current time zone; `detail` names them."
        "Remove them first.";
    ["inventory.insufficient", 409] "Not enough rooms"
        "Some nights have fewer available rooms than requested; `blockers` lists every such night."
        "Choose one of the `nearest` stays, other dates or fewer rooms, or join the waitlist.";
    ["inventory.too_large", 422] "Too many rooms"
        "A night can have at most 4,095 rooms."
        "Request fewer rooms.";
    ["not_found", 404] "Not found"
        "Nothing has this name here, or it belongs to someone else."
        "Check the id and the token.";
    ["occupancy.too_many", 422] "Too many guests for the room"
        "The room type does not accept this many guests, or has no price for them."
        "Choose more rooms or another room type.";
    ["partner.not_found", 404] "Partner not found"
        "No partner has this id."
        "Check the id.";
    ["payment.declined", 402] "The payment was declined"
        "The provider declined the payment; the hold remains valid."
        "Book again with another payment token and a new `Idempotency-Key` before the hold expires.";
    ["payment.not_reversible", 409] "The step cannot be reversed"
        "There is no such step, a provider made it, it is reversed already, or money was returned because of it."
        "Read the booking's steps. Reverse the later refund first, or refund as goodwill.";
    ["payment.provider_unknown", 404] "Payment provider not found"
        "The deployment takes no webhooks from the provider in the path."
        "Check the path, `payments.providers` and the provider's `webhook_secret`.";
    ["payment.requires_action", 402] "The guest has to confirm the payment"
        "The guest has to enter their card or pass 3-D Secure at `redirect_url`; the rooms wait for 20 minutes."
        "Send the guest there. When they come to `payment.return_url`, repeat the request with the same `Idempotency-Key`.";
    ["payment.signature", 400] "Invalid signature"
        "The webhook's signature is wrong or missing, or its timestamp is more than five minutes away."
        "Check the signing secret and both clocks, and send the body unchanged.";
    ["payment.too_many_codes", 429] "Too many PromptPay codes"
        "The caller has asked for as many PromptPay codes as one day allows."
        "Pay by card, or wait as long as `Retry-After` says.";
    ["payment.too_many_failures", 429] "Too many payments have failed"
        "A guest's declined cards refuse another card. Declined cards and unpaid codes from one address refuse its new holds."
        "Pay in another way, use a verified account, or wait as long as `Retry-After` says.";
    ["payment.unavailable", 503] "Cards cannot be accepted now"
        "The provider refuses the deployment's account or key. Nothing was charged, and the hold remains valid."
        "Book with another method, or retry later. The operator has an alert.";
    ["payment.unknown", 504] "Payment status unknown"
        "The payment provider did not answer in time."
        "Retry with the same `Idempotency-Key`; otherwise the hold expires.";
    ["price.changed", 409] "The price has changed"
        "The total differs from `expected_total`; `quote` has the current price. Or the fee differs from `expected_fee`; `fee` has the current one."
        "Accept the new amount: send it as `expected_total` or `expected_fee`, with a new `Idempotency-Key`.";
    ["price.out_of_range", 422] "Price out of range"
        "A price, or the resulting total, is too large."
        "Send a smaller amount.";
    ["promo.code_taken", 409] "The promotion code is already in use"
        "The partner already has a promotion with this code."
        "Choose another code, or change the existing promotion.";
    ["promo.exhausted", 409] "The promotion is used up"
        "The promotion has reached its maximum number of uses or its budget."
        "Remove the code, or use another.";
    ["promo.not_valid", 409] "The promotion is not valid for this stay"
        "The promotion does not cover these stay dates or today's date; see `blockers`."
        "Change the stay, or remove the code.";
    ["promo.unknown", 422] "Unknown promotion code"
        "The hotel's partner has no promotion with this code."
        "Correct the code, or remove it.";
    ["promo_code.not_found", 404] "Promotion not found"
        "The partner has no promotion with this code."
        "Check the code; `/v1/promo-codes` lists your promotions.";
    ["province.not_found", 404] "Province not found"
        "The path contains neither a province code nor `country`."
        "Use an ISO 3166-2 code such as `TH-83`, or `country`.";
    ["rate.missing", 409] "Missing price"
        "The rate plan has no price for at least one night of the stay; see `blockers`."
        "Choose other dates or another rate plan.";
    ["rate_plan.cycle", 422] "Circular rate plan"
        "The rate plan would derive its prices from itself."
        "Choose a parent that does not derive from this rate plan.";
    ["rate_plan.not_found", 404] "Rate plan not found"
        "No rate plan has this id, or it was removed or belongs to another partner."
        "Check the id and the token.";
    ["rate_plan.parent_unknown", 422] "Unknown parent rate plan"
        "The hotel has no rate plan with the id in `derived_from`."
        "Name a rate plan of the same hotel.";
    ["rate_plan.too_deep", 422] "Too many levels of derived prices"
        "Prices can be derived through at most three levels."
        "Choose a parent with fewer levels above it.";
    ["reference.duplicate", 409] "This client_reference is already in use"
        "One of your holds or bookings has this reference; `link` names it."
        "Use that hold or booking, or choose another reference.";
    ["reference.limit", 409] "Too many client references"
        "The number of your stored references has reached its limit."
        "Leave out `client_reference`, or wait until older references expire.";
    ["room.not_found", 404] "Room not found"
        "The booking has no room with this number."
        "List the booking's rooms, which are numbered from 1.";
    ["room_type.not_found", 404, 422] "Room type not found"
        "No room type has this id, or it was removed or belongs to another partner."
        "Check the id and the token.";
    ["state.conflict", 409] "Id already in use"
        "The node chose an id for the new object that another one has; nothing was changed."
        "Send the request again with a new `Idempotency-Key`.";
    ["state.in_use", 409] "Still in use"
        "Bookings, holds or blocks still depend on this; `booking_ids` names the bookings."
        "Close it for sale, and remove it when they are over.";
    ["stay.beyond_horizon", 422] "Dates too far ahead"
        "The stay includes nights that cannot be sold yet."
        "Choose earlier dates.";
    ["stay.closed", 409] "Closed for these dates"
        "The hotel, room type or rate plan is closed on at least one night; see `blockers`."
        "Choose one of the `nearest` stays, or another room type or rate plan.";
    ["stay.in_past", 422] "Check-in is in the past"
        "Check-in is before today at the hotel."
        "Choose a later date.";
    ["stay.restricted", 409] "The stay violates a restriction"
        "The hotel restricts the length, arrival day or departure day of stays; see `blockers`."
        "Choose one of the `nearest` stays.";
    ["stay.too_long", 422] "The stay is too long"
        "The stay has more nights than the hotel allows."
        "Choose an earlier check-out.";
    ["stay.too_short", 422] "The stay has no nights"
        "Check-out is not after check-in."
        "Choose a later check-out.";
    ["waitlist.limit", 429] "Waitlist limit reached"
        "The guest has too many waitlist entries, or the hotel's waitlist is full."
        "Leave a waitlist that you no longer need, or try again later.";
    ["waitlist.not_found", 404] "Waitlist entry not found"
        "No waitlist entry has this id, or it belongs to someone else."
        "Check the id and the token.";
    ["waitlist.not_needed", 409] "Rooms are available"
        "The requested rooms can be held now."
        "Create a hold instead.";
    ["waitlist.state", 409] "The offer was already used"
        "The waitlist entry has become a booking."
        "Cancel the booking instead.";
}

super::codes! {
    /// Why a stay cannot be booked, by night and by where the restriction was set.
    BLOCKERS:
    ["block.insufficient"] "Not enough rooms left in the block"
        "The block has fewer rooms left on this night than requested."
        "Request fewer rooms, or create the hold without the block.";
    ["hold.share_exceeded"] "Limit per guest exceeded"
        "One guest may hold only part of the rooms available on this night."
        "Request fewer rooms.";
    ["hotel.not_live"] "The hotel is not on sale"
        "The hotel is a draft, waits for approval, or is suspended."
        "Choose another hotel.";
    ["inventory.insufficient"] "Not enough rooms"
        "Fewer rooms are available on this night than requested."
        "Choose other dates or fewer rooms, or join the waitlist.";
    ["occupancy.too_many"] "Too many guests for the room"
        "The room type does not accept this many guests, or has no price for them."
        "Choose more rooms or another room type.";
    ["promo.booking_window"] "The promotion is not valid today"
        "Today is outside the promotion's booking period."
        "Remove the code.";
    ["promo.min_nights"] "The promotion is for longer stays"
        "The stay has fewer nights than the promotion requires."
        "Extend the stay, or remove the code.";
    ["promo.money_exhausted"] "The promotion's budget is used up"
        "The rest of its budget does not cover this stay."
        "Remove the code.";
    ["promo.other_currency"] "The promotion is in another currency"
        "The hotel's currency differs from the promotion's."
        "Remove the code.";
    ["promo.other_hotel"] "The promotion is for other hotels"
        "The promotion does not include this hotel."
        "Remove the code.";
    ["promo.stay_window"] "The promotion is not valid on this night"
        "The night is outside the promotion's stay period."
        "Choose other dates, or remove the code.";
    ["promo.unknown"] "Unknown promotion code"
        "The hotel's partner has no promotion with this code."
        "Correct the code, or remove it.";
    ["promo.uses_exhausted"] "The promotion is used up"
        "The promotion has reached its maximum number of uses."
        "Remove the code.";
    ["rate.missing"] "No price"
        "The rate plan has no price on this night."
        "Choose another rate plan or other dates.";
    ["rate.present"] "Existing price"
        "This night has a price that depends on the currency or time zone to be changed."
        "Remove the price first.";
    ["rate_plan.amounts"] "The rate plan has amounts in the old currency"
        "Its penalties, deposits, price limits or occupancy prices are amounts in the old currency."
        "Remove them from the rate plan first.";
    ["stay.closed"] "Closed"
        "The hotel, the room type or the rate plan is closed on this night."
        "Choose other dates.";
    ["stay.closed_to_arrival"] "No arrivals on this day"
        "A stay cannot start on this day."
        "Arrive on another day.";
    ["stay.closed_to_departure"] "No departures on this day"
        "A stay cannot end on this day."
        "Depart on another day.";
    ["stay.cut_off"] "Sales have ended"
        "The cut-off time for this night has passed."
        "Choose later dates.";
    ["stay.max_advance"] "Too early to book"
        "This arrival day cannot be booked this early."
        "Try again later.";
    ["stay.max_stay_arrival"] "The stay is too long"
        "A stay that starts on this day may not have this many nights."
        "Shorten the stay.";
    ["stay.max_stay_through"] "The stay is too long"
        "A stay that includes this night may not have this many nights."
        "Shorten the stay.";
    ["stay.min_advance"] "Too late to book"
        "This arrival day can no longer be booked."
        "Choose a later arrival.";
    ["stay.min_stay_arrival"] "The stay is too short"
        "A stay that starts on this day needs more nights."
        "Extend the stay.";
    ["stay.min_stay_through"] "The stay is too short"
        "A stay that includes this night needs more nights."
        "Extend the stay.";
}
