variable "from" {
  type = string
}

variable "to" {
  type = string
}

variable "ports" {
  type = map(number)
}
