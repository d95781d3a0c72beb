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
  type = object({ id = string, public_subnets = list(string), nodes_group = string })
}

variable "clients" {
  type = set(string)

  validation {
    condition     = alltrue([for cidr in var.clients : can(cidrnetmask(cidr)) && try(tonumber(split("/", cidr)[1]), 0) >= 16])
    error_message = "Each bulk client must be an IPv4 network of /16 or smaller, such as 192.0.2.7/32: it bypasses the WAF."
  }
}
