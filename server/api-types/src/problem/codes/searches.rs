//! Codes of reference rates and saved searches.

super::codes! {
    /// Reference rates and saved searches.
    SEARCHES:
    ["fx.file", 422] "Not a file of reference rates"
        "The body is not `eurofxref.csv` or the beginning of `eurofxref-hist.csv`, or is incomplete."
        "Download the ECB's file again, unpack it, and send it unchanged.";
    ["fx.rate", 422] "Invalid reference rate"
        "The rate is 0, has too many digits or is no plain decimal, or that of the base currency is not 1."
        "Send a string such as `37.683`.";
    ["saved_search.not_found", 404] "Saved search not found"
        "You have no saved search with this id."
        "Check the id with `GET /v1/me/saved-searches`.";
}
