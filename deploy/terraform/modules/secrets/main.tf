# The environment's KMS key, and the nodes' secrets. Their values are ephemeral and go only into
# write-only arguments, so that neither a plan nor the state has them.

resource "aws_kms_key" "this" {
  description             = var.name
  enable_key_rotation     = true
  deletion_window_in_days = var.protect ? 30 : 7

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Sid       = "IamDecides"
        Effect    = "Allow"
        Principal = { AWS = "arn:aws:iam::${var.account.id}:root" }
        Action    = "kms:*"
        Resource  = "*"
      },
      {
        Sid       = "LogGroups"
        Effect    = "Allow"
        Principal = { Service = "logs.${var.account.region}.amazonaws.com" }
        Action    = ["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:DescribeKey"]
        Resource  = "*"
        Condition = {
          ArnLike = { "kms:EncryptionContext:aws:logs:arn" = "arn:aws:logs:${var.account.region}:${var.account.id}:log-group:/${var.name}/*" }
        }
      },
      {
        Sid       = "AlarmsToTheTopic"
        Effect    = "Allow"
        Principal = { Service = "cloudwatch.amazonaws.com" }
        Action    = ["kms:Decrypt", "kms:GenerateDataKey*"]
        Resource  = "*"
        Condition = { StringEquals = { "aws:SourceAccount" = var.account.id } }
      },
      {
        # SES does not document that it names the account here. The topic's own policy does limit it.
        Sid       = "BouncesToTheTopic"
        Effect    = "Allow"
        Principal = { Service = "ses.amazonaws.com" }
        Action    = ["kms:Decrypt", "kms:GenerateDataKey*"]
        Resource  = "*"
        Condition = { StringEqualsIfExists = { "aws:SourceAccount" = var.account.id } }
      },
    ]
  })
}

resource "aws_kms_alias" "this" {
  name          = "alias/${var.name}"
  target_key_id = aws_kms_key.this.key_id
}

locals {
  # A higher version writes a new value. The first two never change: the data depends on them.
  versions = {
    signing-key     = 1
    deployment-key  = 1
    tls-secret      = var.versions.tls_secret
    ops-token       = var.versions.ops_token
    report-password = var.versions.report_password
  }
}

ephemeral "random_password" "this" {
  for_each = local.versions
  length   = 64
}

resource "aws_secretsmanager_secret" "this" {
  for_each                = local.versions
  name                    = "${var.name}/${each.key}"
  kms_key_id              = aws_kms_key.this.arn
  recovery_window_in_days = var.protect ? 30 : 0
}

resource "aws_secretsmanager_secret_version" "this" {
  for_each  = local.versions
  secret_id = aws_secretsmanager_secret.this[each.key].id

  # The nodes take 64 hexadecimal digits.
  secret_string_wo         = sha256(ephemeral.random_password.this[each.key].result)
  secret_string_wo_version = each.value
}
