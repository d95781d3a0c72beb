variable "name" {
  type = string
}

variable "region" {
  type = string
}

variable "vpc" {
  type = object({ id = string, private_subnets = list(string), nodes_group = string })
}

variable "key_arn" {
  type = string
}

variable "protect" {
  type = bool
}

variable "instance_class" {
  type = string
}

variable "multi_az" {
  type = bool
}

variable "password_version" {
  type = number
}

variable "authority_pem" {
  type = string
}
