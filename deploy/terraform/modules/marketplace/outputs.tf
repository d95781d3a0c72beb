output "url" {
  value = local.url
}

output "rollout" {
  value = merge(module.nodes.rollout, {
    region             = local.account.region
    url                = local.url
    notification_topic = module.monitoring.topic_arn
    mail               = { domain = var.domain, dkim_zone = var.options.dkim_zone }
  })
}

output "resources" {
  value = {
    user_pool     = module.identity.user_pool_id
    buckets       = module.storage.buckets
    events_queue  = module.queues.events_url
    imports_queue = module.queues.imports.url
    database      = module.database.address
    bulk_url      = length(module.bulk) > 0 ? "https://bulk.${var.domain}" : null
  }
}
