output "url" {
  value = module.marketplace.url
}

output "rollout" {
  description = "What `./dev deploy` needs to move the services to their newest task definitions."
  value       = module.marketplace.rollout
}

output "resources" {
  description = "Names that operators and partners need."
  value       = module.marketplace.resources
}
