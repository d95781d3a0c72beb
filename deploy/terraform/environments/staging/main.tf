# Production's shape at the smallest size, with the demo's hotels and payments that cost nothing.

module "marketplace" {
  source      = "../../modules/marketplace"
  environment = "staging"
  domain      = var.domain
  image       = var.image
  options     = var.options
  protect     = false

  voters   = { instance_type = "t3.small", volume_gib = 20 }
  learners = { min = 1, max = var.max_learners, cpu = 512, memory_mib = 2048, searches_per_second = 75 }
  database = { instance_class = "db.t4g.micro", multi_az = false }

  demo_hotels       = 200
  payment_providers = ["mock"]

  # The load test sends 300 requests a second from one address.
  requests_per_address = 500
}
