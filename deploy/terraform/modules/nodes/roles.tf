locals {
  backups = "arn:aws:s3:::${var.access.buckets.backups}"
  files   = "arn:aws:s3:::${var.access.buckets.files}"

  # An image outside ECR needs no permission.
  repository = try(regex("^(?P<account>\\d{12})\\.dkr\\.ecr\\.(?P<region>[^.]+)\\.amazonaws\\.com/(?P<name>[^:@]+)", var.image), null)

  # No node can delete a version of an object, so what it deletes can be recovered.
  node_permissions = [
    { Action = ["s3:ListBucket"], Resource = [local.backups, local.files] },
    {
      Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
      Resource = ["${local.backups}/*", "${local.files}/media/photos/*", "${local.files}/media/imports/*"]
    },
    { Action = ["s3:GetObject", "s3:GetObjectVersion"], Resource = ["${local.files}/media/inbox/*"] },
    {
      Action    = ["kms:Decrypt", "kms:GenerateDataKey"]
      Resource  = [var.key_arn]
      Condition = { StringEquals = { "kms:ViaService" = "s3.${var.account.region}.amazonaws.com" } }
    },
    {
      Action   = ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:ChangeMessageVisibility", "sqs:SendMessage"]
      Resource = [var.access.imports_queue]
    },
    { Action = ["events:PutEvents", "events:DescribeEventBus"], Resource = [var.access.bus] },
    {
      # SES also checks the sender's default configuration set, and in its sandbox the recipient's identity.
      Action    = ["ses:SendEmail", "ses:SendRawEmail"]
      Resource  = [for name in ["identity/*", "configuration-set/${var.name}"] : "arn:aws:ses:${var.account.region}:${var.account.id}:${name}"]
      Condition = { StringEquals = { "ses:FromAddress" = var.access.sender } }
    },
    { Action = ["logs:CreateLogStream", "logs:PutLogEvents"], Resource = ["${aws_cloudwatch_log_group.this["metrics"].arn}:*"] },
    { Action = ["xray:PutTraceSegments"], Resource = ["*"] },
  ]
}

module "node_role" {
  source       = "../role"
  name         = "${var.name}-node"
  service      = "ecs-tasks"
  boundary_arn = var.boundary_arn
  allow        = local.node_permissions
}

# What ECS itself needs to start a task.
module "execution_role" {
  source       = "../role"
  name         = "${var.name}-execution"
  service      = "ecs-tasks"
  boundary_arn = var.boundary_arn

  allow = [
    { Action = "ecr:GetAuthorizationToken", Resource = "*" },
    {
      Action   = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
      Resource = try("arn:aws:ecr:${local.repository.region}:${local.repository.account}:repository/${local.repository.name}", "arn:aws:ecr:*:${var.account.id}:repository/holdfast")
    },
    { Action = ["logs:CreateLogStream", "logs:PutLogEvents"], Resource = [for group in keys(local.logs) : "${aws_cloudwatch_log_group.this[group].arn}:*"] },
    { Action = "secretsmanager:GetSecretValue", Resource = distinct(concat(values(var.secrets), [var.probe_key])) },
    {
      Action    = "kms:Decrypt"
      Resource  = var.key_arn
      Condition = { StringEquals = { "kms:ViaService" = "secretsmanager.${var.account.region}.amazonaws.com" } }
    },
  ]
}

module "blue_green_role" {
  source           = "../role"
  name             = "${var.name}-blue-green"
  service          = "ecs"
  boundary_arn     = var.boundary_arn
  managed_policies = ["AmazonECSInfrastructureRolePolicyForLoadBalancers"]
}
