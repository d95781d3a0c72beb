# This folder is only the root of `terraform test`. Apply `account` and the folders in `environments`.
# All of them pin the providers that `./dev cloud` tests, because no lock file is committed.

terraform {
  required_version = ">= 1.11"

  required_providers {
    aws    = { source = "hashicorp/aws", version = "6.46.0" }
    http   = { source = "hashicorp/http", version = "3.6.0" }
    random = { source = "hashicorp/random", version = "3.9.0" }
  }
}
