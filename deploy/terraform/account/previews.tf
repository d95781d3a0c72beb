# What all previews share. None of it is billed while there is no preview.

locals {
  previews = "holdfast-preview"
}

module "network" {
  source = "../modules/network"
  name   = local.previews
}

module "certificate" {
  source     = "../modules/certificate"
  domain     = "*.${local.domains.preview}"
  zone_id    = aws_route53_zone.this["preview"].zone_id
  depends_on = [aws_route53_record.delegation]
}

resource "aws_security_group" "balancer" {
  name        = "${local.previews}-balancer"
  description = "The balancers of previews"
  vpc_id      = module.network.vpc.id
}

resource "aws_vpc_security_group_ingress_rule" "https" {
  description       = "Reviewers"
  security_group_id = aws_security_group.balancer.id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

module "to_nodes" {
  source = "../modules/firewall"
  from   = aws_security_group.balancer.id
  to     = module.network.vpc.nodes_group
  ports  = { api = 8080, readiness = 9090 }
}

# Nobody watches the metrics of a preview.
#trivy:ignore:AVD-AWS-0034
resource "aws_ecs_cluster" "previews" {
  name = local.previews
}

# The log is about the demo's data only.
#trivy:ignore:AVD-AWS-0017
resource "aws_cloudwatch_log_group" "previews" {
  name              = "/${local.previews}"
  retention_in_days = 7
}

module "execution_role" {
  source  = "../modules/role"
  name    = "${local.previews}-execution"
  service = "ecs-tasks"

  allow = [
    { Action = "ecr:GetAuthorizationToken", Resource = "*" },
    { Action = local.pull, Resource = aws_ecr_repository.this["preview"].arn },
    { Action = ["logs:CreateLogStream", "logs:PutLogEvents"], Resource = "${aws_cloudwatch_log_group.previews.arn}:*" },
  ]
}
