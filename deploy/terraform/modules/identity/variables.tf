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
