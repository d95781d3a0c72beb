# A way for the two-way bulk stream: a network load balancer, which ends TLS and passes bytes on.
# It cannot see paths, so it offers the whole API without the WAF. Only the listed clients reach it.

resource "aws_security_group" "bulk" {
  name        = "${var.name}-bulk"
  description = "The balancer of the bulk stream"
  vpc_id      = var.vpc.id
}

resource "aws_vpc_security_group_ingress_rule" "client" {
  for_each          = var.clients
  description       = "A partner"
  security_group_id = aws_security_group.bulk.id
  cidr_ipv4         = each.key
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

module "to_nodes" {
  source = "../firewall"
  from   = aws_security_group.bulk.id
  to     = var.vpc.nodes_group
  ports  = { api = 8080, readiness = 9090 }
}

# Partners are on the internet.
#trivy:ignore:AVD-AWS-0053
resource "aws_lb" "this" {
  name                             = "${var.name}-bulk"
  load_balancer_type               = "network"
  subnets                          = var.vpc.public_subnets
  security_groups                  = [aws_security_group.bulk.id]
  enable_cross_zone_load_balancing = true
}

resource "aws_lb_target_group" "this" {
  name                 = "${var.name}-bulk"
  vpc_id               = var.vpc.id
  protocol             = "TCP"
  port                 = 8080
  deregistration_delay = 30

  # Otherwise clients would come from the balancer's address, and share its rate limit.
  preserve_client_ip = true

  health_check {
    protocol            = "HTTP"
    port                = 9090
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

resource "aws_lb_listener" "tls" {
  load_balancer_arn = aws_lb.this.arn
  protocol          = "TLS"
  port              = 443
  ssl_policy        = "ELBSecurityPolicy-TLS13-1-2-2021-06"
  certificate_arn   = module.certificate.arn

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this.arn
  }
}

resource "aws_route53_record" "this" {
  zone_id = var.zone_id
  name    = var.domain
  type    = "A"

  alias {
    name                   = aws_lb.this.dns_name
    zone_id                = aws_lb.this.zone_id
    evaluate_target_health = false
  }
}
