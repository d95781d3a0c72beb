# `promtool test rules alerts.test.yml`. Each alert must fire for the instance `bad` and not for `good`.
rule_files: [alerts.yml]

tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="holdfast",instance="good"}', values: '1x90'}
      - {series: 'up{job="holdfast",instance="bad"}', values: '0x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastNodeDown", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_stuck{instance="good"}', values: '0x90'}
      - {series: 'holdfast_stuck{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastNodeStuck", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_member_heard_seconds{instance="good"}', values: '0.1x90'}
      - {series: 'holdfast_member_heard_seconds{instance="bad"}', values: '60x90'}
      - {series: 'holdfast_leads{instance="good"}', values: '1x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMemberSilent", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_member_lag_entries{instance="good"}', values: '100x90'}
      - {series: 'holdfast_member_lag_entries{instance="bad"}', values: '20000x90'}
      - {series: 'holdfast_leads{instance="good"}', values: '1x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMemberBehind", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_term{instance="good"}', values: '1x72 2 3 4x20'}
      - {series: 'holdfast_term{instance="bad"}', values: '1+1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastFrequentElections", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_http_requests_total{status="409",instance="good"}', values: '0+1000x90'}
      - {series: 'holdfast_http_requests_total{status="409",instance="bad"}', values: '0+1000x90'}
      - {series: 'holdfast_http_requests_total{status="503",instance="good"}', values: '0+5x90'}
      - {series: 'holdfast_http_requests_total{status="503",instance="bad"}', values: '0+20x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastServerErrors", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="0.01",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="0.01",instance="bad"}', values: '0+60x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="5",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="5",instance="bad"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="+Inf",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/search",le="+Inf",instance="bad"}', values: '0+600x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastSlowSearches", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="0.01",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="0.01",instance="bad"}', values: '0+60x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="5",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="5",instance="bad"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="+Inf",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_http_request_seconds_bucket{door="/v1/bookings",method="POST",le="+Inf",instance="bad"}', values: '0+600x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastSlowBookings", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_log_sync_seconds_bucket{le="0.01",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_log_sync_seconds_bucket{le="0.01",instance="bad"}', values: '0+60x90'}
      - {series: 'holdfast_log_sync_seconds_bucket{le="5",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_log_sync_seconds_bucket{le="5",instance="bad"}', values: '0+600x90'}
      - {series: 'holdfast_log_sync_seconds_bucket{le="+Inf",instance="good"}', values: '0+600x90'}
      - {series: 'holdfast_log_sync_seconds_bucket{le="+Inf",instance="bad"}', values: '0+600x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastSlowDisk", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_disk_free_bytes{instance="good"}', values: '20000000000-1000000x90'}
      - {series: 'holdfast_disk_free_bytes{instance="bad"}', values: '20000000000-100000000x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastDiskFilling", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_clock_alarm{instance="good"}', values: '0x90'}
      - {series: 'holdfast_clock_alarm{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastClockWrong", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_invariant_refusals_total{instance="good"}', values: '0x90'}
      - {series: 'holdfast_invariant_refusals_total{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastInconsistentState", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_http_panics_total{instance="good"}', values: '0 1x90'}
      - {series: 'holdfast_http_panics_total{instance="bad"}', values: '0x70 1x20'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastPanics", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_http_address_rate_alarm{instance="good"}', values: '0x90'}
      - {series: 'holdfast_http_address_rate_alarm{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastOneAddressDominates", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_tls_reload_failing{instance="good"}', values: '0x90'}
      - {series: 'holdfast_tls_reload_failing{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastCertificateUnusable", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_version_in_force{instance="good"}', values: '2x90'}
      - {series: 'holdfast_version_in_force{instance="bad"}', values: '1x90'}
      - {series: 'holdfast_version_newest{instance="good"}', values: '2x90'}
      - {series: 'holdfast_version_newest{instance="bad"}', values: '2x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastUpgradeUnfinished", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_snapshot_age_seconds{instance="good"}', values: '20000x90'}
      - {series: 'holdfast_snapshot_age_seconds{instance="bad"}', values: '20000x90'}
      - {series: 'holdfast_applied_index{instance="good"}', values: '20000x90'}
      - {series: 'holdfast_applied_index{instance="bad"}', values: '2000000x90'}
      - {series: 'holdfast_snapshot_index{instance="good"}', values: '1x90'}
      - {series: 'holdfast_snapshot_index{instance="bad"}', values: '1x90'}
      - {series: 'holdfast_snapshot_bytes{instance="good"}', values: '100000000x90'}
      - {series: 'holdfast_snapshot_bytes{instance="bad"}', values: '100000000x90'}
      - {series: 'holdfast_snapshot_age_seconds{instance="large"}', values: '20000x90'}
      - {series: 'holdfast_applied_index{instance="large"}', values: '2000000x90'}
      - {series: 'holdfast_snapshot_index{instance="large"}', values: '1x90'}
      - {series: 'holdfast_snapshot_bytes{instance="large"}', values: '10000000000x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastSnapshotOld", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_leads{instance="good"}', values: '1x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
      - {series: 'holdfast_backup_age_seconds{instance="good"}', values: '20x90'}
      - {series: 'holdfast_backup_age_seconds{instance="bad"}', values: '0+60x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastBackupOld", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_backup_holes_total{instance="good"}', values: '0x90'}
      - {series: 'holdfast_backup_holes_total{instance="bad"}', values: '0x70 1x20'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastBackupGap", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_mails_paused{instance="good"}', values: '0x75 1x15'}
      - {series: 'holdfast_mails_paused{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMailPaused", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_audit_missing_spans{instance="good"}', values: '0x90'}
      - {series: 'holdfast_audit_missing_spans{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastAuditIncomplete", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_events_publish_lag_seconds{instance="good"}', values: '2x90'}
      - {series: 'holdfast_events_publish_lag_seconds{instance="bad"}', values: '0+60x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastEventsLate", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_feed_reader_lag_entries{instance="good"}', values: '50x90'}
      - {series: 'holdfast_feed_reader_lag_entries{instance="bad"}', values: '200000x90'}
      - {series: 'holdfast_leads{instance="good"}', values: '1x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastFeedReaderBehind", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_mirror_failing{instance="good"}', values: '0x90'}
      - {series: 'holdfast_mirror_failing{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMirrorFailing", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_mirror_lag_seconds{instance="good"}', values: '3x90'}
      - {series: 'holdfast_mirror_lag_seconds{instance="bad"}', values: '120x90'}
      - {series: 'holdfast_leads{instance="good"}', values: '1x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMirrorBehind", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_payment_provider_errors_total{instance="good",cause="account"}', values: '1x90'}
      - {series: 'holdfast_payment_provider_errors_total{instance="good",cause="token"}', values: '0x75 1x15'}
      - {series: 'holdfast_payment_provider_errors_total{instance="bad",cause="account"}', values: '0x75 1x15'}
      - {series: 'holdfast_payment_provider_errors_total{instance="bad",cause="token"}', values: '0x75 9x15'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastPaymentAccountRefused", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="HoldfastPaymentTokensUnknown", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_payments_failing{instance="good"}', values: '0x70 1x20'}
      - {series: 'holdfast_payments_failing{instance="bad"}', values: '0x60 1x30'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastPaymentsFailing", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_payment_differences{instance="good"}', values: '1x60 0x30'}
      - {series: 'holdfast_payment_differences{instance="bad"}', values: '0x60 1x30'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastPaymentsDiffer", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_probe_success{instance="good"}', values: '1x78 0 0 1x9'}
      - {series: 'holdfast_probe_success{instance="bad"}', values: '1x70 0x20'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastProbeFailing", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  # A leader, one without a quorum, none.
  - interval: 1m
    input_series:
      - {series: 'holdfast_leads{instance="a"}', values: '1x20 0x10'}
      - {series: 'holdfast_stuck{instance="a"}', values: '0x10 1x9 0x10'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastNoLeader", alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="HoldfastNoLeader", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="HoldfastNoLeader", alertstate="firing"})
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_probe_success', values: '1x20'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastProbeMissing", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="HoldfastProbeMissing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 1}]

  # Each capacity is compared with its own use, and only the leader reports it.
  - interval: 1m
    input_series:
      - {series: 'holdfast_leads{instance="good"}', values: '0x90'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x90'}
      - {series: 'holdfast_capacity{instance="good",of="photos"}', values: '100x90'}
      - {series: 'holdfast_capacity_used{instance="good",of="photos"}', values: '80x90'}
      - {series: 'holdfast_capacity{instance="bad",of="photos"}', values: '100x90'}
      - {series: 'holdfast_capacity_used{instance="bad",of="photos"}', values: '80x90'}
      - {series: 'holdfast_capacity{instance="bad",of="hotels"}', values: '1000x90'}
      - {series: 'holdfast_capacity_used{instance="bad",of="hotels"}', values: '799x90'}
    promql_expr_test:
      - expr: count by (instance, of) (ALERTS{alertname="HoldfastCapacityFilling", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad",of="photos"}', value: 1}]

  # A former leader keeps its last values, and the leader has never written a backup.
  - interval: 1m
    input_series:
      - {series: 'holdfast_leads{instance="good"}', values: '0x20'}
      - {series: 'holdfast_leads{instance="bad"}', values: '1x20'}
      - {series: 'holdfast_member_heard_seconds{instance="good"}', values: '60x20'}
      - {series: 'holdfast_backup_age_seconds{instance="good"}', values: '900x20'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastMemberSilent", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="HoldfastBackupOld", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_certificate_expiry_seconds{instance="good"}', values: '9000000x90'}
      - {series: 'holdfast_certificate_expiry_seconds{instance="bad"}', values: '900000x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastCertificateExpiring", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_files_damaged{instance="good"}', values: '0x90'}
      - {series: 'holdfast_files_damaged{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastFileDamaged", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_job_dead{instance="good"}', values: '0x90'}
      - {series: 'holdfast_job_dead{instance="bad"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastJobDead", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'holdfast_output_lines_dropped_total{instance="good"}', values: '0x90'}
      - {series: 'holdfast_output_lines_dropped_total{instance="bad"}', values: '0+1x90'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HoldfastLogLinesDropped", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]
