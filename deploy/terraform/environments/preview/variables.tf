variable "name" {
  description = "The preview's name, such as pr-12. It is served at NAME.DOMAIN."
  type        = string

  validation {
    condition     = can(regex("^[a-z0-9]([a-z0-9-]{0,13}[a-z0-9])?$", var.name))
    error_message = "The name must be 1 to 15 lower-case letters, digits and inner hyphens."
  }
}

variable "domain" {
  description = "The domain of all previews, for which `account` has made a hosted zone."
  type        = string
}

variable "image" {
  description = "The image, best with its digest."
  type        = string
}
