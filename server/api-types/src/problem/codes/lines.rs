//! Codes of lines of the bulk stream, and of why a stream ended.

super::codes! {
    /// Why a line was rejected, or why the stream ended early. A field of a line may also have the
    /// code of an invalid field.
    LINES:
    ["ari.advance_out_of_range"] "Advance days out of range"
        "`min_advance` or `max_advance` is not between 0 and 1,100."
        "Send a number of days from 0 to 1,100.";
    ["ari.blank_lines"] "Too many blank lines"
        "The stream contained too many consecutive blank lines and was ended."
        "Remove the blank lines, and continue after the source's last `seq`.";
    ["ari.contradiction"] "The line contradicts itself"
        "The line sets the same field twice to different values."
        "Set each field once.";
    ["ari.empty"] "The line is empty"
        "The line contains no value to write."
        "Send at least one value.";
    ["ari.empty_range"] "Empty date range"
        "`to` is before `from`."
        "Swap or correct the dates.";
    ["ari.gzip"] "The body cannot be decompressed"
        "The body is not valid gzip data; the stream was ended."
        "Continue after the source's last `seq`.";
    ["ari.idle"] "The stream was idle for too long"
        "No valid line arrived in time; the stream was ended."
        "Continue after the source's last `seq`.";
    ["ari.inflates_too_far"] "The compression ratio is too high"
        "The decompressed body is too many times larger than the compressed one; the stream was ended."
        "Send it uncompressed, and continue after the source's last `seq`.";
    ["ari.line_too_long"] "The line is too long"
        "The line exceeds the maximum number of bytes."
        "Split it into several lines.";
    ["ari.max_below_min"] "Maximum stay below minimum stay"
        "A maximum stay is below its minimum."
        "Raise the maximum, or clear the minimum.";
    ["ari.name_ambiguous"] "The name is not unique"
        "Several room types of the hotel, or rate plans of the room type, have this name or code."
        "Write the id, or give each its own code.";
    ["ari.name_mismatch"] "The name contradicts the id"
        "The line has the name of one hotel, room type or rate plan, and the id of another."
        "Correct the name or the id.";
    ["ari.no_line"] "No line found"
        "Too much data arrived without a complete, non-blank line; the stream was ended."
        "Send shorter lines, and continue after the source's last `seq`.";
    ["ari.no_weekday"] "No matching night"
        "The date range contains none of the given days of the week."
        "Extend the range, or add days.";
    ["ari.occupancy_invalid"] "Invalid occupancy prices"
        "The numbers of adults are not ascending from 1, or are too many."
        "Send at most 12 numbers of adults, in ascending order from 1.";
    ["ari.partial_line"] "Incomplete last line"
        "The body ended in the middle of a line, which was not applied."
        "Continue after the source's last `seq`.";
    ["ari.rate_plan_required"] "A rate plan is required"
        "Prices and stay restrictions belong to a rate plan, and the line names none; or it sets `closed` with a plan's name but without its id."
        "Name `rate_plan`.";
    ["ari.release_out_of_range"] "Cut-off out of range"
        "`release_days` or `release_time` is invalid."
        "Send 0 to 1,100 days and a time of day.";
    ["ari.room_type_required"] "A room type is required"
        "Without a room type, a line can only set `closed` for the hotel, and has no name of a room type or rate plan."
        "Name `room_type`.";
    ["ari.seq_required"] "A sequence number is required"
        "CSV without a column `seq` uses `allotment_delta`, which a retry would add again."
        "Number the rows, write `allotment`, or import the file.";
    ["ari.stay_limit_out_of_range"] "Stay limit out of range"
        "A stay limit is not between 0 and 62 nights."
        "Send a number of nights from 0 to 62; 0 means no limit.";
    ["ari.stopped"] "The stream was stopped"
        "A line was rejected, and the request set `stop_on_error`."
        "Correct the line, and continue after the source's last `seq`.";
    ["ari.version_required"] "A version is required"
        "`available` needs the inventory version it was calculated from."
        "Send `as_of_version`, or write `allotment`.";
    ["ari.version_stale"] "The inventory has changed"
        "Rooms were held, sold or released after the version that `available` was calculated from."
        "Read the inventory again and recalculate.";
    ["ari.version_unknown"] "Unknown version"
        "`as_of_version` is later than any version that exists."
        "Send the version that came with the inventory you read.";
    ["ari.zstd"] "The body cannot be decompressed"
        "The body is not valid zstd data, or its window exceeds 8 MiB; the stream was ended."
        "Compress at level 19 or lower without `--long`, and continue after the source's last `seq`.";
    ["auth.expired"] "The token has expired"
        "The token or API key has expired; the stream was ended."
        "Continue with another one after the source's last `seq`.";
    ["auth.revoked"] "The session or key has ended"
        "The session has ended or the API key was revoked; the stream was ended."
        "Continue with another token after the source's last `seq`.";
    ["auth.unknown_key"] "Unknown signing key"
        "The key that signed the token was revoked; the stream was ended."
        "Continue with another token after the source's last `seq`.";
    ["capacity.reached"] "The deployment is full"
        "The deployment has reached its limit for nights with restrictions."
        "Ask the operator for a larger deployment.";
    ["csv.ambiguous_header"] "The column has two meanings"
        "A column such as `Available Rooms` can be the allotment or what is left of it; no row was read."
        "Choose `allotment` or `available` for it, or rename it.";
    ["csv.currency_required"] "A currency is required"
        "A price is in major units, and neither its row nor the request names a currency."
        "Fill a column `currency`, or add `?currency=`.";
    ["csv.decimal_conflict"] "Numbers in two styles"
        "The numbers of a file contradict each other or the declared decimal mark; no row was written."
        "Write all numbers with one decimal mark, and declare that mark or none.";
    ["csv.duplicate_header"] "Duplicate column"
        "The header names a column twice; no row was read."
        "Remove one of the two columns.";
    ["csv.empty"] "The file is empty"
        "The file has no header."
        "Name the columns in the first row.";
    ["csv.grid"] "The grid cannot be read"
        "Nothing says whether the numbers of a grid are prices or rooms, its dates lack their year, or it has a column `seq`."
        "Add a column `Type`, write whole dates, or write a row for each range of nights.";
    ["csv.hidden"] "Hidden values were read"
        "A warning: values that are hidden or struck through are imported like all others."
        "Delete them, or add `columns=%23hidden:skip`.";
    ["csv.missing_header"] "A column is missing"
        "The header lacks the dates, or both `room_type` and `hotel`; no row was read."
        "Add the column that `pointer` names.";
    ["csv.number"] "Invalid number"
        "The cell is not a number, has the other decimal mark, or has too many decimal places."
        "Remove words from the cell, and round the number.";
    ["csv.price_units"] "Prices in two units"
        "The header has prices in both major and minor units; no row was read."
        "Keep either `price` or `price_minor`.";
    ["csv.quote"] "Misplaced quote"
        "A quoted cell is not closed, encloses what looks like rows, or has text after its closing quote."
        "Close the quote, and double the quotes within the cell.";
    ["csv.ragged_row"] "The row does not match the header"
        "The row has values beyond the header's columns, or is the last one and was cut short."
        "Quote cells that contain the separator.";
    ["csv.replaced"] "A row replaces another"
        "A warning: lower rows have other prices for all nights of this one."
        "Check their room types and dates, and delete the row that is wrong.";
    ["csv.sheets_overlap"] "Two sheets write the same night"
        "Two sheets have the same field for the same room type or rate plan on one night; no row was written."
        "Choose one sheet, or remove the rows from one of them.";
    ["csv.thousands_separator"] "Thousands separator in a number"
        "A number such as `1.500` can be read in two ways, or has a separator in the wrong place."
        "Declare the decimal mark, or format the column without thousands separators.";
    ["csv.unclear"] "The file has two readings"
        "A title, a remark, a sheet or a hidden value may change what the values mean."
        "Answer `understood.questions` with `columns`, or remove it from the file.";
    ["csv.unknown_header"] "Unknown column"
        "A column has an unknown heading, and may hold values; no row was read."
        "Choose what it means or to ignore it, or rename it.";
    ["csv.unknown_sheet"] "Unknown sheet"
        "The workbook has no sheet of the chosen name."
        "Choose one of its sheets, or none.";
    ["csv.unused"] "A text was not used"
        "A warning: a title, a footer or a remark has an amount, a date or a day that changes no value."
        "If it should change the calendar, write it as a row.";
    ["currency.mismatch"] "Wrong currency"
        "The line uses a different currency from the hotel."
        "Send prices in the hotel's currency.";
    ["date.ambiguous"] "Ambiguous date"
        "A date such as `01/04/2027` can be read in two ways."
        "Write `YYYY-MM-DD`, or add `?dates=dmy` or `?dates=mdy`.";
    ["date.invalid"] "Invalid date"
        "The text is not a calendar date, or uses the Buddhist era in JSON."
        "Send `YYYY-MM-DD` in the Gregorian calendar.";
    ["date.order_conflict"] "Dates in two orders"
        "The dates of a file contradict each other or the declared order; no row was written."
        "Write all dates in one order, and declare that order or none.";
    ["field.duplicate"] "Duplicate field"
        "The line contains the same field twice."
        "Send each field once.";
    ["field.invalid"] "Invalid value"
        "The value has the wrong type or format."
        "Send a value that matches the field's description.";
    ["field.missing"] "A field is missing"
        "A required field is missing."
        "Add the field that `pointer` names.";
    ["field.range"] "Value out of range"
        "The value is outside the allowed range."
        "Send a value within the limits that `detail` names.";
    ["field.unknown"] "Unknown field"
        "Lines have no field with this name."
        "Correct the name, or remove the field.";
    ["hotel.not_found"] "Hotel not found"
        "You have no hotel with this id, or the room type belongs to another hotel."
        "Check the id.";
    ["internal.invariant"] "Internal error"
        "An internal error occurred."
        "Quote the reply's `traceparent` when you report it.";
    ["inventory.below_promised"] "Allotment below committed rooms"
        "The allotment would be lower than the held and sold rooms, and `on_conflict` is `reject`."
        "Send a larger allotment, or another `on_conflict`.";
    ["inventory.below_zero"] "Number of rooms below 0"
        "The number of rooms would be negative."
        "Send a larger number.";
    ["inventory.too_large"] "Too many rooms"
        "A night can have at most 4,095 rooms, including overbooking."
        "Send a smaller number.";
    ["partner.suspended"] "The organisation is suspended"
        "An admin has suspended the organisation; the stream was ended."
        "Contact the marketplace.";
    ["price.out_of_range"] "Price out of range"
        "The price is negative or too large."
        "Send a price within the limits.";
    ["price.outside_bounds"] "Price outside the rate plan's limits"
        "The price is outside the limits that the rate plan sets."
        "Send another price, or change the rate plan's limits.";
    ["price.suspect"] "The price may be a mistake"
        "A warning: the price is zero, or more than three times above or below the one before."
        "If it is wrong, undo the import or restore the calendar.";
    ["rate.derived"] "The rate plan has derived prices"
        "The prices of this rate plan are derived from another one."
        "Write the prices of the parent rate plan.";
    ["rate_plan.not_found"] "Rate plan not found"
        "The room type has no rate plan with this id."
        "Check the id.";
    ["request.cut"] "The connection broke"
        "The connection broke before the request was complete; the stream was ended."
        "Continue after the source's last `seq`.";
    ["request.malformed"] "Invalid line"
        "The line is not a single JSON object."
        "Send one complete JSON object per line, in UTF-8.";
    ["request.too_large"] "The stream is too large"
        "The stream, or one of its lines, exceeds a limit."
        "Continue with a new request after the source's last `seq`.";
    ["room_type.not_found"] "Room type not found"
        "You have no room type with this id."
        "Check the id.";
    ["stay.beyond_horizon"] "Dates too far ahead"
        "The range ends after the last night that can be sold."
        "Choose an earlier `to`.";
    ["stay.in_past"] "Dates in the past"
        "The range begins before today at the hotel."
        "Choose a later `from`.";
    ["text.charset_conflict"] "The file has another encoding"
        "The text contradicts the declared encoding, or is in two encodings."
        "Declare another encoding or none, or save the file again as UTF-8.";
    ["text.not_utf8"] "The line is not UTF-8"
        "The line has bytes that are not valid UTF-8."
        "Convert UTF-16, TIS-620 or Windows-874 text first.";
    ["workbook.damaged"] "The workbook is damaged"
        "The file begins like a workbook, but is incomplete or malformed; no row was read."
        "Open it, save it again as `.xlsx`, and send that.";
    ["workbook.encrypted"] "The workbook has a password"
        "The file is encrypted; no row was read."
        "Save a copy without a password.";
    ["workbook.too_large"] "The workbook is too large"
        "The workbook exceeds a limit on its size, its cells, its text or its sheets; no row was read."
        "Split it, copy only the table into a new workbook, or send CSV.";
    ["workbook.unsupported"] "Not a workbook that can be read"
        "The file is of another kind, such as PDF, Word, Apple Numbers, `.xlsb`, a zip archive or a compressed workbook."
        "Save or export the table as `.xlsx` or CSV.";
}
