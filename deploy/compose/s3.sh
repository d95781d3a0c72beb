#!/bin/sh
# What compose.yaml runs in SeaweedFS's image.
# usage: s3.sh serve | copy_files
set -eu

# A signed request for the bucket, or for an object in it.
s3() {
    path=$1
    shift
    curl -fsS -o /dev/null --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@" "http://s3:8333/holdfast$path"
}

serve() {
    (until s3 '' --head || s3 '' -X PUT; do sleep 1; done 2>/dev/null) &
    # Only S3 asks for a key, so the other listeners stay on loopback.
    exec weed server -dir=/data -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=1024 -volume.max=100 \
        -volume.preStopSeconds=0 -s3 -s3.ip.bind=0.0.0.0 -s3.port.iceberg=0
}

# usage: copy FOLDER_OF_A_DATA_DIRECTORY PREFIX
copy() {
    for file in /nodes/*/data/"$1"/*; do
        [ -f "$file" ] || continue
        s3 "$2/${file##*/}" --head 2>/dev/null || s3 "$2/${file##*/}" --upload-file "$file"
    done
}

# A majority of the voters has each file, so one of these three nodes does. The originals stay.
copy_files() {
    until s3 '' --head 2>/dev/null; do sleep 1; done
    # A second copy would bring back the files that the nodes have deleted from the bucket since.
    ! s3 /files-copied --head 2>/dev/null || exit 0
    cluster=$(sed -n 's/^id = "\(.*\)"$/\1/p' /etc/holdfast/node-1.toml)
    copy photos/files /media/photos/files
    copy imports "/media/imports/$cluster/chunks"
    s3 /files-copied -X PUT --data-binary ''
}

"$@"
