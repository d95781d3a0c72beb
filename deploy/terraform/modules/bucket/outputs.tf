output "name" {
  value = aws_s3_bucket.this.bucket
}

output "domain" {
  value = aws_s3_bucket.this.bucket_regional_domain_name
}
