//! Codes of receipts.

super::codes! {
    /// Receipts.
    RECEIPTS:
    ["receipt.limit", 409] "No further receipt"
        "The booking has reached its limit of receipts, or is older than receipts are kept."
        "Use one of its receipts, or issue the document in the hotel's own books.";
    ["receipt.no_rate", 409] "No rate for a tax invoice"
        "A tax invoice in another currency also shows baht, and the reference rates lack one of the two."
        "An admin sets them with `PUT /v1/admin/fx`. A buyer without an address gets a plain receipt.";
    ["receipt.not_found", 404] "Receipt not found"
        "There is no receipt with this id that you may see, or it is no longer kept."
        "Check the id with `GET /v1/bookings/{id}/receipts`.";
    ["receipt.nothing_new", 409] "Nothing to issue a receipt for"
        "The booking's valid receipts state all the money that the hotel has received and keeps."
        "Read them with `GET /v1/bookings/{id}/receipts`. To correct one, void it first.";
    ["receipt.voided", 409] "A receipt was voided"
        "Only the hotel replaces a voided receipt."
        "Ask the hotel.";
}
