variable "name" {
  type = string
}

variable "protect" {
  description = "Whether a destroy fails while the bucket has objects."
  type        = bool
}

variable "key" {
  type    = object({ arn = string })
  default = null
}

variable "deleted_days" {
  description = "How long a deleted or replaced object can be recovered."
  type        = number
  default     = 14
}

variable "expiry_days" {
  description = "By prefix, the age at which objects are deleted."
  type        = map(number)
  default     = {}
}

variable "statements" {
  description = "More statements of the bucket's policy."
  type        = any
  default     = []
}
