#!/usr/bin/env bash
# Checks that compose.yaml loses nothing from the volumes of a release without an S3 server, and that
# its presigned URLs work on the host. step.sh runs it, and gives it the function `soon`.
set -euo pipefail
shopt -s inherit_errexit
url=http://127.0.0.1:8080
pictures=(server/tests/fixtures/e0886f9d/data/photos/files/*.jpg)
name='{"th": "บ้านริมเล", "en": "Baan Rim Lay"}'

compose() { podman-compose -f deploy/compose.yaml "$@" >/dev/null 2>&1; }
holdfast() { podman exec holdfast_node-1_1 holdfast "$@"; }
get() { curl -fsS "$url$1" -H "Authorization: Bearer $partner"; }
has() { get "$1" | jq -e "$2" >/dev/null; }

post() {
    curl -fsS "$url$1" -H "Authorization: Bearer $partner" -H "Idempotency-Key: $SRANDOM" \
        -H "Content-Type: ${3:-application/json}" --data-binary "$2"
}

# Prints the path of the photo's first file.
add_photo() {
    local announced photo path
    announced="{\"content_type\": \"image/jpeg\", \"bytes\": $(wc -c <"${pictures[0]}"), \"alt\": $name}"
    photo=$(post "/v1/hotels/$hotel/photos" "$announced")
    path=/v1/photos/$(jq -r .id <<<"$photo")
    curl -fsS -o /dev/null -H 'Content-Type: image/jpeg' -T "${pictures[0]}" "$(jq -r .upload.url <<<"$photo")"
    soon has "$path" '.status == "ready"'
    get "$path" | jq -er '.sizes[0].url'
}

digests() { get "$photo" | sha256sum && get "$report" | sha256sum; }
is_unchanged() { [[ $(digests) == "$before" ]]; }

compose -f deploy/trial/on-disks.yaml up -d --no-build node-1 node-2 node-3
soon holdfast health
partner=$(holdfast token --role partner --sub files)
hotel=$(post /v1/hotels "{\"name\": $name,"' "province": "TH-83", "lat": 7.88, "lon": 98.39, "stars": 3}' | jq -er .id)
photo=$(add_photo)
rejected=$'room_type,from,to,allotment\nnone,,,1\n'
job=/v1/imports/$(post "/v1/hotels/$hotel/inventory/import" "$rejected" text/csv | jq -er .id)
soon has "$job" .report.url
report=$(get "$job" | jq -r .report.url)
before=$(digests)
holdfast admin backup

podman rm --force holdfast_node-{1,2,3}_1 >/dev/null
compose up -d --no-build node-1 node-2 node-3 s3 files-to-s3
soon is_unchanged
echo 'the photo and the report of the import are in the bucket'
get "$(add_photo)" >/dev/null
echo 'a presigned URL takes a photo from the host'
soon holdfast admin backup verify --from s3://holdfast/backup 2>&1 | tail -n 1
holdfast admin backup verify --from /var/backups/holdfast 2>&1 | tail -n 1
