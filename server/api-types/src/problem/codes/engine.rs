//! Codes of a node that cannot process a request at the moment.

super::codes! {
    /// Errors about the node itself.
    ENGINE:
    ["capacity.reached", 503] "The deployment is full"
        "The deployment has reached its limit for objects of this kind."
        "Remove what you no longer need, or ask the operator for a larger deployment.";
    ["capacity.share_reached", 409] "Limit reached"
        "A caller, a hotel or a room type has reached a limit; `cap` says which one, `limit` how many are allowed."
        "Remove what you no longer need, or ask the operator.";
    ["engine.busy", 503] "The node is overloaded"
        "The node's queue is full; nothing was changed."
        "Wait for the time in `Retry-After`, then retry.";
    ["engine.disk_full", 503] "The disks are full"
        "The disks of the deployment are full; nothing was changed."
        "Wait for the time in `Retry-After`, then retry; the operator has been alerted.";
    ["engine.no_leader", 503] "No leader available"
        "The cluster has no leader, or this node cannot reach it; nothing was changed."
        "Wait for the time in `Retry-After`, then retry on any node.";
    ["engine.not_configured", 503] "The node is not set up yet"
        "The deployment has no settings yet, because it was started for the first time."
        "Wait for the time in `Retry-After`, then retry.";
    ["engine.outcome_unknown", 503] "Outcome unknown"
        "The connection to the leader broke before it answered; the request may have taken effect."
        "Retry with the same `Idempotency-Key`. If you sent no key, read the current state first.";
    ["engine.stopping", 503] "The node is stopping"
        "The node is shutting down; nothing was changed."
        "Retry on any node.";
    ["engine.upgrading", 503] "The cluster is being upgraded"
        "The request needs rules that not all nodes have yet; nothing was changed."
        "Retry when the operator has upgraded every node.";
    ["idempotency.share_reached", 429] "Too many idempotency keys"
        "The number of stored idempotency keys of this caller has reached its limit."
        "Wait until the oldest keys expire, which takes a day at most.";
    ["internal.invariant", 500] "Internal error"
        "An internal error occurred; the operator's log has the details."
        "Quote `trace_id` when you report it.";
}
