output "issuer" {
  value = "https://${aws_cognito_user_pool.this.endpoint}"
}

output "client_id" {
  value = aws_cognito_user_pool_client.pages.id
}

output "user_pool_id" {
  value = aws_cognito_user_pool.this.id
}

output "sender" {
  value = local.sender
}
