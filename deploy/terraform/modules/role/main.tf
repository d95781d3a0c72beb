# A role that one of AWS's services assumes.

resource "aws_iam_role" "this" {
  name                 = var.name
  permissions_boundary = var.boundary_arn

  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "${var.service}.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "this" {
  count = length(var.allow) > 0 ? 1 : 0
  name  = "holdfast"
  role  = aws_iam_role.this.id

  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [for statement in var.allow : merge({ Effect = "Allow" }, statement)]
  })
}

resource "aws_iam_role_policy_attachment" "this" {
  for_each   = var.managed_policies
  role       = aws_iam_role.this.name
  policy_arn = "arn:aws:iam::aws:policy/${each.key}"
}
