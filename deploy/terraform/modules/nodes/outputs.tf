output "rollout" {
  value = {
    cluster = var.cluster
    voters = [for slot, service in aws_ecs_service.voter : {
      slot            = tonumber(slot)
      service         = service.name
      task_definition = aws_ecs_task_definition.voter[slot].arn
    }]
    learners              = { service = aws_ecs_service.learners.name, task_definition = aws_ecs_task_definition.learner.arn }
    admin_task_definition = aws_ecs_task_definition.admin.arn
    probe_task_definition = aws_ecs_task_definition.probe.arn
  }
}

output "log_groups" {
  value = { for name, group in aws_cloudwatch_log_group.this : name => group.name }
}
