output "issuer" {
  value = one([for pool in aws_cognito_user_pool.this : "https://${pool.endpoint}"])
}

output "client_id" {
  value = one(aws_cognito_user_pool_client.pages[*].id)
}

output "user_pool_id" {
  value = one(aws_cognito_user_pool.this[*].id)
}

output "sender" {
  value = local.sender
}
