{{- $operator := .Values.operator | default dict }}
{{- if $operator.enabled }}
{{- $name := include "raftkv.operator.name" . }}
{{- $rules := list }}
{{- $leaseRules := list }}
{{- range .Files.Get "files/operator-rules.yaml" | fromYamlArray }}
{{- if has "leases" .resources }}
{{- $leaseRules = append $leaseRules . }}
{{- else }}
{{- $rules = append $rules . }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.operator.labels" . | nindent 4 }}
---
# The operator's pods elect their leader by a Lease in their own namespace.
{{ include "raftkv.operator.role" (list . (printf "%s-lease" $name) .Release.Namespace $leaseRules) }}
{{- range $operator.namespaces | default (list "") }}
---
# The name has the release's namespace, because releases in different namespaces may have the same name.
{{ include "raftkv.operator.role" (list $ (printf "%s-%s" $name $.Release.Namespace) . $rules) }}
{{- end }}
{{- end }}
