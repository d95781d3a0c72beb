# Three slots for voters. Each has a zone, a volume, a DNS name, and a group that keeps one machine running.

locals {
  slots = { for index in range(3) : index + 1 => { zone = var.vpc.zones[index], subnet = var.vpc.public_subnets[index] } }
  names = { for slot in keys(local.slots) : slot => "voter-${slot}.${var.name}.internal" }
}

# Container Insights is billed by the metric, and the nodes report their own.
#trivy:ignore:AVD-AWS-0034
resource "aws_ecs_cluster" "this" {
  name = var.name
}

resource "aws_ebs_volume" "data" {
  for_each          = local.slots
  availability_zone = each.value.zone
  type              = "gp3"
  size              = var.volume_gib
  encrypted         = true
  kms_key_id        = var.key_arn
  final_snapshot    = var.protect
  tags              = { Name = "${var.name}-voter-${each.key}" }
}

resource "aws_route53_zone" "internal" {
  name = "${var.name}.internal"

  vpc {
    vpc_id = var.vpc.id
  }
}

# Each machine writes its own address. Until then the name has one of its subnet that nothing can have,
# because resolvers would remember a missing name for minutes.
resource "aws_route53_record" "voter" {
  for_each = local.names
  zone_id  = aws_route53_zone.internal.zone_id
  name     = each.value
  type     = "A"
  ttl      = 5
  records  = ["10.0.${each.key - 1}.3"]

  lifecycle {
    ignore_changes = [records]
  }
}

module "role" {
  source           = "../role"
  name             = "${var.name}-host"
  service          = "ec2"
  boundary_arn     = var.boundary_arn
  managed_policies = ["service-role/AmazonEC2ContainerServiceforEC2Role", "AmazonSSMManagedInstanceCore"]

  allow = [
    { Action = "ec2:AttachVolume", Resource = [for volume in aws_ebs_volume.data : volume.arn] },
    {
      Action    = "ec2:AttachVolume"
      Resource  = "arn:aws:ec2:*:*:instance/*"
      Condition = { StringLike = { "aws:ResourceTag/Name" = "${var.name}-voter-*" } }
    },
    {
      Action    = ["kms:CreateGrant", "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKeyWithoutPlaintext"]
      Resource  = var.key_arn
      Condition = { StringLike = { "kms:ViaService" = "ec2.*.amazonaws.com" } }
    },
    {
      Action    = "route53:ChangeResourceRecordSets"
      Resource  = aws_route53_zone.internal.arn
      Condition = { "ForAllValues:StringEquals" = { "route53:ChangeResourceRecordSetsNormalizedRecordNames" = values(local.names) } }
    },
  ]
}

resource "aws_iam_instance_profile" "this" {
  name = "${var.name}-host"
  role = module.role.role.name
}

resource "aws_launch_template" "voter" {
  for_each               = local.slots
  name                   = "${var.name}-voter-${each.key}"
  image_id               = var.ami
  instance_type          = var.instance_type
  update_default_version = true

  user_data = base64encode(join("\n", [
    "#!/bin/bash",
    "export AWS_REGION=${var.region} CLUSTER=${aws_ecs_cluster.this.name} SLOT=${each.key}",
    "export VOLUME=${aws_ebs_volume.data[each.key].id} ZONE=${aws_route53_zone.internal.zone_id} NAME=${aws_route53_record.voter[each.key].name}",
    file("${path.module}/boot.sh"),
  ]))

  iam_instance_profile {
    arn = aws_iam_instance_profile.this.arn
  }

  network_interfaces {
    associate_public_ip_address = true
    delete_on_termination       = true
    security_groups             = [var.vpc.nodes_group]
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  block_device_mappings {
    device_name = "/dev/xvda"

    ebs {
      volume_type = "gp3"
      volume_size = 30
      encrypted   = true
    }
  }

  tag_specifications {
    resource_type = "instance"
    tags          = { Name = "${var.name}-voter-${each.key}", Environment = var.environment }
  }
}

# There is no instance refresh: a new template must not replace all voters at once.
resource "aws_autoscaling_group" "voter" {
  for_each            = local.slots
  name                = "${var.name}-voter-${each.key}"
  min_size            = 1
  max_size            = 1
  vpc_zone_identifier = [each.value.subnet]
  target_group_arns   = var.target_groups

  # Not "ELB": a voter that is not ready gets no requests, but must keep running.
  health_check_type         = "EC2"
  health_check_grace_period = 60

  # An account's first launch can come before Auto Scaling's own role works. AWS then tries again.
  ignore_failed_scaling_activities = true

  # The provider's default tags do not reach a group, and this one keeps other environments' roles away.
  tag {
    key                 = "Environment"
    value               = var.environment
    propagate_at_launch = false
  }

  launch_template {
    id      = aws_launch_template.voter[each.key].id
    version = aws_launch_template.voter[each.key].latest_version
  }
}
