variable "name" {
  type = string
}

variable "account_id" {
  type = string
}

variable "protect" {
  type = bool
}

variable "key_arn" {
  type = string
}

variable "distribution_arn" {
  type = string
}

variable "imports_queue_arn" {
  type = string
}

variable "inbox_writers" {
  type = map(string)
}
