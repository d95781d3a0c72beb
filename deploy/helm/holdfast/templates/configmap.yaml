{{- $name := include "holdfast.fullname" . -}}
{{- $seeds := list -}}
{{- $voters := list -}}
{{- range until (int .Values.voters.replicas) -}}
{{- $address := printf "%s-%d%s" $name (add1 .) (include "holdfast.addressSuffix" $) -}}
{{- $seeds = append $seeds $address -}}
{{- $voters = append $voters (printf "%d=%s" (add1 .) $address) -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
data:
  holdfast.toml: {{ quote .Values.config }}
  # Every voter is a seed, so that no empty cluster is founded while any voter has its disk. The
  # lists are here and not in the pods, so that a new number of voters restarts no node.
  seeds: {{ join "," $seeds | quote }}
  voters: {{ join "," $voters | quote }}
