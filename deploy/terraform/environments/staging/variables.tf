variable "domain" {
  description = "The site's name, for which `account` has made a hosted zone."
  type        = string
}

variable "image" {
  description = "The image, best with its digest."
  type        = string
}

variable "options" {
  description = "Optional settings, which docs/operating/aws.md lists. Keep them in terraform.tfvars."
  type        = any
  default     = {}
}

variable "max_learners" {
  description = "With 1, there is no autoscaling."
  type        = number
  default     = 4
}
