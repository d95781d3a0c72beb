# Alerts for one cluster. `page` needs somebody now, `ticket` on the next working day.
# docs/operating/troubleshooting.md explains them; alerts.test.yml tests them.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoLeader
        expr: absent(holdfast_leads == 1 unless on (instance) holdfast_stuck == 1)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "No node leads with a quorum."
          guests: Guests can search, but cannot hold or book.
          action: Start the missing voters, and check the network between nodes.

      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          guests: Guests are not affected while a majority runs.
          action: Start the node, or replace it.

      - alert: HoldfastNodeStuck
        expr: holdfast_stuck == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot write, or its state is old."
          guests: Guests who reach it get errors or old prices.
          action: Run `holdfast health` there for the reason.

      - alert: HoldfastMemberSilent
        expr: holdfast_member_heard_seconds > 5 and on (instance) holdfast_leads == 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.node }} does not answer the leader."
          guests: Guests are not affected while a majority answers.
          action: Start the node, or check its network.

      - alert: HoldfastMemberBehind
        expr: holdfast_member_lag_entries > 10000 and on (instance) holdfast_leads == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.node }} is far behind the leader."
          guests: Guests who reach it see old availability.
          action: Check its disk and network.

      - alert: HoldfastFrequentElections
        expr: changes(holdfast_term[15m]) > 6
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} saw more than six elections in 15 minutes."
          guests: Each delays bookings by up to a second.
          action: Give the nodes more processor time or a better network.

      - alert: HoldfastServerErrors
        expr: |-
          sum by (instance) (rate(holdfast_http_requests_total{status=~"5.."}[5m]))
          / sum by (instance) (rate(holdfast_http_requests_total[5m])) > 0.01
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} fails more than 1 % of its requests."
          guests: Guests see errors.
          action: Run `holdfast admin inspect --since 10m`; `engine.busy` means that the node needs more processors.

      - alert: HoldfastSlowSearches
        expr: |-
          histogram_quantile(0.95, sum by (instance, le) (
            rate(holdfast_http_request_seconds_bucket{door="/v1/search"}[5m]))) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "One search in twenty takes over a second on {{ $labels.instance }}."
          guests: Guests wait for results.
          action: Add processors or a learner.

      - alert: HoldfastSlowBookings
        expr: |-
          histogram_quantile(0.95, sum by (instance, le) (
            rate(holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST"}[5m]))) > 2
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "One booking in twenty takes over two seconds on {{ $labels.instance }}."
          guests: Guests wait at checkout.
          action: Check the disks and the payment provider.

      - alert: HoldfastSlowDisk
        expr: histogram_quantile(0.99, rate(holdfast_log_sync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Syncs of the log take over 250 ms on {{ $labels.instance }}."
          guests: Holds and bookings slow down.
          action: Check the disk and what else uses it.

      - alert: HoldfastDiskFilling
        expr: predict_linear(holdfast_disk_free_bytes[1h], 6 * 3600) < 2^30
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} will have less than 1 GiB free within six hours."
          guests: Guests cannot book once a majority of the disks is full.
          action: Free space, or enlarge the disk.

      - alert: HoldfastCapacityFilling
        expr: holdfast_capacity_used / holdfast_capacity >= 0.8 and on (instance) holdfast_leads == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "At least 80 % of `capacity.{{ $labels.of }}` is in use."
          guests: Guests are not affected yet; at 100 %, requests that add such a record are refused.
          action: Check that the nodes have the memory, and raise that key on every voter.

      - alert: HoldfastClockWrong
        expr: holdfast_clock_alarm == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from log time."
          guests: Tokens and holds of guests may expire at the wrong time.
          action: Set the clock, and check its synchronisation.

      - alert: HoldfastInconsistentState
        expr: holdfast_invariant_refusals_total > 0
        labels: {severity: page}
        annotations:
          summary: "A command found an inconsistent state on {{ $labels.instance }}."
          guests: Guests of the affected hotel may be refused.
          action: Keep the log, run `holdfast admin verify`, and report the bug.

      - alert: HoldfastPanics
        expr: increase(holdfast_http_panics_total[30m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A request handler panicked on {{ $labels.instance }}."
          guests: That request got a 500; other guests are not affected.
          action: Report the bug with its log line.

      - alert: HoldfastOneAddressDominates
        expr: holdfast_http_address_alarm{listener="public"} == 1 or holdfast_http_address_rate_alarm == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "One address has half of the connections or requests of {{ $labels.instance }}."
          guests: Guests behind that address are refused.
          action: If the address in the log is your proxy, add it to `http.trusted_proxies`.

      - alert: HoldfastCertificateUnusable
        expr: holdfast_tls_reload_failing == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot use its new certificate."
          guests: Guests cannot connect once the old one expires.
          action: Correct the files that the log names.

      - alert: HoldfastCertificateExpiring
        expr: holdfast_certificate_expiry_seconds < 21 * 86400
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has a certificate in {{ $labels.of }} that expires within three weeks."
          guests: Once it has expired, guests or other nodes cannot connect.
          action: Renew the certificate.

      - alert: HoldfastFileDamaged
        expr: holdfast_files_damaged > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot replace a damaged file."
          guests: Guests who repeat old requests may get 503, and the node may not start again.
          action: Run `holdfast admin scrub`, which names the file, and check the disk.

      - alert: HoldfastJobDead
        expr: holdfast_job_dead == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has lost its job {{ $labels.name }}."
          guests: Guests may wait for payments or mails.
          action: Restart the node, and report the panic in its log.

      - alert: HoldfastLogLinesDropped
        expr: increase(holdfast_output_lines_dropped_total[1h]) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log lines."
          guests: Guests are not affected.
          action: Check the program or the disk that takes its standard error.

      - alert: HoldfastUpgradeUnfinished
        expr: holdfast_version_in_force < holdfast_version_newest
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot activate its newer {{ $labels.of }}."
          guests: Guests are served by the older rules.
          action: Upgrade, start or remove the member that the leader logs.

      # A snapshot is due once the log has a sixteenth of its size. An entry counts as 64 bytes here.
      - alert: HoldfastSnapshotOld
        expr: |-
          holdfast_snapshot_age_seconds > 3 * 3600
          and holdfast_applied_index - holdfast_snapshot_index > clamp_min(holdfast_snapshot_bytes / 16 / 64, 1e6)
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has a long log and no recent snapshot."
          guests: Guests are not affected, but a restart takes longer.
          action: Run `holdfast admin snapshot`, which says why it fails.

      - alert: HoldfastBackupOld
        expr: holdfast_leads == 1 unless on (instance) holdfast_backup_age_seconds < 300
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The backup is over five minutes old, or there is none."
          guests: If all nodes were lost, guests would lose their newer bookings.
          action: Configure `[backup]`, or correct what `holdfast admin backup` reports.

      - alert: HoldfastBackupGap
        expr: increase(holdfast_backup_holes_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The backup has a gap."
          guests: Guests are not affected; states in the gap cannot be restored.
          action: Find out why the backup was behind.

      - alert: HoldfastMailPaused
        expr: holdfast_mails_paused == 1
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "No mail has gone out for a quarter of an hour."
          guests: Guests get no confirmations, and cannot reset their passwords.
          action: Read the reason in the leader's log, and check the mail server, its account and `[mail]`.

      - alert: HoldfastAuditIncomplete
        expr: holdfast_audit_missing_spans > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} lacks a part of the audit trail."
          guests: Guests are not affected.
          action: Start the other members, or remove dead ones.

      - alert: HoldfastEventsLate
        expr: holdfast_events_publish_lag_seconds > 300
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Events cannot be published to {{ $labels.target }}."
          guests: Guests are not affected; the consumers of events get them late.
          action: Read the cause in the leader's log, and check `[events]` and the node's permissions.

      - alert: HoldfastFeedReaderBehind
        expr: holdfast_feed_reader_lag_entries > 100000 and on (instance) holdfast_leads == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The reader {{ $labels.reader }} is far behind the change feed."
          guests: Guests are not affected; the feed and snapshots grow.
          action: Start it, or run `holdfast admin feed forget`.

      - alert: HoldfastMirrorFailing
        expr: holdfast_mirror_failing == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot reach or write the mirror."
          guests: Guests are not affected; reports from Postgres may be out of date.
          action: Run `holdfast admin mirror status` there for the reason.

      - alert: HoldfastMirrorBehind
        expr: holdfast_mirror_lag_seconds > 60 and on (instance) holdfast_leads == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The mirror is over a minute behind."
          guests: Guests are not affected; reports from Postgres are out of date.
          action: Run `holdfast admin mirror status`, and check the load and the locks in Postgres.

      - alert: HoldfastPaymentAccountRefused
        expr: increase(holdfast_payment_provider_errors_total{cause="account"}[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "The card provider refuses this deployment's account or key."
          guests: Guests cannot pay by card, and charges and refunds wait.
          action: Read the provider's code in the node's log, and check `payments.stripe.secret_key` and the account.

      - alert: HoldfastPaymentTokensUnknown
        expr: increase(holdfast_payment_provider_errors_total{cause="token"}[15m]) > 5
        labels: {severity: ticket}
        annotations:
          summary: "The card provider does not know the cards that clients send."
          guests: Guests of those clients cannot pay by card.
          action: Check that the clients' publishable key and `payments.stripe.secret_key` belong to one account.

      - alert: HoldfastPaymentsFailing
        expr: holdfast_payments_failing > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Captures, charges or refunds have had no result for a quarter of an hour."
          guests: Guests are charged or refunded late.
          action: Find the bookings in the leader's log, and check the payment provider.

      - alert: HoldfastPaymentsDiffer
        expr: holdfast_payment_differences > 0
        labels: {severity: ticket}
        annotations:
          summary: "The daily comparison has found payments or refunds that differ from Stripe's."
          guests: A guest may have paid without a booking, or lack a refund.
          action: List them with `GET /v1/admin/payments/differences`, and look at each in Stripe's dashboard.

      - alert: HoldfastProbeFailing
        expr: holdfast_probe_success == 0
        for: 150s
        labels: {severity: page}
        annotations:
          summary: "The probe has failed three times in a row."
          guests: Guests probably cannot search or hold either.
          action: Read its log, which names the step and the reason.

      - alert: HoldfastProbeMissing
        expr: absent(holdfast_probe_success)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "No probe reports."
          guests: An outage that only guests see would go unnoticed.
          action: Start `holdfast probe --listen`.
