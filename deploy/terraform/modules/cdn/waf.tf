# trial/waf.py tries these exceptions on every route.
locals {
  # The bulk stream, imports, photos and payment slips. Their bodies may look like anything.
  file_paths = "^/(v1/(ari$|uploads/|hotels/[^/]+/inventory/import$|bookings/[^/]+/payment/claim$)|partner/hotels/[^/]+/(import|photos)/|admin/fx/upload$|bookings/[^/]+/claim/upload$)"

  # The rules of the common group that only count. Nodes limit sizes themselves, and honest requests exceed AWS's:
  # a batch has up to 4 MiB, and a Thai letter takes nine bytes in a form or a query. Partners' programs need not name
  # themselves. The last three can take a guest's text or a webhook's address for an attack.
  counted = [
    "SizeRestrictions_BODY", "SizeRestrictions_QUERYSTRING", "NoUserAgent_HEADER",
    "CrossSiteScripting_BODY", "GenericLFI_BODY", "GenericRFI_BODY",
  ]
}

# Requests are not sampled, because the samples would contain tokens and cookies.
resource "aws_wafv2_web_acl" "this" {
  region = "us-east-1"
  name   = var.name
  scope  = "CLOUDFRONT"

  default_action {
    allow {}
  }

  dynamic "rule" {
    for_each = {
      requests = { priority = 1, methods = "^[A-Z]+$", limit = var.requests_per_address * 300 }
      writes   = { priority = 2, methods = "^(POST|PUT|PATCH|DELETE)$", limit = var.requests_per_address * 100 }
    }

    content {
      name     = "rate-of-${rule.key}"
      priority = rule.value.priority

      action {
        block {
          custom_response {
            response_code = 429

            response_header {
              name  = "Retry-After"
              value = "60"
            }
          }
        }
      }

      statement {
        rate_based_statement {
          aggregate_key_type    = "IP"
          evaluation_window_sec = 300
          limit                 = rule.value.limit

          scope_down_statement {
            regex_match_statement {
              regex_string = rule.value.methods

              field_to_match {
                method {}
              }

              text_transformation {
                priority = 0
                type     = "NONE"
              }
            }
          }
        }
      }

      visibility_config {
        metric_name                = "rate-of-${rule.key}"
        cloudwatch_metrics_enabled = true
        sampled_requests_enabled   = false
      }
    }
  }

  dynamic "rule" {
    for_each = { AWSManagedRulesKnownBadInputsRuleSet = 3, AWSManagedRulesCommonRuleSet = 4 }

    content {
      name     = rule.key
      priority = rule.value

      override_action {
        none {}
      }

      statement {
        managed_rule_group_statement {
          vendor_name = "AWS"
          name        = rule.key

          dynamic "rule_action_override" {
            for_each = rule.key == "AWSManagedRulesCommonRuleSet" ? local.counted : []

            content {
              name = rule_action_override.value

              action_to_use {
                count {}
              }
            }
          }

          scope_down_statement {
            not_statement {
              statement {
                regex_match_statement {
                  regex_string = local.file_paths

                  field_to_match {
                    uri_path {}
                  }

                  text_transformation {
                    priority = 0
                    type     = "NORMALIZE_PATH"
                  }
                }
              }
            }
          }
        }
      }

      visibility_config {
        metric_name                = rule.key
        cloudwatch_metrics_enabled = true
        sampled_requests_enabled   = false
      }
    }
  }

  visibility_config {
    metric_name                = var.name
    cloudwatch_metrics_enabled = true
    sampled_requests_enabled   = false
  }
}
