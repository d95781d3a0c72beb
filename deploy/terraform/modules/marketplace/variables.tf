variable "environment" {
  type = string
}

variable "domain" {
  description = "The site's name. It must have a hosted zone of its own."
  type        = string
}

variable "image" {
  type = string
}

variable "protect" {
  description = "Whether data is guarded against a destroy."
  type        = bool
}

variable "voters" {
  type = object({ instance_type = string, volume_gib = number })
}

variable "learners" {
  description = "How many there are, their size, and the searches of one at which more are started."
  type        = object({ min = number, max = number, cpu = number, memory_mib = number, searches_per_second = number })

  validation {
    condition     = var.learners.min >= 1 && var.learners.max >= var.learners.min
    error_message = "Learners answer all searches, so min must be at least 1, and max at least min."
  }
}

variable "database" {
  type = object({ instance_class = string, multi_az = bool })
}

variable "payment_providers" {
  type = list(string)
}

variable "requests_per_address" {
  description = "The WAF's limit, in requests a second."
  type        = number
}

variable "strict" {
  description = "Whether to set limits.strict, which needs an image of 0.3.0 or later."
  type        = bool
  default     = false
}

variable "demo_hotels" {
  description = "How many of the demo's hotels an empty cluster gets."
  type        = number
  default     = 0
}

variable "options" {
  description = "What an operator may set: docs/operating/aws.md."
  nullable    = false
  default     = {}

  type = object({
    alarm_emails           = optional(set(string), [])
    bounce_emails          = optional(set(string))
    dkim_zone              = optional(string, "dkim.amazonses.com")
    bulk_clients           = optional(set(string), [])
    inbox_writers          = optional(map(string), {})
    settings               = optional(map(string), {})
    secrets                = optional(map(string), {})
    sign_up_mail_by_ses    = optional(bool, false)
    restores               = optional(list(object({ generation = number, at = optional(string, "latest") })), [])
    probe_key              = optional(string)
    promptpay_id           = optional(string)
    database_authority_pem = optional(string)
    collector_image        = optional(string, "public.ecr.aws/aws-observability/aws-otel-collector:v0.43.3")

    accounts                       = optional(string, "cognito")
    cognito_requires_second_factor = optional(bool, false)

    # EC2 resolves this whenever it starts a machine, so a new machine has the newest image.
    ami = optional(string, "resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id")

    secret_versions = optional(object({
      tls_secret        = optional(number, 1)
      ops_token         = optional(number, 1)
      database_password = optional(number, 1)
      report_password   = optional(number, 1)
    }), {})
  })

  validation {
    condition     = !anytrue([for name in keys(var.options.settings) : can(regex("(SECRET|PASSWORD|TOKEN|_KEY|_KEY_PEM)$", name))])
    error_message = "A value in settings is stored in the state. Put a secret into Secrets Manager, and name its ARN in secrets."
  }

  validation {
    condition     = contains(["cognito", "local"], var.options.accounts)
    error_message = "accounts must be \"cognito\" or \"local\"."
  }

  validation {
    condition     = var.options.accounts == "cognito" || !var.options.cognito_requires_second_factor
    error_message = "For local accounts, name the roles that need a second factor as HOLDFAST_IDENTITY_REQUIRE_SECOND_FACTOR in settings."
  }

  validation {
    condition     = alltrue([for arn in values(var.options.secrets) : startswith(arn, "arn:aws:secretsmanager:")])
    error_message = "Each value in secrets must be the ARN of a secret, not the secret itself."
  }

  validation {
    condition     = alltrue([for index, restore in var.options.restores : contains(range(1, index + 2), restore.generation)])
    error_message = "A restore must name an earlier generation: the first restore names 1, the second 1 or 2, and so on."
  }

  validation {
    condition     = alltrue([for partner in keys(var.options.inbox_writers) : can(regex("^[a-z]+_[0-9A-Za-z]+$", partner))])
    error_message = "Each key of inbox_writers must be a partner's id, as the API shows it."
  }
}
