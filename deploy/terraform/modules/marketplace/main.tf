# A whole marketplace. Staging and production differ only in their arguments.

data "aws_caller_identity" "this" {}

data "aws_region" "this" {}

data "aws_route53_zone" "public" {
  name = var.domain
}

locals {
  name    = "holdfast-${var.environment}"
  account = { id = data.aws_caller_identity.this.account_id, region = data.aws_region.this.region }
  zone_id = data.aws_route53_zone.public.zone_id
  url     = "https://${var.domain}"
  vpc     = module.network.vpc
  key_arn = module.secrets.key_arn

  # `account` makes this policy. The deploying role can only make roles that have it.
  boundary_arn = "arn:aws:iam::${local.account.id}:policy/${local.name}-boundary"
}

module "network" {
  source = "../network"
  name   = local.name
}

module "secrets" {
  source   = "../secrets"
  name     = local.name
  account  = local.account
  protect  = var.protect
  versions = var.options.secret_versions
}

module "balancer" {
  source  = "../balancer"
  name    = local.name
  domain  = var.domain
  zone_id = local.zone_id
  vpc     = local.vpc
  protect = var.protect
}

module "bulk" {
  source  = "../bulk"
  count   = length(var.options.bulk_clients) > 0 ? 1 : 0
  name    = local.name
  domain  = "bulk.${var.domain}"
  zone_id = local.zone_id
  vpc     = local.vpc
  clients = var.options.bulk_clients
}

module "cdn" {
  source               = "../cdn"
  name                 = local.name
  domain               = var.domain
  zone_id              = local.zone_id
  balancer             = module.balancer.origin
  files_domain         = module.storage.files_domain
  requests_per_address = var.requests_per_address
}

module "queues" {
  source     = "../queues"
  name       = local.name
  account_id = local.account.id
}

module "storage" {
  source            = "../storage"
  name              = local.name
  account_id        = local.account.id
  protect           = var.protect
  key_arn           = local.key_arn
  distribution_arn  = module.cdn.arn
  imports_queue_arn = module.queues.imports.arn
  inbox_writers     = var.options.inbox_writers
}

module "database" {
  source           = "../database"
  name             = local.name
  region           = local.account.region
  vpc              = local.vpc
  key_arn          = local.key_arn
  protect          = var.protect
  instance_class   = var.database.instance_class
  multi_az         = var.database.multi_az
  password_version = var.options.secret_versions.database_password
  authority_pem    = var.options.database_authority_pem
}

module "identity" {
  source      = "../identity"
  name        = local.name
  account_id  = local.account.id
  domain      = var.domain
  zone_id     = local.zone_id
  protect     = var.protect
  mail_by_ses = var.options.sign_up_mail_by_ses

  key_arn               = local.key_arn
  dkim_zone             = var.options.dkim_zone
  bounce_emails         = coalesce(var.options.bounce_emails, var.options.alarm_emails)
  cognito               = var.options.accounts == "cognito"
  require_second_factor = var.options.cognito_requires_second_factor
}

module "hosts" {
  source        = "../hosts"
  name          = local.name
  environment   = var.environment
  region        = local.account.region
  vpc           = local.vpc
  key_arn       = local.key_arn
  boundary_arn  = local.boundary_arn
  protect       = var.protect
  ami           = var.options.ami
  instance_type = var.voters.instance_type
  volume_gib    = var.voters.volume_gib
  target_groups = concat(module.balancer.voter_groups, module.bulk[*].voter_group)
}

module "nodes" {
  source           = "../nodes"
  name             = local.name
  account          = local.account
  vpc              = local.vpc
  key_arn          = local.key_arn
  boundary_arn     = local.boundary_arn
  cluster          = module.hosts.cluster
  voters           = module.hosts.voters
  volume_gib       = var.voters.volume_gib
  image            = var.image
  collector_image  = var.options.collector_image
  settings         = local.settings
  secrets          = local.secrets
  probe_key        = coalesce(var.options.probe_key, module.secrets.arns.signing-key)
  metrics          = module.monitoring.node_metrics
  demo_hotels      = var.demo_hotels
  restore          = local.restore
  learners         = var.learners
  learner_routing  = module.balancer.learner_routing
  group_dimensions = module.balancer.dimensions.groups

  access = {
    buckets       = module.storage.buckets
    imports_queue = module.queues.imports.arn
    bus           = module.queues.bus.arn
    sender        = module.identity.sender
  }
}

module "monitoring" {
  source       = "../monitoring"
  name         = local.name
  account      = local.account
  key_arn      = local.key_arn
  alarm_emails = var.options.alarm_emails
  log_groups   = module.nodes.log_groups
  dimensions   = module.balancer.dimensions
  dead_letters = module.queues.dead_letters
}
