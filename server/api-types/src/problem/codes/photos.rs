//! Codes of photos.

super::codes! {
    /// Photos.
    PHOTOS:
    ["photo.limit", 409] "Too many photos"
        "The hotel has as many photos as it may. Open uploads count."
        "Delete one, then add the new one.";
    ["photo.not_found", 404] "Photo not found"
        "The photo is unknown, deleted or another organisation's, or its file is lost."
        "Read the hotel's photos again.";
    ["photo.range", 416] "Range outside the file"
        "`Range` names no byte of the photo's file."
        "Take the size from `Content-Range`.";
}
