output "topic_arn" {
  value = aws_sns_topic.this.arn
}

output "node_metrics" {
  description = "The metrics that the nodes' collectors must send."
  value       = concat([for alarm in local.node_alarms : alarm.metric], values(local.capacity_metrics))
}
