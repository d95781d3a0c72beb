variable "name" {
  type = string
}

variable "account" {
  type = object({ id = string, region = string })
}

variable "protect" {
  type = bool
}

variable "versions" {
  type = object({ tls_secret = number, ops_token = number, report_password = number })
}
