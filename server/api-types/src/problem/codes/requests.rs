//! Codes of requests that were refused before any handler saw them: format, authentication,
//! preconditions.

super::codes! {
    /// What is wrong with a request, whatever its operation.
    REQUESTS:
    ["ari.too_many_streams", 429] "Too many bulk streams are open"
        "The organisation has reached its limit of open bulk streams."
        "Close a stream, or send more lines through the open ones.";
    ["auth.audience", 401] "Wrong token audience"
        "The token's `aud` does not name this deployment."
        "Get a token that was issued for this deployment.";
    ["auth.critical", 401] "Unsupported token extension"
        "The token's header has `crit` extensions, which are not supported."
        "Get a token without `crit`.";
    ["auth.expired", 401] "The token has expired"
        "The token's `exp` is in the past."
        "Get a new token, then retry.";
    ["auth.forbidden", 403] "Forbidden for this role"
        "The token is valid, but its role, or the scopes of an API key, do not allow this operation."
        "Use a token with the role or scope that `detail` names.";
    ["auth.invalid", 401] "Invalid token"
        "The `Authorization` header or its token is malformed, cannot be verified, or is not valid here."
        "Send one header `Authorization: Bearer <token>` with a token issued for this deployment.";
    ["auth.issuer_unavailable", 503] "The token's issuer cannot be reached"
        "The node does not know the token's key, and cannot fetch the keys of the external issuer."
        "Keep the token. Wait for the time in `Retry-After`, then retry.";
    ["auth.missing", 401] "A token is required"
        "The operation requires authentication, and the request has no token."
        "Send `Authorization: Bearer <token>`.";
    ["auth.no_role", 403] "The token has no role here"
        "The external issuer's token is valid, but names no group with a role, or no organisation for a partner."
        "Ask the issuer's administrator to add it, then get a new token.";
    ["auth.not_yet_valid", 401] "The token is not valid yet"
        "The token's `nbf` is in the future."
        "Wait until then, or correct the issuer's clock.";
    ["auth.unknown_key", 401] "Unknown signing key"
        "The token's `kid` is not a key of this deployment."
        "Get a new token.";
    ["engine.age", 400] "Invalid Max-Engine-Age"
        "`Max-Engine-Age` is not a whole number of milliseconds."
        "Send a whole number, or remove the header.";
    ["engine.behind", 503] "This node is behind"
        "The node does not have the state that `Min-Engine-Index` or `Max-Engine-Age` requires."
        "Wait for the time in `Retry-After`, or use another node.";
    ["engine.position", 400] "Invalid Min-Engine-Index"
        "`Min-Engine-Index` is not the `Engine-Index` of an earlier reply."
        "Send the `Engine-Index` of an earlier reply unchanged, or remove the header.";
    ["engine.read", 400] "Invalid Engine-Read"
        "`Engine-Read` has a value other than `linearizable`."
        "Send `linearizable`, or remove the header.";
    ["events.gone", 410] "The events are no longer kept"
        "The position is older than the oldest event at this node, or from before a restore."
        "Read the current state again, and continue after `oldest`.";
    ["events.too_many", 429] "Too many requests wait for events"
        "An organisation has reached its limit of long polls, or an address its limit of availability streams."
        "Close one of them. One long poll can serve all hotels of an organisation.";
    ["idempotency.capacity", 503] "Idempotency key storage is full"
        "The deployment cannot store more idempotency keys."
        "Wait for the time in `Retry-After`, then retry with the same key.";
    ["idempotency.in_flight", 429] "Too many requests with keys in flight"
        "The caller has too many requests with an `Idempotency-Key` in flight."
        "Wait for one of them to finish, then retry.";
    ["idempotency.in_progress", 409] "The first request with this key is still in progress"
        "Another request with the same key has not been answered yet."
        "Wait for the time in `Retry-After`, then send the same request again.";
    ["idempotency.invalid", 400] "Invalid Idempotency-Key"
        "The key is empty, too long, sent twice, or not printable ASCII."
        "Send one header of 1 to 255 printable ASCII characters, such as a UUID.";
    ["idempotency.key_reused", 422] "The key was used for another request"
        "An earlier request with this key had different content."
        "Use a new key for every new request; retry a request with the same key and content.";
    ["idempotency.missing", 400] "An Idempotency-Key is required"
        "The operation changes data, and the request has no `Idempotency-Key`."
        "Send a key, and reuse it whenever you retry this request.";
    ["precondition.failed", 412] "It has changed since you read it"
        "`If-Match` does not match the current version."
        "Read it again, reapply your change, and send the new `ETag`.";
    ["precondition.required", 428] "An If-Match header is required"
        "The operation changes an existing object, and the request does not say which version it is based on."
        "Send `If-Match` with the `ETag` from when you read it.";
    ["rate.exceeded", 429] "Too many requests"
        "The request rate is above a limit; `policy` names the limit."
        "Wait for the time in `Retry-After`, then retry; `RateLimit` shows the remaining quota.";
    ["request.content_encoding", 415] "Unsupported content encoding"
        "The operation does not support this `Content-Encoding`."
        "Send the body uncompressed; only bulk streams may use gzip or zstd.";
    ["request.body_timeout", 408] "Timeout while reading the body"
        "The body arrived too slowly, or not completely."
        "Retry over a faster connection; use the same `Idempotency-Key` if you sent one.";
    ["request.framing", 400] "Invalid transfer encoding"
        "`Transfer-Encoding` has a value other than a single `chunked`."
        "Send `chunked` once, or a `Content-Length`.";
    ["request.head_timeout", 408] "Timeout while reading the headers"
        "The connection was open, but the request's headers did not arrive completely in time."
        "Send the headers without delay; connect only when you have a request to send.";
    ["request.head_too_large", 431] "Too many headers"
        "The request has more header lines than allowed."
        "Send fewer headers.";
    ["request.host", 400] "Invalid Host header"
        "`Host` is missing, malformed, sent twice, or differs from the authority."
        "Send one `Host` with a name or an address and an optional port.";
    ["request.invalid", 400, 422] "Invalid fields"
        "Several fields are invalid, or the request as a whole exceeds what can be stored."
        "Correct every field that `errors` names.";
    ["request.malformed", 400] "Invalid JSON"
        "The body is not valid JSON, or is incomplete."
        "Send one complete JSON object in UTF-8.";
    ["request.media_type", 415] "Unsupported media type"
        "`Content-Type` is missing, or the operation does not support it."
        "Send the type that the operation's description names.";
    ["request.misdirected", 421] "Unknown host name"
        "`Host` is not a known name of the operations listener."
        "Use its address, or add the name to `ops.hosts`.";
    ["request.path", 400] "Invalid path"
        "The path has invalid percent-encoding or is not valid text."
        "Send percent-encoded UTF-8 without control characters.";
    ["request.timeout", 504] "Timeout"
        "The node did not finish in time; the request may have taken effect."
        "Retry with the same `Idempotency-Key` to get the outcome.";
    ["request.too_large", 413] "The request is too large"
        "The body, or the change it requests, exceeds a limit."
        "Split the request; docs/reference/LIMITS.md lists the limits.";
    ["route.method_not_allowed", 405] "Method not allowed"
        "The path exists, but not with this method."
        "Use a method from the `Allow` header.";
    ["route.not_found", 404] "Not found"
        "No operation has this path."
        "See the API description at `/docs`.";
}
