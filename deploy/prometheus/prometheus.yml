# For deploy/compose.yaml. Add your Alertmanager under `alerting`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  # A node answers to a host name only if `ops.hosts` lists it.
  - job_name: holdfast
    static_configs:
      - targets: ["node-1:9090", "node-2:9090", "node-3:9090"]

  - job_name: holdfast-probe
    static_configs:
      - targets: ["probe:9090"]
