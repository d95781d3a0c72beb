# One task with the demo, behind a balancer of its own. Its data goes when it stops.
# The network, the certificate and the role are `account`'s, so a pull request can change none of them.

locals {
  shared = "holdfast-preview"
  name   = "${local.shared}-${var.name}"
  host   = "${var.name}.${var.domain}"
}

data "aws_region" "this" {}

data "aws_route53_zone" "this" {
  name = var.domain
}

data "aws_acm_certificate" "this" {
  domain      = "*.${var.domain}"
  most_recent = true
}

data "aws_iam_role" "execution" {
  name = "${local.shared}-execution"
}

data "aws_vpc" "this" {
  tags = { Name = local.shared }
}

data "aws_subnets" "public" {
  tags = { Name = "${local.shared}-public" }
}

data "aws_security_group" "this" {
  for_each = toset(["balancer", "nodes"])
  vpc_id   = data.aws_vpc.this.id
  name     = "${local.shared}-${each.key}"
}

# Reviewers open a preview from anywhere. It has only the demo's data.
#trivy:ignore:AVD-AWS-0053
resource "aws_lb" "this" {
  name                       = local.name
  subnets                    = data.aws_subnets.public.ids
  security_groups            = [data.aws_security_group.this["balancer"].id]
  drop_invalid_header_fields = true
}

resource "aws_lb_target_group" "this" {
  name                 = local.name
  vpc_id               = data.aws_vpc.this.id
  target_type          = "ip"
  protocol             = "HTTP"
  port                 = 8080
  deregistration_delay = 0

  health_check {
    port              = 9090
    path              = "/readyz"
    interval          = 10
    healthy_threshold = 2
  }
}

resource "aws_lb_listener" "https" {
  load_balancer_arn = aws_lb.this.arn
  protocol          = "HTTPS"
  port              = 443
  ssl_policy        = "ELBSecurityPolicy-TLS13-1-2-2021-06"
  certificate_arn   = data.aws_acm_certificate.this.arn

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this.arn
  }
}

resource "aws_route53_record" "this" {
  zone_id = data.aws_route53_zone.this.zone_id
  name    = local.host
  type    = "A"

  alias {
    name                   = aws_lb.this.dns_name
    zone_id                = aws_lb.this.zone_id
    evaluate_target_health = false
  }
}

resource "aws_ecs_task_definition" "this" {
  family                   = local.name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 512
  memory                   = 2048
  execution_role_arn       = data.aws_iam_role.execution.arn

  # The right to deregister it would also cover production's definitions.
  skip_destroy = true

  volume {
    name = "data"
  }

  container_definitions = jsonencode([{
    name                   = "holdfast"
    image                  = var.image
    command                = ["demo", "--hotels", "200"]
    essential              = true
    readonlyRootFilesystem = true
    linuxParameters        = { capabilities = { drop = ["ALL"] } }
    portMappings           = [{ containerPort = 8080 }, { containerPort = 9090 }]
    mountPoints            = [{ sourceVolume = "data", containerPath = "/var/lib/holdfast" }]

    environment = [
      { name = "HOLDFAST_HTTP_TRUSTED_PROXIES", value = data.aws_vpc.this.cidr_block },
      { name = "HOLDFAST_LOG_FORMAT", value = "json" },
      { name = "HOLDFAST_PAGES_URL", value = "https://${local.host}" },
    ]

    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = "/${local.shared}", awslogs-region = data.aws_region.this.region, awslogs-stream-prefix = var.name }
    }
  }])
}

resource "aws_ecs_service" "this" {
  name                  = var.name
  cluster               = local.shared
  task_definition       = aws_ecs_task_definition.this.arn
  launch_type           = "FARGATE"
  desired_count         = 1
  wait_for_steady_state = true
  depends_on            = [aws_lb_listener.https]

  # The longest period, so that /readyz never ends the task.
  health_check_grace_period_seconds = 2147483647

  network_configuration {
    subnets          = data.aws_subnets.public.ids
    security_groups  = [data.aws_security_group.this["nodes"].id]
    assign_public_ip = true
  }

  load_balancer {
    container_name   = "holdfast"
    container_port   = 8080
    target_group_arn = aws_lb_target_group.this.arn
  }
}
