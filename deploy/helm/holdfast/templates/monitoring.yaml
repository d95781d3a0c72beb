{{- if .Values.monitoring.enabled -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $labels := merge (include "holdfast.labels" . | fromYaml) .Values.monitoring.labels -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: ops
      interval: 15s
      relabelings:
        # The alerts and the dashboard expect this job.
        - {action: replace, targetLabel: job, replacement: holdfast}
        # A voter keeps its name, but not its IP address.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  groups:
    {{- range required "files/alerts.yml has no rules" (.Files.Get "files/alerts.yml" | fromYaml).groups }}
    - name: {{ .name }}
      rules:
        {{- range .rules }}
        {{- if not (has .alert $.Values.monitoring.omitAlerts) }}
        {{- list . | toYaml | nindent 8 }}
        {{- end }}
        {{- end }}
    {{- end }}
{{- end }}
