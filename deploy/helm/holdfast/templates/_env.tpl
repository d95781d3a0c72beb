{{/* A node's variables. Without autopilot, there is none that the release e0886f9d would refuse. */}}
{{- define "holdfast.env" -}}
{{- $name := include "holdfast.fullname" . -}}
- {name: HOLDFAST_CONFIG, value: /etc/holdfast/config/holdfast.toml}
- {name: HOLDFAST_DATA_DIR, value: /var/lib/holdfast/data}
- {name: HOLDFAST_HTTP_ADDRESS, value: "0.0.0.0:8080"}
- {name: HOLDFAST_HTTP_DRAIN_MS, value: {{ mul .Values.drainSeconds 1000 | quote }}}
- {name: HOLDFAST_OPS_ADDRESS, value: "0.0.0.0:9090"}
- {name: HOLDFAST_CLUSTER_LISTEN, value: "0.0.0.0:7400"}
- {name: HOLDFAST_CLUSTER_KEYS, value: /etc/holdfast/keys}
- {name: HOLDFAST_CLUSTER_TLS_AUTHORITY, value: /etc/holdfast/tls/ca.crt}
- {name: HOLDFAST_CLUSTER_TLS_CERTIFICATE, value: /etc/holdfast/tls/tls.crt}
- {name: HOLDFAST_CLUSTER_TLS_KEY, value: /etc/holdfast/tls/tls.key}
- name: HOLDFAST_CLUSTER_ID
  {{- if .Values.clusterId }}
  value: {{ quote .Values.clusterId }}
  {{- else }}
  valueFrom: {secretKeyRef: {name: {{ include "holdfast.secretName" . }}, key: cluster-id}}
  {{- end }}
{{- if .Values.autopilot }}
- {name: HOLDFAST_OPS_TOKEN_FILE, value: /etc/holdfast/keys/operator.token}
- {name: HOLDFAST_CLUSTER_AUTOPILOT, value: "true"}
- {name: HOLDFAST_CLUSTER_ROLE, value: {{ .role }}}
- name: HOLDFAST_CLUSTER_SEEDS
  valueFrom: {configMapKeyRef: {name: {{ $name }}, key: seeds}}
{{- if eq .role "voter" }}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- {name: HOLDFAST_CLUSTER_ADDRESS, value: "$(POD_NAME){{ include "holdfast.addressSuffix" . }}"}
{{- end }}
{{- else }}
- name: HOLDFAST_CLUSTER_NODE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
- name: HOLDFAST_CLUSTER_VOTERS
  valueFrom: {configMapKeyRef: {name: {{ $name }}, key: voters}}
{{- end }}
{{- if .Values.holdVersions }}
- {name: HOLDFAST_CLUSTER_HOLD_VERSIONS, value: "true"}
{{- end }}
{{- with .Values.backup.to }}
- {name: HOLDFAST_BACKUP_TO, value: {{ quote . }}}
{{- end }}
{{- with .Values.mirror.existingSecret }}
- name: HOLDFAST_MIRROR_URL
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: {{ quote $.Values.mirror.key }}}}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}
