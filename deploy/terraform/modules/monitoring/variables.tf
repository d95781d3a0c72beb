variable "name" {
  type = string
}

variable "region" {
  type = string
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
