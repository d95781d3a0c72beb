variable "name" {
  type = string
}

variable "account_id" {
  type = string
}

variable "domain" {
  type = string
}

variable "zone_id" {
  type = string
}

variable "protect" {
  type = bool
}

variable "mail_by_ses" {
  type = bool
}

variable "cognito" {
  description = "Whether to make a user pool."
  type        = bool
}

variable "require_second_factor" {
  type = bool
}

variable "key_arn" {
  type = string
}

variable "bounce_emails" {
  type = set(string)
}

variable "dkim_zone" {
  description = "SES's SigningHostedZone, which the provider does not report."
  type        = string
}
