output "vpc" {
  value = {
    id              = aws_vpc.this.id
    zones           = local.zones
    public_subnets  = aws_subnet.public[*].id
    private_subnets = aws_subnet.private[*].id
    private_cidrs   = aws_subnet.private[*].cidr_block
    nodes_group     = aws_security_group.nodes.id
  }

  # Whatever starts in the network needs its way out at once.
  depends_on = [aws_route_table_association.public, aws_vpc_security_group_egress_rule.nodes]
}
