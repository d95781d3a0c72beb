variable "name" {
  type = string
}

variable "domain" {
  type = string
}

variable "zone_id" {
  type = string
}

variable "balancer" {
  type = object({ arn = string, dns_name = string })
}

variable "files_domain" {
  description = "The regional domain of the bucket with the photos."
  type        = string
}

variable "requests_per_address" {
  description = "Requests a second, over five minutes. A third of them may be writes."
  type        = number
}
