# Plans with a mock of AWS. Each run starts the provider, so one run checks many things.
# Always give the marketplace `database_authority_pem`: without it, a plan fetches RDS's bundle.

mock_provider "aws" {
  mock_data "aws_caller_identity" {
    defaults = { account_id = "123456789012" }
  }
  mock_data "aws_region" {
    defaults = { region = "ap-southeast-1" }
  }
  mock_data "aws_availability_zones" {
    defaults = { names = ["ap-southeast-1c", "ap-southeast-1a", "ap-southeast-1b"] }
  }
}

variables {
  name          = "holdfast-test"
  environment   = "test"
  domain        = "hotels.example.com"
  zone_id       = "Z1"
  region        = "ap-southeast-1"
  account       = { id = "123456789012", region = "ap-southeast-1" }
  image         = "123456789012.dkr.ecr.ap-southeast-1.amazonaws.com/holdfast@sha256:00"
  key_arn       = "arn:aws:kms:ap-southeast-1:123456789012:key/1"
  boundary_arn  = "arn:aws:iam::123456789012:policy/boundary"
  protect       = true
  volume_gib    = 50
  account_id    = "123456789012"
  bounce_emails = ["ops@example.com"]
  dkim_zone     = "dkim.example.com"
  mail_by_ses   = false
  sources       = "{account,environments,modules}/**/*.tf"
  learners      = { min = 2, max = 6, cpu = 512, memory_mib = 4096, searches_per_second = 75 }

  vpc = {
    id              = "vpc-1"
    zones           = ["a", "b", "c"]
    public_subnets  = ["subnet-a", "subnet-b", "subnet-c"]
    private_subnets = ["subnet-d", "subnet-e", "subnet-f"]
    nodes_group     = "sg-1"
  }
}

run "a_restore_begins_a_generation_and_no_secret_is_a_setting" {
  command = plan
  module {
    source = "./modules/marketplace"
  }

  # The mock has no DKIM tokens.
  override_module {
    target  = module.identity
    outputs = { issuer = "https://id.example.com", client_id = "pages", user_pool_id = "pool", sender = "a@example.com" }
  }

  variables {
    voters               = { instance_type = "t3.medium", volume_gib = 50 }
    database             = { instance_class = "db.t4g.micro", multi_az = true }
    payment_providers    = ["promptpay"]
    requests_per_address = 100
    options              = { database_authority_pem = "PEM", restores = [{ generation = 1 }], bulk_clients = ["192.0.2.0/24"] }
  }

  assert {
    condition = (
      local.restore.from == "s3://holdfast-test-backups-123456789012/generation-1" &&
      local.settings.HOLDFAST_BACKUP_TO == "s3://holdfast-test-backups-123456789012/generation-2" &&
      local.settings.HOLDFAST_DATA_DIR == "/var/lib/holdfast/generation-2" &&
      local.settings.HOLDFAST_CLUSTER_ID != md5("123456789012/holdfast-test/1")
    )
    error_message = "A restored cluster needs its own id, directory and backup."
  }

  assert {
    condition     = local.settings.HOLDFAST_IDENTITY_MODE == "oidc" && local.settings.HOLDFAST_IDENTITY_ISSUER == "https://id.example.com"
    error_message = "A deployment that chooses nothing must keep Cognito."
  }

  assert {
    condition     = output.rollout.mail == { domain = "hotels.example.com", dkim_zone = "dkim.amazonses.com" }
    error_message = "A deployment needs these to check the sender, and existing DKIM records must stay."
  }

  assert {
    condition     = local.settings.HOLDFAST_HTTP_TRUSTED_PROXIES == "10.0.128.0/24,10.0.129.0/24,10.0.130.0/24"
    error_message = "Only the balancer's subnets may report clients' addresses."
  }

  assert {
    condition     = !anytrue([for name in keys(local.settings) : can(regex("(SECRET|PASSWORD|TOKEN|KEY)$", name))])
    error_message = "A secret is in the task definition."
  }

  # Terraform itself refuses an ephemeral value in an argument that is stored. These are the other ways in.
  assert {
    condition = !anytrue([for path in fileset(".", var.sources) : can(regex(join("|", [
      "resource \"(random_|tls_|aws_iam_access_key)",
      "data \"aws_(secretsmanager_secret_version|secretsmanager_random_password|ssm_parameter)",
      "(?m)^\\s*(password|secret_string|secret_binary)\\s*=\\s*[^\\s{]",
      "generate_secret\\s*=\\s*true",
    ]), file(path)))]) && length(fileset(".", var.sources)) > 0
    error_message = "A resource would keep a secret in the state."
  }

  assert {
    condition = alltrue([for path in fileset(".", var.sources) :
      length(regexall("resource \"aws_ecs_task_definition\"", file(path))) == length(regexall("skip_destroy\\s*= true", file(path)))
    ])
    error_message = "No workflow's role may deregister a task definition, so each needs skip_destroy."
  }

  assert {
    condition     = !anytrue([for path in fileset(".", var.sources) : can(regex("\\bversion = \"[^0-9]", file(path)))])
    error_message = "A provider's version must be exact, or a release would run an untested one."
  }
}

run "a_secret_among_the_settings_is_refused" {
  command = plan
  module {
    source = "./modules/marketplace"
  }

  # The mock has no DKIM tokens.
  override_module {
    target  = module.identity
    outputs = { issuer = "https://id.example.com", client_id = "pages", user_pool_id = "pool", sender = "a@example.com" }
  }

  variables {
    voters               = { instance_type = "t3.medium", volume_gib = 50 }
    database             = { instance_class = "db.t4g.micro", multi_az = true }
    payment_providers    = ["promptpay"]
    requests_per_address = 100
    options              = { database_authority_pem = "PEM", settings = { HOLDFAST_PAYMENTS_STRIPE_SECRET_KEY = "sk_test_example" } }
  }

  expect_failures = [var.options]
}

run "promptpay_without_an_id_is_warned_of" {
  command = plan
  module {
    source = "./modules/marketplace"
  }

  # The mock has no DKIM tokens.
  override_module {
    target  = module.identity
    outputs = { issuer = "https://id.example.com", client_id = "pages", user_pool_id = "pool", sender = "a@example.com" }
  }

  variables {
    voters               = { instance_type = "t3.medium", volume_gib = 50 }
    database             = { instance_class = "db.t4g.micro", multi_az = true }
    payment_providers    = ["promptpay"]
    strict               = true
    requests_per_address = 100
    options              = { database_authority_pem = "PEM" }
  }

  expect_failures = [check.promptpay_id]
}

run "the_promptpay_id_reaches_the_nodes" {
  command = plan
  module {
    source = "./modules/marketplace"
  }

  # The mock has no DKIM tokens.
  override_module {
    target  = module.identity
    outputs = { issuer = "https://id.example.com", client_id = "pages", user_pool_id = "pool", sender = "a@example.com" }
  }

  variables {
    voters               = { instance_type = "t3.medium", volume_gib = 50 }
    database             = { instance_class = "db.t4g.micro", multi_az = true }
    payment_providers    = ["promptpay"]
    strict               = true
    requests_per_address = 100
    options              = { database_authority_pem = "PEM", promptpay_id = "0812345678" }
  }

  assert {
    condition     = local.settings.HOLDFAST_PAYMENTS_PROMPTPAY_ID == "0812345678"
    error_message = "Without the id, the nodes' settings fail `holdfast config check --production`."
  }
}

run "readiness_routes_and_never_ends_a_task" {
  command = plan
  module {
    source = "./modules/nodes"
  }

  variables {
    cluster          = "holdfast-test"
    voters           = { 1 = "one.internal", 2 = "two.internal", 3 = "three.internal" }
    collector_image  = "collector"
    metrics          = ["holdfast_leads"]
    demo_hotels      = 200
    restore          = { from = "s3://backups/generation-1", at = "latest" }
    settings         = { HOLDFAST_CLUSTER_ID = "1", HOLDFAST_PAGES_URL = "https://hotels.example.com" }
    secrets          = { HOLDFAST_OPS_TOKEN = "token" }
    probe_key        = "key"
    access           = { buckets = { backups = "backups", files = "files" }, imports_queue = "queue", bus = "bus", sender = "a@example.com" }
    group_dimensions = { blue = "blue", green = "green" }

    learner_routing = {
      blue  = "arn:aws:elasticloadbalancing:ap-southeast-1:123456789012:targetgroup/blue/1"
      green = "arn:aws:elasticloadbalancing:ap-southeast-1:123456789012:targetgroup/green/1"
      rule  = "arn:aws:elasticloadbalancing:ap-southeast-1:123456789012:listener-rule/app/a/1/1/1"
    }
  }

  assert {
    condition = (
      contains(local.node.healthCheck.command, "--live") &&
      alltrue([for service in aws_ecs_service.voter : length(service.load_balancer) == 0]) &&
      aws_ecs_service.learners.health_check_grace_period_seconds > 10 * 365 * 86400
    )
    error_message = "ECS would end a node that is only not ready."
  }

  assert {
    condition = alltrue([for slot, service in aws_ecs_service.voter :
      service.deployment_maximum_percent == 100 && one(service.placement_constraints).expression == "attribute:slot == ${slot}"
    ])
    error_message = "A slot must run one voter, on its own machine."
  }

  assert {
    condition = [for task in aws_ecs_task_definition.voter : join(" ", jsondecode(task.container_definitions)[0].command)] == [
      "serve --demo 200", "serve", "serve"
    ]
    error_message = "Exactly one voter loads the demo."
  }

  assert {
    condition = alltrue([for task in aws_ecs_task_definition.voter :
      task.skip_destroy && jsondecode(task.container_definitions)[0].dependsOn[0].containerName == "restore" &&
      contains(jsondecode(task.container_definitions)[2].command, "--if-empty")
    ])
    error_message = "A voter must wait for the restore, which must spare existing data."
  }

  # After the drain, requests get 20 seconds, the backup 10 and the log 10.
  assert {
    condition     = local.node.stopTimeout >= local.settings.HOLDFAST_HTTP_DRAIN_MS / 1000 + 40
    error_message = "ECS would kill a node that is stopping in order."
  }

  assert {
    condition     = !anytrue([for action in flatten(local.node_permissions[*].Action) : strcontains(action, "*") || action == "s3:DeleteObjectVersion"])
    error_message = "A node's role names each action, and cannot destroy versions."
  }

  assert {
    condition     = contains(flatten(local.node_permissions[*].Resource), "arn:aws:ses:ap-southeast-1:123456789012:configuration-set/holdfast-test")
    error_message = "SES refuses every mail of a role that may not use the sender's configuration set."
  }

  assert {
    condition     = length(yamldecode(local.collector.environment[0].value).service.pipelines) == 2
    error_message = "The collector needs a pipeline for traces and one for metrics."
  }
}

run "each_voter_has_a_zone_and_a_volume" {
  command = plan
  module {
    source = "./modules/hosts"
  }

  variables {
    ami           = "ami-1"
    instance_type = "t3.medium"
    target_groups = []
  }

  assert {
    condition = (
      [for volume in aws_ebs_volume.data : volume.availability_zone] == ["a", "b", "c"] &&
      [for group in aws_autoscaling_group.voter : one(group.vpc_zone_identifier)] == ["subnet-a", "subnet-b", "subnet-c"]
    )
    error_message = "A machine must start in the zone of its volume."
  }

  assert {
    condition = alltrue([for group in aws_autoscaling_group.voter :
      group.health_check_type == "EC2" && group.max_size == 1 && length(group.instance_refresh) == 0
    ])
    error_message = "Only a failed machine may be replaced."
  }

  assert {
    condition     = alltrue([for group in aws_autoscaling_group.voter : { for tag in group.tag : tag.key => tag.value }["Environment"] == "test"])
    error_message = "Without its tag, another environment's role could delete a group."
  }

  assert {
    condition     = alltrue([for template in aws_launch_template.voter : template.metadata_options[0].http_tokens == "required"])
    error_message = "The machines must require IMDSv2."
  }
}

run "the_waf_lets_files_pass_and_the_cdn_keeps_no_page" {
  command = plan
  module {
    source = "./modules/cdn"
  }

  variables {
    balancer             = { arn = "arn:aws:elasticloadbalancing:ap-southeast-1:123456789012:loadbalancer/app/a/1", dns_name = "balancer.example.com" }
    files_domain         = "files.example.com"
    requests_per_address = 100
  }

  assert {
    condition = alltrue([for path in [
      "/v1/ari", "/v1/uploads/abc", "/v1/hotels/htl_1/inventory/import", "/admin/fx/upload",
      "/partner/hotels/htl_1/import/upload", "/partner/hotels/htl_1/import/spreadsheet", "/partner/hotels/htl_1/photos/upload",
      "/v1/bookings/bkg_1/payment/claim", "/bookings/bkg_1/claim/upload",
    ] : can(regex(local.file_paths, path))])
    error_message = "The managed rules would block a file."
  }

  assert {
    condition = !anytrue([for path in ["/v1/search", "/v1/holds", "/v1/auth/token", "/v1/arise", "/login", "/x/v1/ari", "/bookings/bkg_1/cancel"] :
      can(regex(local.file_paths, path))
    ])
    error_message = "An exception of the WAF is too wide."
  }

  assert {
    condition = length(aws_wafv2_web_acl.this.rule) == 4 && toset(local.counted) == toset(flatten([
      for rule in aws_wafv2_web_acl.this.rule : [
        for override in try(rule.statement[0].managed_rule_group_statement[0].rule_action_override, []) :
        override.name if length(override.action_to_use[0].count) == 1
      ]
    ]))
    error_message = "trial/waf.py assumes two rate limits and two managed groups, in which the rules in `counted` only count."
  }

  assert {
    condition = (
      aws_cloudfront_origin_request_policy.nodes.headers_config[0].header_behavior == "allExcept" &&
      one(aws_cloudfront_origin_request_policy.nodes.headers_config[0].headers[0].items) == "Forwarded"
    )
    error_message = "Nodes need all of a client's headers but Forwarded, with which it could hide its address."
  }

  assert {
    condition = (
      aws_cloudfront_distribution.this.default_cache_behavior[0].cache_policy_id == local.caching_disabled &&
      aws_acm_certificate.this.region == "us-east-1" && aws_wafv2_web_acl.this.region == "us-east-1"
    )
    error_message = "Pages must not be cached, and CloudFront takes its certificate and its WAF from us-east-1."
  }
}

run "the_way_past_the_waf_cannot_be_opened_to_everybody" {
  command = plan
  module {
    source = "./modules/bulk"
  }

  variables {
    clients = ["0.0.0.0/0"]
  }

  expect_failures = [var.clients]
}

run "each_github_environment_has_its_own_role" {
  command = plan
  module {
    source = "./account"
  }

  override_resource {
    target          = aws_iam_openid_connect_provider.github
    override_during = plan
    values          = { arn = "arn:aws:iam::123456789012:oidc-provider/token.actions.githubusercontent.com" }
  }

  override_resource {
    target          = aws_ecr_repository.this
    override_during = plan
    values          = { arn = "arn:aws:ecr:ap-southeast-1:123456789012:repository/holdfast" }
  }

  override_resource {
    target          = aws_route53_zone.this
    override_during = plan
    values          = { arn = "arn:aws:route53:::hostedzone/Z0123456789ABCDEFGHIJ", name_servers = ["ns.example.com"] }
  }

  override_module {
    target  = module.network
    outputs = { vpc = { id = "vpc-1", public_subnets = ["subnet-a", "subnet-b", "subnet-c"], nodes_group = "sg-1" } }
  }

  variables {
    github_repository = "owner@1/holdfast@2"
  }

  assert {
    condition = alltrue([for name, role in aws_iam_role.github :
      jsondecode(role.assume_role_policy).Statement[0].Condition.StringEquals["token.actions.githubusercontent.com:sub"] == "repo:owner@1/holdfast@2:environment:${name}"
    ])
    error_message = "A role must trust one environment of one repository."
  }

  assert {
    condition     = !anytrue([for action in flatten(local.preview[*].Action) : can(regex("^(iam:(Put|Attach|CreateRole)|secretsmanager|kms|ecs:(RunTask|Deregister))", action))])
    error_message = "A pull request could reach secrets or others' tasks, or give itself more rights."
  }

  assert {
    condition = alltrue([for action in ["ecs:CreateService", "ecs:UpdateService", "elasticloadbalancing:CreateLoadBalancer"] :
      contains(flatten([for statement in local.preview : statement.Action if try(statement.Effect, "") == "Deny"]), action)
    ])
    error_message = "A preview could run in production's network."
  }

  assert {
    condition = (
      strcontains(aws_iam_role_policy.github["staging"].policy, "*.holdfast-production.internal") &&
      !strcontains(aws_iam_policy.boundary["staging"].policy, "*.holdfast-staging.internal")
    )
    error_message = "Staging must be denied the names of production's voters, but not its own."
  }

  assert {
    condition = (
      alltrue([for policy in aws_iam_role_policy.github : length(policy.policy) <= 10240]) &&
      alltrue([for policy in aws_iam_policy.boundary : length(policy.policy) <= 6144])
    )
    error_message = "A policy is longer than IAM allows."
  }
}

run "local_accounts_leave_out_the_issuer" {
  command = plan
  module {
    source = "./modules/marketplace"
  }

  override_module {
    target  = module.identity
    outputs = { issuer = null, client_id = null, user_pool_id = null, sender = "a@example.com" }
  }

  variables {
    voters               = { instance_type = "t3.medium", volume_gib = 50 }
    database             = { instance_class = "db.t4g.micro", multi_az = true }
    payment_providers    = ["promptpay"]
    requests_per_address = 100
    options              = { database_authority_pem = "PEM", accounts = "local" }
  }

  assert {
    condition = { for name, value in local.settings : name => value if startswith(name, "HOLDFAST_IDENTITY_") } == {
      HOLDFAST_IDENTITY_MODE = "embedded", HOLDFAST_IDENTITY_REQUIRE_SECOND_FACTOR = "admin"
    }
    error_message = "A node with local accounts refuses an issuer's keys, and its admins need a second factor."
  }
}

run "cognito_gives_the_address_and_can_require_a_second_factor" {
  command = plan
  module {
    source = "./modules/identity"
  }

  # The mock has no DKIM tokens, so their records are left out.
  plan_options {
    target = [aws_cognito_user_pool_client.pages]
  }

  variables {
    cognito               = true
    require_second_factor = true
  }

  assert {
    condition = (
      contains(aws_cognito_user_pool_client.pages[0].allowed_oauth_scopes, "email") &&
      !can(regex("read_attributes +=", file("modules/identity/main.tf"))) &&
      aws_cognito_user_pool.this[0].auto_verified_attributes == toset(["email"])
    )
    error_message = "The nodes need email and email_verified in the ID token."
  }

  assert {
    condition     = aws_cognito_user_pool.this[0].mfa_configuration == "ON"
    error_message = "Cognito's pages enrol users only if the factor is required."
  }
}

run "local_accounts_have_mail_but_no_pool" {
  command = plan
  module {
    source = "./modules/identity"
  }

  plan_options {
    target = [
      aws_cognito_user_pool_client.pages, aws_sesv2_email_identity.this,
      aws_sesv2_configuration_set_event_destination.bounces, aws_sns_topic_subscription.bounces,
    ]
  }

  variables {
    cognito               = false
    require_second_factor = false
  }

  assert {
    condition     = length(aws_cognito_user_pool.this) == 0 && length(aws_cognito_user_pool_client.pages) == 0
    error_message = "Local accounts need nothing of Cognito."
  }

  assert {
    condition = (
      aws_sesv2_email_identity.this.configuration_set_name == "holdfast-test" &&
      aws_sesv2_configuration_set_event_destination.bounces.event_destination[0].enabled &&
      keys(aws_sns_topic_subscription.bounces) == ["ops@example.com"]
    )
    error_message = "Nobody would see bounces."
  }
}

run "a_single_refusal_or_gap_raises_an_alarm" {
  command = plan
  module {
    source = "./modules/monitoring"
  }

  variables {
    alarm_emails = []
    log_groups   = { probe = "probe", nodes = "nodes" }
    dimensions   = { balancer = "balancer", groups = { voters = "1", bookings = "2", blue = "3", green = "4" } }
    dead_letters = "dead"
  }

  assert {
    condition = alltrue([for name in ["backup-gap", "payment-account"] :
      aws_cloudwatch_metric_alarm.this[name].datapoints_to_alarm == 1 && contains(output.node_metrics, local.alarms[name].metric)
    ])
    error_message = "One event must raise the alarm, and the collector must send its metric."
  }

  assert {
    condition = (
      aws_cloudwatch_metric_alarm.this["payment-account"].dimensions == tomap({ cause = "account" }) &&
      strcontains(file("modules/nodes/collector.yaml.tftpl"), "[[cause]]")
    )
    error_message = "An unknown card must not count as a refused account."
  }

  assert {
    condition     = alltrue([for name in ["mail-bounces", "mail-complaints"] : aws_cloudwatch_metric_alarm.this[name].treat_missing_data == "ignore"])
    error_message = "A minute without a rate from SES must not end its alarm."
  }
}
