variable "name" {
  type = string
}

variable "domain" {
  type = string
}

variable "zone_id" {
  type = string
}

variable "vpc" {
  type = object({ id = string, private_subnets = list(string), nodes_group = string })
}

variable "protect" {
  type = bool
}
