{{/* Refuses values that do not fit together. values.schema.json checks each one alone. */}}
{{- define "holdfast.checkValues" -}}
{{- with .Values -}}
{{- if and (or (hasPrefix "file:" .backup.to) (hasPrefix "file:" .restore.from)) (not .backup.existingClaim) -}}
{{- fail "a backup in a folder needs backup.existingClaim" -}}
{{- end -}}
{{- if and (not .autopilot) (or .learners.replicas .learners.autoscaling.enabled .restore.from) -}}
{{- fail "learners and a restore need autopilot" -}}
{{- end -}}
{{- if and .restore.from (or (not .clusterId) (not .backup.to) (eq .backup.to .restore.from)) -}}
{{- fail "a restore needs a new clusterId (openssl rand -hex 16) and a new backup.to" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Refuses an upgrade that would take the quorum. A Parallel StatefulSet restarts its pods from the
highest number down, and waits only for those that it has passed. So it would stop a voter while one
with a lower number is down.
*/}}
{{- define "holdfast.checkQuorum" -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if and $set (not .Values.voters.allowQuorumLoss) -}}
{{- $quorum := add1 (div $set.spec.replicas 2) -}}
{{- if lt (int64 .Values.voters.replicas) $quorum -}}
{{- fail (printf "fewer than %d voters would leave no quorum" $quorum) -}}
{{- end -}}
{{- $ready := 0 -}}
{{- $down := list -}}
{{- $restartsBesideDown := false -}}
{{- range until (int $set.spec.replicas) -}}
{{- $pod := printf "%s-%d" $name (add1 .) -}}
{{- $isReady := false -}}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $pod) -}}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) -}}
{{- end -}}
{{- if $isReady -}}
{{- $ready = add1 $ready -}}
{{- $restartsBesideDown = not (empty $down) -}}
{{- else -}}
{{- $down = append $down $pod -}}
{{- end -}}
{{- end -}}
{{- if and $restartsBesideDown (eq (int64 $ready) $quorum) -}}
{{- fail (printf "%s is not ready, so restarting another voter would leave no quorum. Wait for it, or set voters.allowQuorumLoss" (first $down)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
