variable "domain" {
  description = "Production's name. Staging and the previews get names below it."
  type        = string
}

variable "github_repository" {
  description = "The repository whose workflows may deploy, as their tokens' subject names it: OWNER@ID/NAME@ID, or OWNER/NAME for an older one."
  type        = string

  validation {
    condition     = can(regex("^[\\w.@-]+/[\\w.@-]+$", var.github_repository))
    error_message = "Write the repository as OWNER@ID/NAME@ID or OWNER/NAME, without a wildcard."
  }
}
