{{- if include "raftkv.hasCluster" . }}
{{- $entries := (include "raftkv.installed" . | fromYaml).generated }}
{{- /* A secret that is no longer used stays in the release. Otherwise Helm could not roll back to it. */}}
{{- if or $entries (include "raftkv.auth" . | fromYaml).generated }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "raftkv.generatedSecret" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
  # The data on the volumes outlive the release, and know only these credentials.
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- range $key, $prefix := dict "admin_key" "rftkv_" "admin_password" "" "cluster_token" "" "jwt_secret" "" }}
  {{ $key }}: {{ get $entries $key | default (print $prefix (randAlphaNum 43) | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- end }}
