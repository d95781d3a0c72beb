variable "name" {
  type = string
}

variable "service" {
  type = string
}

variable "boundary_arn" {
  type    = string
  default = null
}

variable "allow" {
  description = "Statements, without their effect."
  type        = any
  default     = []
}

variable "managed_policies" {
  type    = set(string)
  default = []
}
