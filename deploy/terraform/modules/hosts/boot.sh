#!/bin/bash
# Prepares a voter's machine at its first start. The launch template sets AWS_REGION, CLUSTER, SLOT,
# VOLUME, ZONE and NAME. ECS's agent starts after this script.
set -euo pipefail

# After a failure the machine stops, and its group starts another.
trap '[ $? -eq 0 ] || shutdown -h +2' EXIT

retry() {
    for _ in $(seq 120); do
        "$@" && return
        sleep 5
    done
    return 1
}

metadata() {
    local token
    token=$(curl -fsS -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' http://169.254.169.254/latest/api/token)
    curl -fsS -H "X-aws-ec2-metadata-token: $token" "http://169.254.169.254/latest/meta-data/$1"
}

command -v aws || retry dnf install -y awscli-2
instance=$(metadata instance-id)
address=$(metadata local-ipv4)

# This fails for as long as the slot's former machine has the volume, so two never run as one voter.
device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${VOLUME/-/}
attach() {
    [ -b "$device" ] || aws ec2 attach-volume --volume-id "$VOLUME" --instance-id "$instance" --device /dev/sdf
}
retry attach
retry test -b "$device"

# Only a volume without any signature is formatted. Without -f, mkfs.xfs refuses the others too.
blkid --probe "$device" || mkfs.xfs "$device"
mkdir -p /var/lib/holdfast
echo "$device /var/lib/holdfast xfs noatime,nodev,nosuid,nofail,x-systemd.growfs 0 0" >>/etc/fstab
systemctl daemon-reload
systemctl start var-lib-holdfast.mount
install -d -m 700 -o 65532 -g 65532 /var/lib/holdfast

retry aws route53 change-resource-record-sets --hosted-zone-id "$ZONE" --change-batch "{\"Changes\": [{
    \"Action\": \"UPSERT\",
    \"ResourceRecordSet\": {\"Name\": \"$NAME\", \"Type\": \"A\", \"TTL\": 5, \"ResourceRecords\": [{\"Value\": \"$address\"}]}
}]}"

# After a reboot too, no container starts before the volume is mounted. Containers share the machine's
# network, where a hop limit does not keep them from the machine's role, so a firewall rule does.
mkdir -p /etc/systemd/system/{docker,ecs}.service.d
cat >/etc/systemd/system/docker.service.d/holdfast.conf <<UNIT
[Unit]
RequiresMountsFor=/var/lib/holdfast
UNIT
cat >/etc/systemd/system/ecs.service.d/holdfast.conf <<UNIT
[Service]
ExecStartPre=$(command -v iptables) -I OUTPUT -d 169.254.169.254 -m owner ! --uid-owner 0 -j REJECT
UNIT
systemctl daemon-reload

# Last, so that a machine that is not prepared never joins the cluster.
cat >>/etc/ecs/ecs.config <<CONFIG
ECS_CLUSTER=$CLUSTER
ECS_INSTANCE_ATTRIBUTES={"slot":"$SLOT"}
ECS_ENABLE_TASK_IAM_ROLE_NETWORK_HOST=true
ECS_ENABLE_AWSLOGS_EXECUTIONROLE_OVERRIDE=true
ECS_DISABLE_PRIVILEGED=true
CONFIG
