output "buckets" {
  value = { backups = module.backups.name, files = module.files.name }
}

output "files_domain" {
  value = module.files.domain
}
