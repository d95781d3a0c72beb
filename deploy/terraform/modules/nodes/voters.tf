locals {
  voter_environment = { for slot, host in var.voters : slot => [
    for name, value in merge(local.settings, { HOLDFAST_CLUSTER_ADDRESS = "${host}:7400" }) : { name = name, value = value }
  ] }

  restores = var.restore == null ? [] : [var.restore]
}

resource "aws_ecs_task_definition" "voter" {
  for_each                 = var.voters
  family                   = "${var.name}-voter-${each.key}"
  requires_compatibilities = ["EC2"]
  network_mode             = "host"
  task_role_arn            = module.node_role.role.arn
  execution_role_arn       = module.execution_role.role.arn

  # A rollback needs the earlier revision.
  skip_destroy = true

  volume {
    name      = "data"
    host_path = "/var/lib/holdfast"
  }

  container_definitions = jsonencode(concat(
    [
      merge(local.node, {
        command           = concat(["serve"], each.key == "1" && var.demo_hotels > 0 ? ["--demo", tostring(var.demo_hotels)] : [])
        environment       = local.voter_environment[each.key]
        memoryReservation = 1024
        cpu               = 1024
        dependsOn         = [for restore in local.restores : { containerName = "restore", condition = "SUCCESS" }]
      }),
      local.collector,
    ],
    [for restore in local.restores : merge(local.with_data, {
      name              = "restore"
      essential         = false
      command           = ["admin", "restore", "--if-empty", "--from", restore.from, "--at", restore.at]
      environment       = local.voter_environment[each.key]
      memoryReservation = 64
      startTimeout      = 3600
    })],
  ))
}

# The service has no load balancer, because ECS would end a task whose /readyz fails.
resource "aws_ecs_service" "voter" {
  for_each        = var.voters
  name            = "voter-${each.key}"
  cluster         = var.cluster
  task_definition = aws_ecs_task_definition.voter[each.key].arn
  launch_type     = "EC2"
  desired_count   = 1

  # The old task must let go of the volume before the new one starts.
  deployment_minimum_healthy_percent = 0
  deployment_maximum_percent         = 100
  availability_zone_rebalancing      = "DISABLED"

  placement_constraints {
    type       = "memberOf"
    expression = "attribute:slot == ${each.key}"
  }

  # Only the rollout restarts voters, one at a time.
  lifecycle {
    ignore_changes = [task_definition]
  }
}
