# CloudFront is in front of the whole site, because the pages take assets only from their own origin.

locals {
  # Policies that AWS manages, with the same ids in every account.
  caching_disabled  = "4135ea2d-6df8-44a3-9df3-4b5a84be39ad"
  caching_optimized = "658327ea-f89d-4fab-a63d-7e88639e58f6"

  # The content of these paths never changes. /media has the illustrations that nodes draw.
  cached = { "/assets/*" = "nodes", "/media/*" = "nodes", "/photos/files/*" = "bucket" }
}

# CloudFront takes certificates only from us-east-1. The balancer's certificate has the same name,
# so its DNS record proves this one too.
resource "aws_acm_certificate" "this" {
  region            = "us-east-1"
  domain_name       = var.domain
  validation_method = "DNS"

  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_acm_certificate_validation" "this" {
  region          = "us-east-1"
  certificate_arn = aws_acm_certificate.this.arn
}

resource "aws_cloudfront_vpc_origin" "nodes" {
  vpc_origin_endpoint_config {
    name                   = var.name
    arn                    = var.balancer.arn
    http_port              = 80
    https_port             = 443
    origin_protocol_policy = "https-only"

    origin_ssl_protocols {
      items    = ["TLSv1.2"]
      quantity = 1
    }
  }
}

resource "aws_cloudfront_origin_access_control" "bucket" {
  name                              = var.name
  origin_access_control_origin_type = "s3"
  signing_behavior                  = "always"
  signing_protocol                  = "sigv4"
}

# CloudFront compares the balancer's certificate with the Host header.
resource "aws_cloudfront_origin_request_policy" "host" {
  name = "${var.name}-host"

  headers_config {
    header_behavior = "whitelist"
    headers {
      items = ["Host"]
    }
  }

  cookies_config {
    cookie_behavior = "none"
  }

  query_strings_config {
    query_string_behavior = "none"
  }
}

# A node trusts neither header if a client's own Forwarded contradicts X-Forwarded-For.
resource "aws_cloudfront_origin_request_policy" "nodes" {
  name = "${var.name}-nodes"

  headers_config {
    header_behavior = "allExcept"
    headers {
      items = ["Forwarded"]
    }
  }

  cookies_config {
    cookie_behavior = "all"
  }

  query_strings_config {
    query_string_behavior = "all"
  }
}

# No access log: some paths contain tokens, and the nodes count requests themselves.
#trivy:ignore:AVD-AWS-0010
resource "aws_cloudfront_distribution" "this" {
  enabled         = true
  aliases         = [var.domain]
  http_version    = "http2and3"
  is_ipv6_enabled = true
  price_class     = "PriceClass_200"
  web_acl_id      = aws_wafv2_web_acl.this.arn

  origin {
    origin_id   = "nodes"
    domain_name = var.balancer.dns_name

    vpc_origin_config {
      vpc_origin_id = aws_cloudfront_vpc_origin.nodes.id
      # Above a long poll's 30 seconds, and below the balancer's idle timeout.
      origin_read_timeout      = 55
      origin_keepalive_timeout = 55
    }
  }

  origin {
    origin_id                = "bucket"
    domain_name              = var.files_domain
    origin_path              = "/media"
    origin_access_control_id = aws_cloudfront_origin_access_control.bucket.id
  }

  default_cache_behavior {
    target_origin_id         = "nodes"
    viewer_protocol_policy   = "redirect-to-https"
    allowed_methods          = ["GET", "HEAD", "OPTIONS", "PUT", "POST", "PATCH", "DELETE"]
    cached_methods           = ["GET", "HEAD"]
    cache_policy_id          = local.caching_disabled
    origin_request_policy_id = aws_cloudfront_origin_request_policy.nodes.id
  }

  dynamic "ordered_cache_behavior" {
    for_each = local.cached

    content {
      path_pattern             = ordered_cache_behavior.key
      target_origin_id         = ordered_cache_behavior.value
      viewer_protocol_policy   = "redirect-to-https"
      allowed_methods          = ["GET", "HEAD"]
      cached_methods           = ["GET", "HEAD"]
      compress                 = true
      cache_policy_id          = local.caching_optimized
      origin_request_policy_id = ordered_cache_behavior.value == "nodes" ? aws_cloudfront_origin_request_policy.host.id : null
    }
  }

  # CloudFront would keep these for ten seconds. In a rollout, an old node answers 404 for a new asset.
  dynamic "custom_error_response" {
    for_each = [404, 500, 502, 503, 504]

    content {
      error_code            = custom_error_response.value
      error_caching_min_ttl = 0
    }
  }

  restrictions {
    geo_restriction {
      restriction_type = "none"
    }
  }

  viewer_certificate {
    acm_certificate_arn      = aws_acm_certificate_validation.this.certificate_arn
    ssl_support_method       = "sni-only"
    minimum_protocol_version = "TLSv1.2_2021"
  }
}

resource "aws_route53_record" "site" {
  for_each = toset(["A", "AAAA"])
  zone_id  = var.zone_id
  name     = var.domain
  type     = each.key

  alias {
    name                   = aws_cloudfront_distribution.this.domain_name
    zone_id                = aws_cloudfront_distribution.this.hosted_zone_id
    evaluate_target_health = false
  }
}
