# Three nodes, Postgres, an S3 server, a mail catcher, a queue, Prometheus and Grafana on one machine,
# to try them out (docs/operating/deploy.md):
#
#     docker compose -f deploy/compose.yaml up -d --build
#
# All ports are published on loopback only, because the default passwords are public.
name: holdfast

x-volumes:
  - &cluster cluster:/etc/holdfast:ro
  # Has the backup from before there was an S3 server, and those of `admin backup --to`.
  - &backup backup:/var/backups/holdfast
  - &certificate mail-certificate:/etc/mail:ro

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
    mail-certificate: {condition: service_completed_successfully}
  env_file: [compose/aws.env]
  environment:
    HOLDFAST_HTTP_DRAIN_MS: "2000"
    HOLDFAST_OPS_HOSTS: node-1,node-2,node-3,node-4
    HOLDFAST_BACKUP_TO: s3://holdfast/backup
    HOLDFAST_MEDIA_STORE: s3://holdfast/media
    HOLDFAST_EVENTS_SQS: http://queue:4566/000000000000/events
    HOLDFAST_MAIL_FROM: Holdfast <no-reply@example.com>
    HOLDFAST_MAIL_SMTP: smtp://mail:1025
    # The nodes trust the mail catcher's certificate besides the public authorities.
    SSL_CERT_DIR: /etc/mail/trusted
    SSL_CERT_FILE: /etc/ssl/certs/ca-certificates.crt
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
    volumes: [*cluster, *backup, *certificate, "node-1:/var/lib/holdfast"]

  node-2:
    <<: *node
    command: [serve, --config, /etc/holdfast/node-2.toml]
    ports: ["127.0.0.1:8081:8080"]
    volumes: [*cluster, *backup, *certificate, "node-2:/var/lib/holdfast"]

  node-3:
    <<: *node
    command: [serve, --config, /etc/holdfast/node-3.toml]
    ports: ["127.0.0.1:8082:8080"]
    volumes: [*cluster, *backup, *certificate, "node-3:/var/lib/holdfast"]

  # To replace a lost node.
  node-4:
    <<: *node
    profiles: [spare]
    command: [serve, --config, /etc/holdfast/node-4.toml]
    ports: ["127.0.0.1:8083:8080"]
    volumes: [*cluster, *backup, *certificate, "node-4:/var/lib/holdfast"]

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

  s3:
    image: docker.io/chrislusf/seaweedfs:4.18
    restart: unless-stopped
    stop_grace_period: 30s
    entrypoint: [sh, /scripts/s3.sh, serve]
    env_file: [compose/aws.env]
    # A presigned URL names the nodes' endpoint. This name leads here in the containers and on the host.
    networks: {default: {aliases: [s3.localhost]}}
    ports: ["127.0.0.1:8333:8333"]
    volumes: ["./compose:/scripts:ro", "s3:/data"]

  # Copies the photos and imported files that earlier releases kept on the nodes' disks, the first time.
  # It starts after the nodes, so that their image decides who owns new volumes.
  files-to-s3:
    image: docker.io/chrislusf/seaweedfs:4.18
    restart: on-failure
    depends_on: [s3, node-1, node-2, node-3]
    entrypoint: [sh, /scripts/s3.sh, copy_files]
    env_file: [compose/aws.env]
    volumes: [*cluster, "./compose:/scripts:ro", "node-1:/nodes/1:ro", "node-2:/nodes/2:ro", "node-3:/nodes/3:ro"]

  # Nodes send mail to another host only over TLS. This image is here anyway, and has openssl.
  mail-certificate:
    image: docker.io/library/postgres:15-bookworm
    user: root
    command: [sh, /scripts/mail-certificate.sh]
    volumes: ["./compose:/scripts:ro", "mail-certificate:/etc/mail"]

  mail:
    image: docker.io/axllent/mailpit:v1.30.1
    restart: unless-stopped
    depends_on:
      mail-certificate: {condition: service_completed_successfully}
    command:
      - --disable-version-check
      - --smtp-disable-rdns
      - --database=/data/mail.db
      - --smtp-tls-cert=/etc/mail/trusted/mail.pem
      - --smtp-tls-key=/etc/mail/mail.key
    ports: ["127.0.0.1:8025:8025"]
    volumes: [*certificate, "mail:/data"]

  queue:
    image: docker.io/ministackorg/ministack:1.5.33
    restart: unless-stopped
    environment:
      PERSIST_STATE: "1"
      STATE_DIR: /data
      SFTP_ENABLED: "0"
      IOT_MTLS_ENABLED: "0"
    ports: ["127.0.0.1:4566:4566"]
    volumes: ["./compose/queue:/docker-entrypoint-initaws.d:ro", "queue:/data"]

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
  s3:
  mail-certificate:
  mail:
  queue:
  prometheus:
