{{- if .Values.autopilot -}}
{{- $name := printf "%s-learner" (include "holdfast.fullname" .) -}}
{{- $autoscaling := .Values.learners.autoscaling -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  {{- if not $autoscaling.enabled }}
  replicas: {{ .Values.learners.replicas }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
      app.kubernetes.io/component: learner
  template: {{- include "holdfast.pod" (merge (dict "role" "learner") .) | nindent 4 }}
{{- if $autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ $autoscaling.minReplicas }}
  maxReplicas: {{ $autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $autoscaling.targetCPUUtilizationPercentage }}}
  behavior:
    # The leader sends each new learner the whole state.
    scaleUp:
      policies: [{type: Pods, value: 2, periodSeconds: 60}]
{{- end }}
{{- end }}
