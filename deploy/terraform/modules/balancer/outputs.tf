output "origin" {
  value      = { arn = aws_lb.this.arn, dns_name = aws_lb.this.dns_name }
  depends_on = [aws_lb_listener.https]
}

output "voter_groups" {
  value = [for name in ["voters", "bookings"] : aws_lb_target_group.this[name].arn]
}

output "learner_routing" {
  value = {
    blue  = aws_lb_target_group.this["blue"].arn
    green = aws_lb_target_group.this["green"].arn
    rule  = aws_lb_listener_rule.searches.arn
  }
}

output "dimensions" {
  description = "What CloudWatch calls the balancer and its groups."
  value = {
    balancer = aws_lb.this.arn_suffix
    groups   = { for name, group in aws_lb_target_group.this : name => group.arn_suffix }
  }
}
