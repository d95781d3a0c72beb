{{/* The pod of a node. Its argument is the chart's context with `role`, which is voter or learner. */}}
{{- define "holdfast.pod" -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $group := get .Values (printf "%ss" .role) -}}
{{- $canWait := and .Values.autopilot (eq .role "voter") (gt (int .Values.voters.replicas) 1) -}}
{{- $stopWait := ternary (int .Values.voters.stopWaitSeconds) 0 $canWait -}}
metadata:
  labels:
    {{- include "holdfast.selector" . | nindent 4 }}
    app.kubernetes.io/component: {{ .role }}
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    checksum/config: {{ sha256sum .Values.config | quote }}
    kubectl.kubernetes.io/default-container: holdfast
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add $stopWait .Values.drainSeconds 55 }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    # Otherwise every start would open the node's private files to the group.
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- range $key, $value := pick $group "nodeSelector" "tolerations" "affinity" }}
  {{- with $value }}
  {{ $key }}: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  topologySpreadConstraints:
    {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
    - topologyKey: {{ . }}
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "holdfast.selector" $ | nindent 10 }}
          app.kubernetes.io/component: {{ $.role }}
    {{- end }}
  {{- if and .Values.restore.from (eq .role "voter") }}
  initContainers:
    - name: restore
      args: [admin, restore, --if-empty, --from, {{ quote .Values.restore.from }}]
      {{- include "holdfast.container" . | nindent 6 }}
  {{- end }}
  containers:
    - name: holdfast
      args: [serve]
      ports:
        - {name: http, containerPort: 8080}
        - {name: ops, containerPort: 9090}
        - {name: cluster, containerPort: 7400}
      # The release e0886f9d does not answer while it replays its log. It gets a day for that.
      startupProbe:
        httpGet: {path: /healthz, port: ops}
        periodSeconds: 2
        failureThreshold: 43200
      # A voter is ready when it has caught up and votes, so a rolling update waits for that.
      readinessProbe:
        httpGet: {path: /readyz, port: ops}
        periodSeconds: 2
        timeoutSeconds: 2
      # A node that fails exits by itself, so this only ends one that has hung for five minutes.
      livenessProbe:
        httpGet: {path: /healthz, port: ops}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 30
      {{- if $stopWait }}
      lifecycle:
        preStop:
          exec:
            command: [holdfast, admin, member, safe-to-stop, --wait, {{ $stopWait }}s]
      {{- end }}
      {{- include "holdfast.container" . | nindent 6 }}
  volumes:
    - name: config
      configMap:
        name: {{ $name }}
        items: [{key: holdfast.toml, path: holdfast.toml}]
    - name: keys
      secret:
        secretName: {{ include "holdfast.secretName" . }}
        defaultMode: 288 # 0440
        items:
          {{- range list "signing.key" "deployment.key" "operator.token" }}
          - {key: {{ . }}, path: {{ . }}}
          {{- end }}
    - name: tls
      secret:
        secretName: {{ .Values.existingTlsSecret | default (include "holdfast.secretName" .) }}
        defaultMode: 288 # 0440
        items:
          {{- range list "ca.crt" "tls.crt" "tls.key" }}
          - {key: {{ . }}, path: {{ . }}}
          {{- end }}
    - name: tmp
      emptyDir: {}
    {{- if eq .role "learner" }}
    - name: data
      emptyDir: {}
    {{- end }}
    {{- with .Values.backup.existingClaim }}
    - name: backup
      persistentVolumeClaim: {claimName: {{ quote . }}}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}

{{/* What the node and the restore have in common. */}}
{{- define "holdfast.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
resources: {{- toYaml (get .Values (printf "%ss" .role)).resources | nindent 2 }}
env: {{- include "holdfast.env" . | nindent 2 }}
{{- with .Values.extraEnvFrom }}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
volumeMounts:
  - {name: data, mountPath: /var/lib/holdfast}
  - {name: config, mountPath: /etc/holdfast/config, readOnly: true}
  - {name: keys, mountPath: /etc/holdfast/keys, readOnly: true}
  - {name: tls, mountPath: /etc/holdfast/tls, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.backup.existingClaim }}
  - {name: backup, mountPath: /var/backups/holdfast}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
