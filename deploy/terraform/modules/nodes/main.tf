# What the containers of all tasks have in common.

resource "aws_cloudwatch_log_group" "this" {
  for_each          = { nodes = 30, probe = 30, metrics = 1 }
  name              = "/${var.name}/${each.key}"
  retention_in_days = each.value
  kms_key_id        = var.key_arn
}

locals {
  logs = { for group in ["nodes", "probe"] : group => {
    logDriver = "awslogs"
    options = {
      awslogs-group         = aws_cloudwatch_log_group.this[group].name
      awslogs-region        = var.account.region
      awslogs-stream-prefix = "ecs"
      # An outage of CloudWatch must not stop a node.
      mode            = "non-blocking"
      max-buffer-size = "8m"
    }
  } }

  container = {
    image                  = var.image
    essential              = true
    user                   = "65532:65532"
    readonlyRootFilesystem = true
    linuxParameters        = { capabilities = { drop = ["ALL"] } }
    logConfiguration       = local.logs.nodes
  }

  settings = merge(var.settings, {
    HOLDFAST_CLUSTER_AUTOPILOT     = "true"
    HOLDFAST_CLUSTER_HOLD_VERSIONS = "true"
    HOLDFAST_CLUSTER_LISTEN        = "0.0.0.0:7400"
    HOLDFAST_CLUSTER_SEEDS         = join(",", [for name in values(var.voters) : "${name}:7400"])
    HOLDFAST_TELEMETRY_OTLP        = "http://127.0.0.1:4318"
    # The balancer needs ten seconds to notice that /readyz fails.
    HOLDFAST_HTTP_DRAIN_MS = "15000"
  })

  with_data = merge(local.container, {
    secrets     = [for name, arn in var.secrets : { name = name, valueFrom = arn }]
    mountPoints = [{ sourceVolume = "data", containerPath = "/var/lib/holdfast", readOnly = false }]
  })

  node = merge(local.with_data, {
    name         = "holdfast"
    portMappings = [for port in [8080, 9090, 7400] : { containerPort = port, hostPort = port, protocol = "tcp" }]
    ulimits      = [{ name = "nofile", softLimit = 65535, hardLimit = 65535 }]
    stopTimeout  = 120

    # A node that fails exits by itself, so this only ends one that has hung for five minutes.
    healthCheck = {
      command     = ["CMD", "holdfast", "health", "--live", "--url", "http://127.0.0.1:9090"]
      interval    = 30
      timeout     = 10
      retries     = 10
      startPeriod = 300
    }
  })

  # Sends traces to X-Ray and a few metrics to CloudWatch. The node runs on without it.
  collector = {
    name              = "collector"
    image             = var.collector_image
    essential         = false
    restartPolicy     = { enabled = true, restartAttemptPeriod = 60 }
    memoryReservation = 64
    memory            = 256
    linuxParameters   = { capabilities = { drop = ["ALL"] } }
    logConfiguration  = local.logs.nodes

    environment = [{
      name = "AOT_CONFIG_CONTENT"
      value = templatefile("${path.module}/collector.yaml.tftpl", {
        region    = var.account.region
        namespace = var.name
        log_group = aws_cloudwatch_log_group.this["metrics"].name
        metrics   = join("|", var.metrics)
      })
    }]
  }
}
