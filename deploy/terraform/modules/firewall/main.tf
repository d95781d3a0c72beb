# Lets one security group reach TCP ports of another.

resource "aws_vpc_security_group_egress_rule" "this" {
  for_each                     = var.ports
  description                  = each.key
  security_group_id            = var.from
  referenced_security_group_id = var.to
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}

resource "aws_vpc_security_group_ingress_rule" "this" {
  for_each                     = var.ports
  description                  = each.key
  security_group_id            = var.to
  referenced_security_group_id = var.from
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}
