locals {
  latency = { for name, suffix in var.dimensions.groups :
    name => ["AWS/ApplicationELB", "TargetResponseTime", "LoadBalancer", var.dimensions.balancer, "TargetGroup", suffix]
  }

  charts = [
    {
      title                = "Availability in the chosen period, by the probe (aim: 0.999)"
      view                 = "singleValue"
      setPeriodToTimeRange = true
      metrics              = [[var.name, "probe_success", { stat = "Average" }]]
    },
    {
      title   = "Requests a minute"
      metrics = [["AWS/ApplicationELB", "RequestCount", "LoadBalancer", var.dimensions.balancer, { stat = "Sum" }]]
    },
    {
      title = "Errors in percent (aim: under 1)"
      metrics = concat(
        [[{ expression = local.error_share, label = "5xx" }]],
        [for id, metric in local.error_metrics : ["AWS/ApplicationELB", metric, "LoadBalancer", var.dimensions.balancer, { id = id, stat = "Sum", visible = false }]],
      )
    },
    {
      title   = "Search in seconds (aims: p50 0.3, p95 1)"
      metrics = [for pair in setproduct(["blue", "green"], ["p50", "p95"]) : flatten([local.latency[pair[0]], { stat = pair[1], label = join(" ", pair) }])]
    },
    {
      title   = "Booking in seconds (aim: p95 2)"
      metrics = [flatten([local.latency.bookings, { stat = "p95" }])]
    },
    {
      title   = "Age of the backup in seconds (aim: under 60)"
      metrics = [[var.name, "holdfast_backup_age_seconds", { stat = "Minimum" }]]
    },
    {
      title = "Nodes that are ready"
      metrics = [for name in ["voters", "blue", "green"] :
        ["AWS/ApplicationELB", "HealthyHostCount", "LoadBalancer", var.dimensions.balancer, "TargetGroup", var.dimensions.groups[name], { stat = "Minimum", label = name }]
      ]
    },
    {
      title = "Processor and memory, in percent of what a task reserves"
      metrics = [for pair in setproduct(["CPUUtilization", "MemoryUtilization"], ["voter-1", "voter-2", "voter-3", "learners"]) :
        ["AWS/ECS", pair[0], "ClusterName", var.name, "ServiceName", pair[1]]
      ]
    },
    {
      title   = "Work that waits"
      metrics = [for metric in ["holdfast_mails_paused", "holdfast_payments_failing", "holdfast_feed_reader_lag_entries"] : [var.name, metric, { stat = "Maximum" }]]
    },
  ]
}

resource "aws_cloudwatch_dashboard" "this" {
  dashboard_name = var.name

  dashboard_body = jsonencode({
    widgets = [for chart in local.charts : {
      type       = "metric"
      width      = 8
      height     = 6
      properties = merge({ region = var.account.region, period = 60 }, chart)
    }]
  })
}
