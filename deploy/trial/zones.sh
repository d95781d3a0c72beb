#!/usr/bin/env bash
# Checks that a node without the system's zone data knows when free cancellation ends in zones with
# odd offsets and with summer time. This machine's `date` has the answers.
# usage: zones.sh URL HOLDFAST...
set -euo pipefail
url=$1
shift
partner=$("$@" token --role partner --sub zones) admin=$("$@" token --role admin --sub zones)
name='"name": {"th": "เขตเวลา", "en": "Zone"}'

post() {
    curl -fsS "$url/v1/$2" -H "Authorization: Bearer $1" -H "Idempotency-Key: $SRANDOM" \
        -H "Content-Type: ${4:-application/json}" --data-binary "$3"
}

for zone in Asia/Bangkok Asia/Kathmandu Europe/Berlin America/St_Johns Australia/Lord_Howe; do
    hotel=$(post "$partner" hotels "{$name, \"zone\": \"$zone\","' "province": "TH-83",
        "lat": 7.88, "lon": 98.39, "stars": 3}' | jq -r .id)
    room=$(post "$partner" "hotels/$hotel/room-types" "{$name,"' "max_adults": 2,
        "max_children": 0, "max_occupancy": 2}' | jq -r .id)
    plan=$(post "$partner" "room-types/$room/rate-plans" "{$name,"' "tax_inclusive": true,
        "cancellation": [{"until_days": 0, "until_time": "12:00", "penalty": {"percent_bp": 0}}]}' | jq -r .id)
    post "$partner" "hotels/$hotel/submit" '{}' >/dev/null
    post "$admin" "admin/hotels/$hotel/approve" '{}' >/dev/null
    for days in 10 130 250; do
        night=$(date -d "+$days days" +%F)
        post "$partner" ari "room_type,rate_plan,from,to,allotment,price_minor
$room,$plan,$night,$night,1,100000" text/csv >/dev/null
        stay="check_in=$night&check_out=$(date -d "$night +1 day" +%F)&adults=2"
        found=$(curl -fsS "$url/v1/search?destination=$hotel&$stay" |
            jq -r ".items[] | select(.hotel.id == \"$hotel\") | .offer.free_cancellation_until")
        expected=$(TZ=$zone date -d "$night 12:00" --iso-8601=seconds)
        echo "$zone: $found"
        [[ $found == "$expected" ]] || { echo "expected $expected" >&2 && exit 1; }
    done
done
