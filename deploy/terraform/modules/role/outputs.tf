output "role" {
  value      = { arn = aws_iam_role.this.arn, name = aws_iam_role.this.name }
  depends_on = [aws_iam_role_policy.this, aws_iam_role_policy_attachment.this]
}
