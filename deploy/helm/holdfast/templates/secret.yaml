{{- if not .Values.existingSecret -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data -}}
{{- if not $data -}}
{{- $authority := genCA "Holdfast cluster authority" 3650 -}}
{{- $node := genSignedCert "Holdfast node" nil (list "*.holdfast.internal") 3650 $authority -}}
{{- $data = dict
  "cluster-id" (randBytes 32 | sha256sum | trunc 32 | b64enc)
  "signing.key" (randBytes 32 | sha256sum | b64enc)
  "deployment.key" (randBytes 32 | sha256sum | b64enc)
  "operator.token" (randBytes 32 | sha256sum | printf "op_%s" | b64enc)
  "ca.crt" (b64enc $authority.Cert)
  "tls.crt" (b64enc $node.Cert)
  "tls.key" (b64enc $node.Key) -}}
{{- end -}}
{{- with .Values.clusterId -}}
{{- $_ := set $data "cluster-id" (b64enc .) -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    # The volumes and the backup outlive the release, and need these keys.
    helm.sh/resource-policy: keep
type: Opaque
data: {{- toYaml $data | nindent 2 }}
{{- end }}
