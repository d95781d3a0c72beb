variable "name" {
  type = string
}

variable "account" {
  type = object({ id = string, region = string })
}

variable "vpc" {
  type = object({ public_subnets = list(string), nodes_group = string })
}

variable "key_arn" {
  type = string
}

variable "boundary_arn" {
  type = string
}

variable "cluster" {
  type = string
}

variable "voters" {
  description = "The DNS name of each slot."
  type        = map(string)
}

variable "volume_gib" {
  type = number
}

variable "image" {
  type = string
}

variable "collector_image" {
  type = string
}

variable "settings" {
  description = "Variables of all nodes."
  type        = map(string)
}

variable "secrets" {
  description = "More variables, each with the ARN of the secret that has its value."
  type        = map(string)
}

variable "probe_key" {
  description = "The ARN of the secret with the key that signs tokens at present."
  type        = string
}

variable "access" {
  description = "What the nodes may use."
  type        = object({ buckets = map(string), imports_queue = string, bus = string, sender = string })
}

variable "metrics" {
  description = "The nodes' metrics that go to CloudWatch."
  type        = list(string)
}

variable "demo_hotels" {
  type = number
}

variable "restore" {
  description = "What an empty cluster starts from, or null."
  type        = object({ from = string, at = string })
}

variable "learners" {
  type = object({ min = number, max = number, cpu = number, memory_mib = number, searches_per_second = number })
}

variable "learner_routing" {
  type = object({ blue = string, green = string, rule = string })
}

variable "group_dimensions" {
  type = map(string)
}
