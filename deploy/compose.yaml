# Three nodes, Postgres, Prometheus and Grafana on one machine, to try them out (docs/deploy.md):
#
#     docker compose -f deploy/compose.yaml up -d
#
# All ports are published on loopback only, because the default passwords are public.
name: holdfast

x-volumes:
  - &cluster cluster:/etc/holdfast:ro
  - &backup backup:/var/backups/holdfast

x-holdfast: &holdfast
  image: ${IMAGE:-localhost/holdfast}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  tmpfs: [/tmp]

x-node: &node
  <<: *holdfast
  restart: unless-stopped
  stop_grace_period: 60s
  depends_on:
    init: {condition: service_completed_successfully}
  environment:
    HOLDFAST_HTTP_DRAIN_MS: "2000"
    HOLDFAST_OPS_HOSTS: node-1,node-2,node-3,node-4
    HOLDFAST_BACKUP_TO: file:///var/backups/holdfast
    HOLDFAST_MIRROR_URL: postgres://holdfast:${POSTGRES_PASSWORD:-holdfast}@postgres/holdfast

services:
  # Creates the keys, certificates and configuration files, the first time.
  init:
    <<: *holdfast
    build: {context: .., dockerfile: deploy/docker/Dockerfile, args: {PROGRAM: compiled}}
    command: admin cluster new --if-missing --dir /etc/holdfast --nodes node-1:7400,node-2:7400,node-3:7400
    healthcheck: {disable: true}
    volumes: ["cluster:/etc/holdfast"]

  node-1:
    <<: *node
    command: [serve, --config, /etc/holdfast/node-1.toml]
    ports: ["127.0.0.1:8080:8080"]
    volumes: [*cluster, *backup, "node-1:/var/lib/holdfast"]

  node-2:
    <<: *node
    command: [serve, --config, /etc/holdfast/node-2.toml]
    ports: ["127.0.0.1:8081:8080"]
    volumes: [*cluster, *backup, "node-2:/var/lib/holdfast"]

  node-3:
    <<: *node
    command: [serve, --config, /etc/holdfast/node-3.toml]
    ports: ["127.0.0.1:8082:8080"]
    volumes: [*cluster, *backup, "node-3:/var/lib/holdfast"]

  # To replace a lost node.
  node-4:
    <<: *node
    profiles: [spare]
    command: [serve, --config, /etc/holdfast/node-4.toml]
    ports: ["127.0.0.1:8083:8080"]
    volumes: [*cluster, *backup, "node-4:/var/lib/holdfast"]

  # Needs a token, and so a running cluster.
  probe:
    <<: *holdfast
    profiles: [probe]
    restart: unless-stopped
    command: probe --url http://node-1:8080 --listen 0.0.0.0:9090
    healthcheck: {disable: true}
    environment:
      HOLDFAST_TOKEN: ${PROBE_TOKEN:-}

  postgres:
    image: docker.io/library/postgres:15-bookworm
    restart: unless-stopped
    environment:
      POSTGRES_USER: holdfast
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-holdfast}
    ports: ["127.0.0.1:15432:5432"]
    volumes: ["postgres:/var/lib/postgresql/data"]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9900:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-holdfast}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/provisioning/dashboards/holdfast.json
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./grafana:/etc/grafana/provisioning:ro"]

volumes:
  cluster:
  backup:
  node-1:
  node-2:
  node-3:
  node-4:
  postgres:
  prometheus:
