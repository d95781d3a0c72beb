# One bucket for the backup, and one for photos, imports and the partners' inboxes.
# Neither has CORS rules: the pages upload through a node.

locals {
  files = "${var.name}-files-${var.account_id}"
}

module "backups" {
  source  = "../bucket"
  name    = "${var.name}-backups-${var.account_id}"
  protect = var.protect
  key     = { arn = var.key_arn }
}

module "files" {
  source      = "../bucket"
  name        = local.files
  protect     = var.protect
  expiry_days = { "media/inbox/" = 14 }

  statements = concat(
    [{
      Effect    = "Allow"
      Principal = { Service = "cloudfront.amazonaws.com" }
      Action    = "s3:GetObject"
      Resource  = "arn:aws:s3:::${local.files}/media/photos/files/*"
      Condition = { StringEquals = { "AWS:SourceArn" = var.distribution_arn } }
    }],
    [for partner, principal in var.inbox_writers : {
      Effect    = "Allow"
      Principal = { AWS = principal }
      Action    = "s3:PutObject"
      Resource  = "arn:aws:s3:::${local.files}/media/inbox/${partner}/*"
    }],
  )
}

resource "aws_s3_bucket_notification" "inbox" {
  bucket = module.files.name

  queue {
    queue_arn     = var.imports_queue_arn
    events        = ["s3:ObjectCreated:*"]
    filter_prefix = "media/inbox/"
  }
}
