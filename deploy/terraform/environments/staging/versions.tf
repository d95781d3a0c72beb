terraform {
  required_version = ">= 1.11"

  required_providers {
    aws    = { source = "hashicorp/aws", version = "6.46.0" }
    http   = { source = "hashicorp/http", version = "3.6.0" }
    random = { source = "hashicorp/random", version = "3.9.0" }
  }

  # `terraform init -backend-config=…` gives the bucket, the key and the region.
  backend "s3" {
    use_lockfile = true
  }
}

provider "aws" {
  default_tags {
    tags = { Environment = "staging" }
  }
}
