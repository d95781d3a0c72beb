variable "name" {
  type = string
}

variable "account" {
  type = object({ id = string, region = string })
}

variable "key_arn" {
  type = string
}

variable "alarm_emails" {
  type = set(string)
}

variable "log_groups" {
  type = map(string)
}

variable "dimensions" {
  type = object({ balancer = string, groups = map(string) })
}

variable "dead_letters" {
  type = string
}
