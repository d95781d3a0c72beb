# One role for each of GitHub's environments. A workflow gets it by OIDC, so no key is stored anywhere.

resource "aws_iam_openid_connect_provider" "github" {
  url            = "https://token.actions.githubusercontent.com"
  client_id_list = ["sts.amazonaws.com"]
}

resource "aws_iam_role" "github" {
  for_each             = toset(["release", "preview", "staging", "production"])
  name                 = "holdfast-github-${each.key}"
  max_session_duration = 3 * 3600

  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRoleWithWebIdentity"
      Principal = { Federated = aws_iam_openid_connect_provider.github.arn }
      Condition = {
        StringEquals = {
          "token.actions.githubusercontent.com:aud" = "sts.amazonaws.com"
          "token.actions.githubusercontent.com:sub" = "repo:${var.github_repository}:environment:${each.key}"
        }
      }
    }]
  })
}

resource "aws_iam_role_policy" "github" {
  for_each = aws_iam_role.github
  name     = "holdfast"
  role     = each.value.id

  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [for statement in local.permissions[each.key] : merge({ Effect = "Allow" }, statement)]
  })
}

# The most that a role of an environment can do, whatever policy a deployment gives it.
resource "aws_iam_policy" "boundary" {
  for_each = local.marketplaces
  name     = "holdfast-${each.key}-boundary"

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [for statement in concat(local.own_data[each.key], local.others_denied[each.key], [{
      Resource = "*"
      Action = concat(local.pull, [
        "ec2:AttachVolume", "ec2:Describe*", "ec2messages:*", "ecr:GetAuthorizationToken", "ecs:*", "elasticloadbalancing:*", "kms:CreateGrant",
        "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKey*", "route53:ChangeResourceRecordSets", "ses:SendEmail", "ses:SendRawEmail",
        "ssm:UpdateInstanceInformation", "ssmmessages:*", "xray:PutTraceSegments",
      ])
    }]) : merge({ Effect = "Allow" }, statement)]
  })
}

locals {
  marketplaces = toset(["staging", "production"])
  iam          = "arn:aws:iam::${local.account_id}"
  state        = "arn:aws:s3:::${module.state.name}"
  pull         = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]

  push = { for name, repository in aws_ecr_repository.this : name => [
    { Action = "ecr:GetAuthorizationToken", Resource = "*" },
    {
      Action   = concat(local.pull, ["ecr:DescribeImages", "ecr:InitiateLayerUpload", "ecr:UploadLayerPart", "ecr:CompleteLayerUpload", "ecr:PutImage"])
      Resource = repository.arn
    },
  ] }

  terraform = { for name in keys(local.domains) : name => [
    { Action = "s3:ListBucket", Resource = local.state },
    { Action = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], Resource = "${local.state}/${name}/*" },
    { Action = ["iam:GetRole", "iam:PassRole"], Resource = "${local.iam}:role/holdfast-${name}-*" },
    { Action = "iam:CreateServiceLinkedRole", Resource = "${local.iam}:role/aws-service-role/*" },
  ] }

  # The services whose resources have the environment in their names.
  own_data = { for name in local.marketplaces : name => [{
    Action = ["s3:*", "sqs:*", "sns:*", "events:*", "secretsmanager:*", "logs:*", "ssm:GetParameter", "ssm:PutParameter", "ssm:DeleteParameter"]
    Resource = [
      "arn:aws:s3:::holdfast-${name}-*",
      "arn:aws:sqs:*:${local.account_id}:holdfast-${name}-*",
      "arn:aws:sns:*:${local.account_id}:holdfast-${name}*",
      "arn:aws:events:*:${local.account_id}:event-bus/holdfast-${name}",
      "arn:aws:events:*:${local.account_id}:rule/holdfast-${name}/*",
      "arn:aws:secretsmanager:*:${local.account_id}:secret:holdfast-${name}/*",
      "arn:aws:logs:*:${local.account_id}:log-group:/holdfast-${name}/*",
      "arn:aws:ssm:*:${local.account_id}:parameter/holdfast/${name}/*",
    ]
  }] }

  # The other services are allowed as a whole, except for what belongs to another environment.
  others_denied = { for name in local.marketplaces : name => [
    {
      Effect    = "Deny"
      Action    = "*"
      Resource  = "*"
      Condition = { StringEquals = { "aws:ResourceTag/Environment" = [for other in keys(local.domains) : other if other != name] } }
    },
    {
      Effect   = "Deny"
      Action   = ["route53:Change*", "route53:Delete*"]
      Resource = [for other, zone in aws_route53_zone.this : zone.arn if other != name]
    },

    # These two cannot be limited by a tag. No environment deregisters its task definitions.
    { Effect = "Deny", Action = "ecs:DeregisterTaskDefinition", Resource = "*" },
    {
      Effect   = "Deny"
      Action   = "route53:ChangeResourceRecordSets"
      Resource = "*"
      Condition = {
        "ForAnyValue:StringLike" = {
          "route53:ChangeResourceRecordSetsNormalizedRecordNames" = [for other in local.marketplaces : "*.holdfast-${other}.internal" if other != name]
        }
      }
    },
  ] }

  deploy = { for name in local.marketplaces : name => concat(local.terraform[name], local.own_data[name], local.others_denied[name], [
    {
      Resource = "*"
      Action = [
        "acm:*", "application-autoscaling:*", "autoscaling:*", "cloudfront:*", "cloudwatch:*", "cognito-idp:*", "ec2:*", "ecs:*",
        "elasticloadbalancing:*", "kms:*", "logs:Describe*", "rds:*", "route53:*", "ses:*", "wafv2:*",
        "sns:GetSubscriptionAttributes", "sns:Unsubscribe",
      ]
    },
    { Action = ["ssm:GetParameter", "ssm:GetParameters"], Resource = "arn:aws:ssm:*::parameter/aws/service/*" },
    { Action = "ecr:GetAuthorizationToken", Resource = "*" },
    { Action = concat(local.pull, ["ecr:DescribeImages"]), Resource = aws_ecr_repository.this["release"].arn },
    {
      Action    = ["iam:CreateRole", "iam:PutRolePolicy", "iam:AttachRolePolicy"]
      Resource  = "${local.iam}:role/holdfast-${name}-*"
      Condition = { StringEquals = { "iam:PermissionsBoundary" = "${local.iam}:policy/holdfast-${name}-boundary" } }
    },
    {
      Action = [
        "iam:Get*", "iam:List*", "iam:Tag*", "iam:Untag*", "iam:*InstanceProfile", "iam:UpdateAssumeRolePolicy",
        "iam:DeleteRole", "iam:DeleteRolePolicy", "iam:DetachRolePolicy",
      ]
      Resource = ["${local.iam}:role/holdfast-${name}-*", "${local.iam}:instance-profile/holdfast-${name}-*"]
    },
  ]) }

  # A pull request's code runs with this role, so it can change only what is named as a preview.
  preview = concat(local.terraform.preview, local.push.preview, [
    {
      Resource = "*"
      Action = [
        "acm:DescribeCertificate", "acm:GetCertificate", "acm:List*", "ec2:Describe*", "ec2:GetSecurityGroupsForVpc",
        "ecs:Describe*", "ecs:List*", "elasticloadbalancing:Describe*", "route53:Get*", "route53:List*",
      ]
    },
    {
      Action   = ["ecs:CreateService", "ecs:UpdateService", "ecs:DeleteService", "ecs:RegisterTaskDefinition", "ecs:TagResource"]
      Resource = ["arn:aws:ecs:*:${local.account_id}:service/${local.previews}/*", "arn:aws:ecs:*:${local.account_id}:task-definition/${local.previews}-*"]
    },
    {
      Action   = "elasticloadbalancing:*"
      Resource = [for kind in ["loadbalancer/app", "listener/app", "targetgroup"] : "arn:aws:elasticloadbalancing:*:${local.account_id}:${kind}/${local.previews}-*"]
    },
    { Action = "route53:ChangeResourceRecordSets", Resource = aws_route53_zone.this["preview"].arn },

    # A name does not say where a task or a balancer runs, so these keep them in the previews' network.
    {
      Effect    = "Deny"
      Action    = ["ecs:CreateService", "ecs:UpdateService"]
      Resource  = "*"
      Condition = { "ForAnyValue:StringNotEquals" = { "ecs:subnet" = module.network.vpc.public_subnets } }
    },
    {
      Effect    = "Deny"
      Action    = ["elasticloadbalancing:CreateLoadBalancer", "elasticloadbalancing:SetSubnets"]
      Resource  = "*"
      Condition = { "ForAnyValue:StringNotEqualsIgnoreCase" = { "elasticloadbalancing:Subnet" = module.network.vpc.public_subnets } }
    },
  ])

  permissions = merge(local.deploy, { release = local.push.release, preview = local.preview })
}
