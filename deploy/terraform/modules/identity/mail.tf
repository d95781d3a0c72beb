# The domain as a sender at SES. DKIM both verifies it and satisfies DMARC.

locals {
  sender = "no-reply@${var.domain}"
}

# Its configuration set applies to all mail, that of the nodes and that of Cognito, without their naming it.
resource "aws_sesv2_email_identity" "this" {
  email_identity         = var.domain
  configuration_set_name = aws_sesv2_configuration_set.this.configuration_set_name
}

resource "aws_route53_record" "dkim" {
  count   = 3
  zone_id = var.zone_id
  name    = "${aws_sesv2_email_identity.this.dkim_signing_attributes[0].tokens[count.index]}._domainkey.${var.domain}"
  type    = "CNAME"
  ttl     = 3600
  records = ["${aws_sesv2_email_identity.this.dkim_signing_attributes[0].tokens[count.index]}.${var.dkim_zone}"]
}

resource "aws_route53_record" "dmarc" {
  zone_id = var.zone_id
  name    = "_dmarc.${var.domain}"
  type    = "TXT"
  ttl     = 3600
  records = ["v=DMARC1; p=quarantine"]
}

# The nodes' role allows the set by this name.
resource "aws_sesv2_configuration_set" "this" {
  configuration_set_name = var.name

  suppression_options {
    suppressed_reasons = ["BOUNCE", "COMPLAINT"]
  }
}

resource "aws_sesv2_configuration_set_event_destination" "bounces" {
  configuration_set_name = aws_sesv2_configuration_set.this.configuration_set_name
  event_destination_name = "bounces"

  event_destination {
    enabled              = true
    matching_event_types = ["BOUNCE", "COMPLAINT"]

    sns_destination {
      topic_arn = aws_sns_topic_policy.bounces.arn
    }
  }
}

# This is not the alarms' topic, because reports have guests' addresses, and anybody can cause many.
resource "aws_sns_topic" "bounces" {
  name              = "${var.name}-bounces"
  kms_master_key_id = var.key_arn
}

resource "aws_sns_topic_policy" "bounces" {
  arn = aws_sns_topic.bounces.arn

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "ses.amazonaws.com" }
      Action    = "sns:Publish"
      Resource  = aws_sns_topic.bounces.arn
      Condition = { StringEquals = { "aws:SourceAccount" = var.account_id, "aws:SourceArn" = aws_sesv2_configuration_set.this.arn } }
    }]
  })
}

resource "aws_sns_topic_subscription" "bounces" {
  for_each  = var.bounce_emails
  topic_arn = aws_sns_topic.bounces.arn
  protocol  = "email"
  endpoint  = each.key
}
