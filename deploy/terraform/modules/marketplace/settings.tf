# The nodes' configuration: docs/reference/configuration.md.

locals {
  # A restored cluster needs a new id, an empty directory and a new place for its backup. Each restore
  # therefore begins a new generation, which leaves the data of the one before it as it is.
  generation = length(var.options.restores) + 1
  backups    = "s3://${module.storage.buckets.backups}/generation"

  restore = local.generation == 1 ? null : {
    from = "${local.backups}-${var.options.restores[local.generation - 2].generation}"
    at   = var.options.restores[local.generation - 2].at
  }

  # Releases before 0.3.0 refuse this variable, even if it is false.
  strict = var.strict ? { HOLDFAST_LIMITS_STRICT = "true" } : {}

  promptpay = var.options.promptpay_id == null ? {} : { HOLDFAST_PAYMENTS_PROMPTPAY_ID = var.options.promptpay_id }

  identity = var.options.accounts == "cognito" ? {
    HOLDFAST_IDENTITY_MODE              = "oidc"
    HOLDFAST_IDENTITY_ISSUER            = module.identity.issuer
    HOLDFAST_IDENTITY_CLIENT_ID         = module.identity.client_id
    HOLDFAST_IDENTITY_AUDIENCE          = module.identity.client_id
    HOLDFAST_IDENTITY_AUDIENCE_CLAIM    = "client_id"
    HOLDFAST_IDENTITY_EVERYONE_IS_GUEST = "true"
    } : {
    HOLDFAST_IDENTITY_MODE                  = "embedded"
    HOLDFAST_IDENTITY_REQUIRE_SECOND_FACTOR = "admin"
  }

  settings = merge({
    AWS_REGION                    = local.account.region
    HOLDFAST_CLUSTER_ID           = md5("${local.account.id}/${local.name}/${local.generation}")
    HOLDFAST_DATA_DIR             = "/var/lib/holdfast/generation-${local.generation}"
    HOLDFAST_BACKUP_TO            = "${local.backups}-${local.generation}"
    HOLDFAST_BACKUP_EVERY         = "15s"
    HOLDFAST_LOG_FORMAT           = "json"
    HOLDFAST_PAGES_URL            = local.url
    HOLDFAST_HTTP_TRUSTED_PROXIES = join(",", local.vpc.private_cidrs)
    HOLDFAST_MEDIA_STORE          = "s3://${module.storage.buckets.files}/media"
    HOLDFAST_MEDIA_PUBLIC_URL     = "${local.url}/photos/files"
    HOLDFAST_IMPORTS_QUEUE        = module.queues.imports.url
    HOLDFAST_EVENTS_EVENTBRIDGE   = module.queues.bus.name
    HOLDFAST_MAIL_FROM            = "Holdfast <${module.identity.sender}>"
    HOLDFAST_MAIL_SES             = "true"
    HOLDFAST_MIRROR_URL           = module.database.mirror.url
    HOLDFAST_MIRROR_AUTHORITY_PEM = module.database.mirror.authority_pem
    HOLDFAST_PAYMENTS_PROVIDERS   = join(",", var.payment_providers)

    # The defaults of these two would together fill a small volume.
    HOLDFAST_AUDIT_MAX_MIB = tostring(var.voters.volume_gib * 256)
    HOLDFAST_FEED_MAX_MIB  = tostring(var.voters.volume_gib * 64)
  }, local.identity, local.strict, local.promptpay, var.options.settings)

  secrets = merge({
    HOLDFAST_CLUSTER_SIGNING_KEY    = module.secrets.arns.signing-key
    HOLDFAST_CLUSTER_DEPLOYMENT_KEY = module.secrets.arns.deployment-key
    HOLDFAST_CLUSTER_TLS_SECRET     = module.secrets.arns.tls-secret
    HOLDFAST_OPS_TOKEN              = module.secrets.arns.ops-token
    HOLDFAST_MIRROR_PASSWORD        = module.database.mirror.password_arn
    HOLDFAST_MIRROR_REPORT_PASSWORD = module.secrets.arns.report-password
  }, var.options.secrets)
}

# The rule of `holdfast config check --production`. It only warns, because a marketplace may already run without the id.
check "promptpay_id" {
  assert {
    condition = (
      !var.strict || local.settings.HOLDFAST_PAYMENTS_PROVIDERS != "promptpay" ||
      contains(keys(merge(local.settings, var.options.secrets)), "HOLDFAST_PAYMENTS_PROMPTPAY_ID")
    )
    error_message = "No guest can pay at a hotel that has not entered its own PromptPay number. Set promptpay_id in options."
  }
}

locals {
  issuer = try(local.settings.HOLDFAST_IDENTITY_ISSUER, "local accounts")
}

# A user's id is derived from the issuer, so this remembers the first one, and fails a plan that has another.
resource "terraform_data" "issuer" {
  input = local.issuer

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input == local.issuer
      error_message = "The users of ${self.input} would lose their bookings and hotels. See Accounts in docs/operating/aws.md."
    }
  }
}
