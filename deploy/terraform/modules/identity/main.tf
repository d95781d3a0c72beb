# Sign-in with Cognito, unless the nodes keep the accounts.
# Whoever signs up is a guest; an operator puts partners and admins into their group.

resource "aws_cognito_user_pool" "this" {
  count                    = var.cognito ? 1 : 0
  name                     = var.name
  user_pool_tier           = "LITE"
  deletion_protection      = var.protect ? "ACTIVE" : "INACTIVE"
  username_attributes      = ["email"]
  auto_verified_attributes = ["email"]
  mfa_configuration        = var.require_second_factor ? "ON" : "OPTIONAL"

  software_token_mfa_configuration {
    enabled = true
  }

  username_configuration {
    case_sensitive = false
  }

  user_attribute_update_settings {
    attributes_require_verification_before_update = ["email"]
  }

  password_policy {
    minimum_length                   = 12
    temporary_password_validity_days = 7
  }

  account_recovery_setting {
    recovery_mechanism {
      name     = "verified_email"
      priority = 1
    }
  }

  email_configuration {
    email_sending_account = var.mail_by_ses ? "DEVELOPER" : "COGNITO_DEFAULT"
    source_arn            = var.mail_by_ses ? aws_sesv2_email_identity.this.arn : null
    from_email_address    = var.mail_by_ses ? local.sender : null
  }
}

resource "aws_cognito_user_group" "role" {
  for_each     = toset(var.cognito ? ["guest", "partner", "admin"] : [])
  name         = each.key
  user_pool_id = aws_cognito_user_pool.this[0].id
}

resource "aws_cognito_user_pool_domain" "this" {
  count        = var.cognito ? 1 : 0
  domain       = "${var.name}-${var.account_id}"
  user_pool_id = aws_cognito_user_pool.this[0].id
}

# A public client with PKCE. A client's secret would be in the state.
# The pages fill in forms from the ID token's `email`, which a client without `read_attributes` may read.
resource "aws_cognito_user_pool_client" "pages" {
  count                                = var.cognito ? 1 : 0
  name                                 = "pages"
  user_pool_id                         = aws_cognito_user_pool.this[0].id
  generate_secret                      = false
  supported_identity_providers         = ["COGNITO"]
  allowed_oauth_flows_user_pool_client = true
  allowed_oauth_flows                  = ["code"]
  allowed_oauth_scopes                 = ["openid", "email", "profile"]
  callback_urls                        = ["https://${var.domain}/sign-in/callback"]
  logout_urls                          = ["https://${var.domain}/"]
  explicit_auth_flows                  = ["ALLOW_REFRESH_TOKEN_AUTH", "ALLOW_USER_SRP_AUTH"]
  enable_token_revocation              = true
  prevent_user_existence_errors        = "ENABLED"

  access_token_validity  = 15
  id_token_validity      = 15
  refresh_token_validity = 30

  token_validity_units {
    access_token  = "minutes"
    id_token      = "minutes"
    refresh_token = "days"
  }
}
