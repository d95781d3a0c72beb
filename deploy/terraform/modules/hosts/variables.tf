variable "name" {
  type = string
}

variable "environment" {
  type = string
}

variable "region" {
  type = string
}

variable "vpc" {
  type = object({ id = string, zones = list(string), public_subnets = list(string), nodes_group = string })
}

variable "key_arn" {
  type = string
}

variable "boundary_arn" {
  type = string
}

variable "protect" {
  type = bool
}

variable "ami" {
  type = string
}

variable "instance_type" {
  type = string
}

variable "volume_gib" {
  type = number
}

variable "target_groups" {
  type = list(string)
}
