output "mirror" {
  value = {
    url           = "postgres://holdfast@${aws_db_instance.this.endpoint}/holdfast?sslmode=verify-full"
    authority_pem = coalesce(var.authority_pem, one(data.http.authority[*].response_body))
    password_arn  = aws_secretsmanager_secret.password.arn
  }
  depends_on = [aws_secretsmanager_secret_version.password]
}

output "address" {
  value = aws_db_instance.this.address
}
