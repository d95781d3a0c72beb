# Small tasks that run beside a voter, where they cost nothing. They have no role of their own.

# `holdfast admin` on one slot. Whoever runs the task gives the command.
resource "aws_ecs_task_definition" "admin" {
  family                   = "${var.name}-admin"
  requires_compatibilities = ["EC2"]
  network_mode             = "host"
  execution_role_arn       = module.execution_role.role.arn
  skip_destroy             = true

  container_definitions = jsonencode([merge(local.container, {
    name              = "admin"
    command           = ["--version"]
    memoryReservation = 64
    environment       = [{ name = "HOLDFAST_ADMIN_URL", value = "http://127.0.0.1:9090" }]
    secrets           = [{ name = "HOLDFAST_OPS_TOKEN", valueFrom = var.secrets.HOLDFAST_OPS_TOKEN }]
  })])
}

# The synthetic traffic. It takes the guests' way, through CloudFront.
resource "aws_ecs_task_definition" "probe" {
  family                   = "${var.name}-probe"
  requires_compatibilities = ["EC2"]
  network_mode             = "host"
  execution_role_arn       = module.execution_role.role.arn
  skip_destroy             = true

  container_definitions = jsonencode([merge(local.container, {
    name              = "probe"
    command           = ["probe", "--own-tokens", "--json", "--listen", "127.0.0.1:9091"]
    memoryReservation = 64
    logConfiguration  = local.logs.probe
    secrets           = [{ name = "HOLDFAST_CLUSTER_SIGNING_KEY", valueFrom = var.probe_key }]

    environment = [
      { name = "HOLDFAST_CLUSTER_ID", value = var.settings.HOLDFAST_CLUSTER_ID },
      { name = "HOLDFAST_URL", value = var.settings.HOLDFAST_PAGES_URL },
    ]
  })])
}

resource "aws_ecs_service" "probe" {
  name            = "probe"
  cluster         = var.cluster
  task_definition = aws_ecs_task_definition.probe.arn
  launch_type     = "EC2"
  desired_count   = 1

  deployment_minimum_healthy_percent = 0
  deployment_maximum_percent         = 100
  availability_zone_rebalancing      = "DISABLED"
}
