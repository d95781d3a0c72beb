# This folder is only the root of `terraform test`. Apply `account` and the folders in `environments`.

terraform {
  required_version = ">= 1.11"

  required_providers {
    aws    = { source = "hashicorp/aws", version = "~> 6.46" }
    http   = { source = "hashicorp/http", version = "~> 3.6" }
    random = { source = "hashicorp/random", version = "~> 3.9" }
  }
}
