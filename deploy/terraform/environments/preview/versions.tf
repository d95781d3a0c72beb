terraform {
  required_version = ">= 1.11"

  required_providers {
    aws = { source = "hashicorp/aws", version = "6.46.0" }
  }

  # `terraform init -backend-config=…` gives the bucket, the key and the region.
  backend "s3" {
    use_lockfile = true
  }
}

provider "aws" {
  default_tags {
    tags = { Environment = "preview" }
  }
}
