# PostgreSQL for the mirror. Only nodes reach it; the runner makes the schema and the reporting role.

resource "aws_security_group" "database" {
  name        = "${var.name}-database"
  description = "PostgreSQL"
  vpc_id      = var.vpc.id
}

resource "aws_vpc_security_group_ingress_rule" "nodes" {
  description                  = "Nodes, and analysts through a tunnel to a voter host"
  security_group_id            = aws_security_group.database.id
  referenced_security_group_id = var.vpc.nodes_group
  ip_protocol                  = "tcp"
  from_port                    = 5432
  to_port                      = 5432
}

resource "aws_db_subnet_group" "this" {
  name       = var.name
  subnet_ids = var.vpc.private_subnets
}

# RDS's own managed password changes every week, and a node reads its password only when it starts.
ephemeral "random_password" "this" {
  length  = 40
  special = false
}

# The node signs in with a password, not with IAM. Performance Insights would watch a single writer.
# Only production is protected against deletion.
#trivy:ignore:AVD-AWS-0176 trivy:ignore:AVD-AWS-0133 trivy:ignore:AVD-AWS-0177
resource "aws_db_instance" "this" {
  identifier             = var.name
  engine                 = "postgres"
  engine_version         = "17"
  instance_class         = var.instance_class
  multi_az               = var.multi_az
  db_subnet_group_name   = aws_db_subnet_group.this.name
  vpc_security_group_ids = [aws_security_group.database.id]

  db_name             = "holdfast"
  username            = "holdfast"
  password_wo         = ephemeral.random_password.this.result
  password_wo_version = var.password_version

  storage_type          = "gp3"
  allocated_storage     = 20
  max_allocated_storage = 200
  storage_encrypted     = true
  kms_key_id            = var.key_arn

  # Guests do not notice a restart of the mirror, so changes need not wait for a window.
  apply_immediately         = true
  backup_retention_period   = 7
  copy_tags_to_snapshot     = true
  deletion_protection       = var.protect
  skip_final_snapshot       = !var.protect
  final_snapshot_identifier = var.protect ? "${var.name}-final" : null
}

resource "aws_secretsmanager_secret" "password" {
  name                    = "${var.name}/database-password"
  kms_key_id              = var.key_arn
  recovery_window_in_days = var.protect ? 30 : 0
}

# Each run has another ephemeral password, so the secret is written in the run that gives the database one.
resource "aws_secretsmanager_secret_version" "password" {
  secret_id                = aws_secretsmanager_secret.password.id
  secret_string_wo         = ephemeral.random_password.this.result
  secret_string_wo_version = aws_db_instance.this.password_wo_version

  lifecycle {
    replace_triggered_by = [aws_db_instance.this.resource_id]
  }
}

# RDS's authorities are in no public store, so the image lacks them.
data "http" "authority" {
  count = var.authority_pem == null ? 1 : 0
  url   = "https://truststore.pki.rds.amazonaws.com/${var.region}/${var.region}-bundle.pem"

  lifecycle {
    postcondition {
      condition     = strcontains(self.response_body, "-----BEGIN CERTIFICATE-----")
      error_message = "RDS's bundle of authorities could not be fetched. Set database_authority_pem."
    }
  }
}
