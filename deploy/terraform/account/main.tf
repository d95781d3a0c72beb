# What an account needs once: a bucket for the states, the registry of images, and the hosted zones.

data "aws_caller_identity" "this" {}

locals {
  account_id = data.aws_caller_identity.this.account_id
  domains    = { production = var.domain, staging = "staging.${var.domain}", preview = "preview.${var.domain}" }
}

module "state" {
  source       = "../modules/bucket"
  name         = "holdfast-state-${local.account_id}"
  protect      = true
  deleted_days = 90
}

# Previews have their own, so that a pull request cannot take a release's tag.
# An image holds no secret, so ECR's own key is enough.
#trivy:ignore:AVD-AWS-0033
resource "aws_ecr_repository" "this" {
  for_each             = { release = "holdfast", preview = "holdfast-preview" }
  name                 = each.value
  image_tag_mutability = "IMMUTABLE"

  image_scanning_configuration {
    scan_on_push = true
  }
}

resource "aws_ecr_lifecycle_policy" "previews" {
  repository = aws_ecr_repository.this["preview"].name

  policy = jsonencode({
    rules = [{
      rulePriority = 1
      selection    = { tagStatus = "any", countType = "sinceImagePushed", countUnit = "days", countNumber = 30 }
      action       = { type = "expire" }
    }]
  })
}

# Each environment has its own zone, so that its role can change no other's names.
resource "aws_route53_zone" "this" {
  for_each = local.domains
  name     = each.value
}

resource "aws_route53_record" "delegation" {
  for_each = toset(["staging", "preview"])
  zone_id  = aws_route53_zone.this["production"].zone_id
  name     = local.domains[each.key]
  type     = "NS"
  ttl      = 3600
  records  = aws_route53_zone.this[each.key].name_servers
}
