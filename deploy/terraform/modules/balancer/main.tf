# The load balancer, which only CloudFront reaches. Searches go to the learners, all else to the voters.

locals {
  # The voters are in two groups, because the balancer reports latency by group.
  target_types = { voters = "instance", bookings = "instance", blue = "ip", green = "ip" }
  node_ports   = { api = 8080, readiness = 9090 }
}

data "aws_ec2_managed_prefix_list" "cloudfront" {
  name = "com.amazonaws.global.cloudfront.origin-facing"
}

resource "aws_security_group" "balancer" {
  name        = "${var.name}-balancer"
  description = "The load balancer"
  vpc_id      = var.vpc.id
}

resource "aws_vpc_security_group_ingress_rule" "cloudfront" {
  description       = "CloudFront, through its interfaces in the VPC"
  security_group_id = aws_security_group.balancer.id
  prefix_list_id    = data.aws_ec2_managed_prefix_list.cloudfront.id
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

module "to_nodes" {
  source = "../firewall"
  from   = aws_security_group.balancer.id
  to     = var.vpc.nodes_group
  ports  = local.node_ports
}

resource "aws_lb" "this" {
  name                       = var.name
  internal                   = true
  subnets                    = var.vpc.private_subnets
  security_groups            = [aws_security_group.balancer.id]
  drop_invalid_header_fields = true
  enable_deletion_protection = var.protect

  # Below the nodes' 75 seconds, so that no request is sent on a connection that a node is closing.
  idle_timeout = 60

  # The last address in the header stays the one that CloudFront saw, so nodes trust only the balancer.
  xff_header_processing_mode = "preserve"
}

resource "aws_lb_target_group" "this" {
  for_each             = local.target_types
  name                 = "${var.name}-${each.key}"
  vpc_id               = var.vpc.id
  target_type          = each.value
  protocol             = "HTTP"
  port                 = local.node_ports.api
  deregistration_delay = 30

  health_check {
    port                = local.node_ports.readiness
    path                = "/readyz"
    interval            = 5
    timeout             = 3
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

module "certificate" {
  source  = "../certificate"
  domain  = var.domain
  zone_id = var.zone_id
}

resource "aws_lb_listener" "https" {
  load_balancer_arn = aws_lb.this.arn
  protocol          = "HTTPS"
  port              = 443
  ssl_policy        = "ELBSecurityPolicy-TLS13-1-2-2021-06"
  certificate_arn   = module.certificate.arn

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this["voters"].arn
  }
}

resource "aws_lb_listener_rule" "searches" {
  listener_arn = aws_lb_listener.https.arn
  priority     = 10

  condition {
    path_pattern {
      values = ["/v1/search*", "/v1/destinations*", "/search*"]
    }
  }

  action {
    type = "forward"

    forward {
      target_group {
        arn    = aws_lb_target_group.this["blue"].arn
        weight = 100
      }
      target_group {
        arn    = aws_lb_target_group.this["green"].arn
        weight = 0
      }
    }
  }

  # ECS swaps the weights in each deployment.
  lifecycle {
    ignore_changes = [action]
  }
}

resource "aws_lb_listener_rule" "bookings" {
  listener_arn = aws_lb_listener.https.arn
  priority     = 20

  condition {
    http_request_method {
      values = ["POST"]
    }
  }

  condition {
    path_pattern {
      values = ["/v1/bookings", "/bookings"]
    }
  }

  action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this["bookings"].arn
  }
}
