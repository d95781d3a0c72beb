output "cluster" {
  value = aws_ecs_cluster.this.name

  # Services can only stop while their machines run, so they must be destroyed first.
  depends_on = [aws_autoscaling_group.voter]
}

output "voters" {
  description = "The DNS name of each slot."
  value       = local.names
}
