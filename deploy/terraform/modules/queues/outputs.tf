output "imports" {
  value = { arn = aws_sqs_queue.imports.arn, url = aws_sqs_queue.imports.url }

  # S3 refuses a notification to a queue that it cannot write to yet.
  depends_on = [aws_sqs_queue_policy.imports]
}

output "bus" {
  value      = { arn = aws_cloudwatch_event_bus.this.arn, name = aws_cloudwatch_event_bus.this.name }
  depends_on = [aws_cloudwatch_event_target.queue]
}

output "events_url" {
  value = aws_sqs_queue.events.url
}

output "dead_letters" {
  value = aws_sqs_queue.dead_letters.name
}
