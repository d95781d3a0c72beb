# Alarms for the service levels and for what threatens them. docs/operating/aws.md says what to do about each.

resource "aws_sns_topic" "this" {
  name              = var.name
  kms_master_key_id = var.key_arn
}

resource "aws_sns_topic_policy" "alarms" {
  arn = aws_sns_topic.this.arn

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "cloudwatch.amazonaws.com" }
      Action    = "sns:Publish"
      Resource  = aws_sns_topic.this.arn
      Condition = { StringEquals = { "aws:SourceAccount" = var.account.id } }
    }]
  })
}

resource "aws_sns_topic_subscription" "mail" {
  for_each  = var.alarm_emails
  topic_arn = aws_sns_topic.this.arn
  protocol  = "email"
  endpoint  = each.key
}

resource "aws_cloudwatch_log_metric_filter" "probe" {
  name           = "probe"
  log_group_name = var.log_groups.probe
  pattern        = "{ $.event = \"probe\" }"

  metric_transformation {
    namespace = var.name
    name      = "probe_success"
    value     = "$.success"
  }
}

locals {
  group = { for name, suffix in var.dimensions.groups : name => {
    namespace  = "AWS/ApplicationELB"
    dimensions = { LoadBalancer = var.dimensions.balancer, TargetGroup = suffix }
  } }

  # An alarm fires when its statistic is `above` or `below` the bound in each of so many minutes, or with `once` in any of them.
  # With `required`, a minute without data counts as bad. With `sparse`, it changes nothing.
  node_alarms = {
    no-leader    = { metric = "holdfast_leads", statistic = "Maximum", below = 1, minutes = 2, required = true }
    node-stuck   = { metric = "holdfast_stuck", statistic = "Maximum", above = 0, minutes = 3 }
    backup-old   = { metric = "holdfast_backup_age_seconds", statistic = "Minimum", above = 60, minutes = 3, required = true }
    disk-low     = { metric = "holdfast_disk_free_bytes", statistic = "Minimum", below = 4 * pow(2, 30), minutes = 5 }
    mirror-down  = { metric = "holdfast_mirror_failing", statistic = "Maximum", above = 0, minutes = 10 }
    mail-paused  = { metric = "holdfast_mails_paused", statistic = "Maximum", above = 0, minutes = 15 }
    money-waits  = { metric = "holdfast_payments_failing", statistic = "Maximum", above = 0, minutes = 15 }
    feed-behind  = { metric = "holdfast_feed_reader_lag_entries", statistic = "Maximum", above = 10000, minutes = 15 }
    inconsistent = { metric = "holdfast_invariant_refusals_total", statistic = "Maximum", above = 0, minutes = 1 }

    # The collector sends a counter's increase.
    backup-gap = { metric = "holdfast_backup_holes_total", statistic = "Maximum", above = 0, minutes = 60, once = true }
    payment-account = {
      metric    = "holdfast_payment_provider_errors_total", dimensions = { cause = "account" }
      statistic = "Maximum", above = 0, minutes = 15, once = true
    }
  }

  alarms = merge(
    local.node_alarms,
    {
      probe       = { metric = "probe_success", statistic = "Maximum", below = 1, minutes = 3, required = true }
      voter-down  = merge(local.group.voters, { metric = "HealthyHostCount", statistic = "Minimum", below = 3, minutes = 5, required = true })
      booking-p95 = merge(local.group.bookings, { metric = "TargetResponseTime", statistic = "p95", above = 2, minutes = 5 })
      import-dead = {
        namespace = "AWS/SQS", dimensions = { QueueName = var.dead_letters }
        metric    = "ApproximateNumberOfMessagesVisible", statistic = "Maximum", above = 0, minutes = 1
      }

      # These are rates of the whole account. SES reviews one at 5 % of bounces, or 0.1 % of complaints.
      mail-bounces    = { namespace = "AWS/SES", metric = "Reputation.BounceRate", statistic = "Maximum", above = 0.04, minutes = 1, sparse = true }
      mail-complaints = { namespace = "AWS/SES", metric = "Reputation.ComplaintRate", statistic = "Maximum", above = 0.0008, minutes = 1, sparse = true }

      database-full = {
        namespace = "AWS/RDS", dimensions = { DBInstanceIdentifier = var.name }
        metric    = "FreeStorageSpace", statistic = "Minimum", below = pow(2, 30), minutes = 10
      }
    },
    [for colour in ["blue", "green"] : {
      "search-p50-${colour}"   = merge(local.group[colour], { metric = "TargetResponseTime", statistic = "p50", above = 0.3, minutes = 5 })
      "search-p95-${colour}"   = merge(local.group[colour], { metric = "TargetResponseTime", statistic = "p95", above = 1, minutes = 5 })
      "learner-down-${colour}" = merge(local.group[colour], { metric = "UnHealthyHostCount", statistic = "Minimum", above = 0, minutes = 10 })
    }]...
  )

  # The keys of `[capacity]`.
  capacities = toset([
    "hotels", "room_types", "rate_plans", "dated_rules", "bookings", "references", "guests", "sources", "records",
    "receipts", "photos", "transfers", "checkouts", "webhooks", "saving_users", "price_watches",
  ])
  capacity_metrics = { used = "holdfast_capacity_used", capacity = "holdfast_capacity" }

  # The share of requests that a node or the balancer answered with 5xx, in percent.
  error_metrics = { requests = "RequestCount", nodes = "HTTPCode_Target_5XX_Count", balancer = "HTTPCode_ELB_5XX_Count" }
  error_share   = "100 * (FILL(nodes, 0) + FILL(balancer, 0)) / (FILL(requests, 0) + FILL(balancer, 0))"
}

resource "aws_cloudwatch_metric_alarm" "this" {
  for_each            = local.alarms
  alarm_name          = "${var.name}-${each.key}"
  alarm_description   = "See the runbook in docs/operating/aws.md."
  namespace           = try(each.value.namespace, var.name)
  dimensions          = try(each.value.dimensions, null)
  metric_name         = each.value.metric
  statistic           = startswith(each.value.statistic, "p") ? null : each.value.statistic
  extended_statistic  = startswith(each.value.statistic, "p") ? each.value.statistic : null
  comparison_operator = can(each.value.above) ? "GreaterThanThreshold" : "LessThanThreshold"
  threshold           = try(each.value.above, each.value.below)
  period              = 60
  evaluation_periods  = each.value.minutes
  datapoints_to_alarm = try(each.value.once, false) ? 1 : null
  treat_missing_data  = try(each.value.required, false) ? "breaching" : try(each.value.sparse, false) ? "ignore" : "notBreaching"
  alarm_actions       = [aws_sns_topic.this.arn]
  ok_actions          = [aws_sns_topic.this.arn]
}

resource "aws_cloudwatch_metric_alarm" "capacity" {
  for_each            = local.capacities
  alarm_name          = "${var.name}-capacity-${each.key}"
  alarm_description   = "See the runbook in docs/operating/aws.md."
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = 80
  evaluation_periods  = 15
  treat_missing_data  = "notBreaching"
  alarm_actions       = [aws_sns_topic.this.arn]
  ok_actions          = [aws_sns_topic.this.arn]

  metric_query {
    id          = "share"
    expression  = "100 * used / capacity"
    return_data = true
  }

  dynamic "metric_query" {
    for_each = local.capacity_metrics

    content {
      id = metric_query.key

      metric {
        namespace   = var.name
        metric_name = metric_query.value
        dimensions  = { of = each.key }
        stat        = "Maximum"
        period      = 60
      }
    }
  }
}

resource "aws_cloudwatch_metric_alarm" "errors" {
  alarm_name          = "${var.name}-errors"
  alarm_description   = "See the runbook in docs/operating/aws.md."
  comparison_operator = "GreaterThanThreshold"
  threshold           = 1
  evaluation_periods  = 3
  treat_missing_data  = "notBreaching"
  alarm_actions       = [aws_sns_topic.this.arn]
  ok_actions          = [aws_sns_topic.this.arn]

  metric_query {
    id          = "share"
    expression  = local.error_share
    return_data = true
  }

  dynamic "metric_query" {
    for_each = local.error_metrics

    content {
      id = metric_query.key

      metric {
        namespace   = "AWS/ApplicationELB"
        metric_name = metric_query.value
        dimensions  = { LoadBalancer = var.dimensions.balancer }
        stat        = "Sum"
        period      = 60
      }
    }
  }
}
