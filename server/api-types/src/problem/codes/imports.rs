//! Codes of imports and uploads.

super::codes! {
    /// Imports and uploads.
    IMPORTS:
    ["import.capacity", 503] "No room for another file"
        "The files of all partners together have reached their limit."
        "Wait for the time in `Retry-After`.";
    ["import.file_lost", 410] "The file is gone"
        "There is no intact copy of the file or the report."
        "If the import failed, import the lines after the first `counts.lines` as a new file.";
    ["import.hotel_changed", 409] "The hotel changed during the import"
        "The failure of an import that was interrupted, if changed names now give its table another meaning."
        "Import the lines after the first `counts.lines` as a new file.";
    ["import.not_found", 404] "Import not found"
        "Your organisation has no import with this id."
        "Check the id; an import is forgotten at most a week after its end.";
    ["import.rows_rejected", 422] "Some rows are rejected"
        "The failure of an import that writes all rows or none. It has written none."
        "Correct the rows in its report, and import the whole file again.";
    ["import.running", 409] "The import has not ended"
        "The report is written at the end."
        "Wait until the status is `done` or `failed`.";
    ["import.storage", 503] "The storage for files is unavailable"
        "The object store, or the disks of a majority of the nodes, cannot be used."
        "Send the request again later.";
    ["import.too_many", 429] "Too many files"
        "Your organisation has reached its limit of files, open uploads or downloads."
        "Wait until an import ends, or import what you have uploaded.";
    ["import.too_many_rows", 422] "Too many rows to write at once"
        "The failure of an import that writes all rows or none, if it exceeds their limits. It has written none."
        "Split the file, join equal nights into ranges, or import it without `all_or_none`.";
    ["upload.missing", 409] "Nothing was uploaded"
        "The upload exists, but its file has not arrived."
        "Send the file to `upload.url`, then import it.";
    ["upload.not_found", 404] "Upload not found"
        "The upload is unknown, expired, imported already, or another organisation's."
        "Ask for a new upload.";
    ["upload.size", 422] "The file has another size"
        "The file is not as long as `bytes` said."
        "Ask for an upload with the exact size.";
}
