output "name_servers" {
  description = "What the domain's registrar must name."
  value       = aws_route53_zone.this["production"].name_servers
}

output "domains" {
  value = local.domains
}

output "state_bucket" {
  value = module.state.name
}

output "repository" {
  value = aws_ecr_repository.this["release"].repository_url
}

output "preview_repository" {
  value = aws_ecr_repository.this["preview"].repository_url
}

output "roles" {
  description = "The role of each of GitHub's environments."
  value       = { for name, role in aws_iam_role.github : name => role.arn }
}
