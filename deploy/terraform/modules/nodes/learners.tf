resource "aws_ecs_task_definition" "learner" {
  family                   = "${var.name}-learner"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = var.learners.cpu
  memory                   = var.learners.memory_mib
  task_role_arn            = module.node_role.role.arn
  execution_role_arn       = module.execution_role.role.arn
  skip_destroy             = true

  # A learner copies a voter's data. Fargate gives 20 GiB by itself.
  dynamic "ephemeral_storage" {
    for_each = var.volume_gib > 20 ? [min(var.volume_gib, 200)] : []

    content {
      size_in_gib = ephemeral_storage.value
    }
  }

  # It takes the owner of the image's volume at the same path.
  volume {
    name = "data"
  }

  container_definitions = jsonencode([
    merge(local.node, {
      command     = ["serve"]
      environment = [for name, value in merge(local.settings, { HOLDFAST_CLUSTER_ROLE = "learner" }) : { name = name, value = value }]
    }),
    local.collector,
  ])
}

resource "aws_ecs_service" "learners" {
  name            = "learners"
  cluster         = var.cluster
  task_definition = aws_ecs_task_definition.learner.arn
  launch_type     = "FARGATE"
  desired_count   = var.learners.min

  # ECS ends a task that fails the balancer's check, except during this period. With the longest one,
  # /readyz only routes. The price: a learner that hangs is not replaced, and an alarm reports it.
  health_check_grace_period_seconds = 2147483647

  deployment_configuration {
    strategy             = "BLUE_GREEN"
    bake_time_in_minutes = 2
  }

  network_configuration {
    subnets          = var.vpc.public_subnets
    security_groups  = [var.vpc.nodes_group]
    assign_public_ip = true
  }

  load_balancer {
    container_name   = "holdfast"
    container_port   = 8080
    target_group_arn = var.learner_routing.blue

    advanced_configuration {
      alternate_target_group_arn = var.learner_routing.green
      production_listener_rule   = var.learner_routing.rule
      role_arn                   = module.blue_green_role.role.arn
    }
  }

  lifecycle {
    ignore_changes = [task_definition, desired_count]
  }
}

resource "aws_appautoscaling_target" "learners" {
  count              = var.learners.max > var.learners.min ? 1 : 0
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = "service/${var.cluster}/${aws_ecs_service.learners.name}"
  min_capacity       = var.learners.min
  max_capacity       = var.learners.max
}

resource "aws_appautoscaling_policy" "processor" {
  count              = length(aws_appautoscaling_target.learners)
  name               = "processor"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = aws_appautoscaling_target.learners[0].resource_id

  target_tracking_scaling_policy_configuration {
    target_value       = 60
    scale_out_cooldown = 120
    scale_in_cooldown  = 600

    predefined_metric_specification {
      predefined_metric_type = "ECSServiceAverageCPUUtilization"
    }
  }
}

# The predefined metric takes one target group, and each deployment moves the learners to the other.
resource "aws_appautoscaling_policy" "requests" {
  count              = length(aws_appautoscaling_target.learners)
  name               = "requests"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = aws_appautoscaling_target.learners[0].resource_id

  target_tracking_scaling_policy_configuration {
    target_value       = var.learners.searches_per_second * 60
    scale_out_cooldown = 120
    scale_in_cooldown  = 600

    customized_metric_specification {
      dynamic "metrics" {
        for_each = ["blue", "green"]

        content {
          id          = metrics.value
          return_data = false

          metric_stat {
            stat = "Sum"

            metric {
              namespace   = "AWS/ApplicationELB"
              metric_name = "RequestCountPerTarget"

              dimensions {
                name  = "TargetGroup"
                value = var.group_dimensions[metrics.value]
              }
            }
          }
        }
      }

      metrics {
        id          = "both"
        expression  = "FILL(blue, 0) + FILL(green, 0)"
        return_data = true
      }
    }
  }
}
