{{- define "raftkv.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "raftkv.selector" -}}
app.kubernetes.io/name: raftkv
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "raftkv.labels" -}}
{{ include "raftkv.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "raftkv.scheme" -}}
{{ if .Values.tls.enabled }}https{{ else }}http{{ end }}
{{- end }}

{{/* A setting as text. Helm reads integers as floating-point numbers, which it would print as 2e+06. */}}
{{- define "raftkv.setting" -}}
{{- if and (kindIs "float64" .) (eq . (floor .)) }}{{ int64 . }}{{ else }}{{ . }}{{ end -}}
{{- end }}

{{/* A probe of a path on the node. If clients need certificates, curl sends the node's own, since kubelet has none. */}}
{{- define "raftkv.probe" -}}
{{- $root := index . 0 -}}
{{- if and $root.Values.tls.enabled $root.Values.tls.clientCertificates -}}
exec:
  command: [curl, -fsSk, --cert, /etc/raftkv/tls/tls.crt, --key, /etc/raftkv/tls/tls.key, "https://localhost:8080{{ index . 1 }}"]
{{- else -}}
httpGet: {path: {{ index . 1 }}, port: http, scheme: {{ include "raftkv.scheme" $root | upper }}}
{{- end -}}
{{- end }}

{{/* The first nodes of the cluster with their addresses for other nodes. All of them must run to create it. */}}
{{- define "raftkv.initialCluster" -}}
{{- $name := include "raftkv.name" . -}}
{{- $members := list -}}
{{- range $i := until (int (min .Values.initialReplicas (.Values.replicas | default .Values.initialReplicas))) -}}
{{- $members = append $members (printf "%s-%d=%s-%d.%s-peers.%s.svc:7000" $name $i $name $i $name $.Release.Namespace) -}}
{{- end -}}
{{- join "," $members -}}
{{- end }}

{{/* "true" if the release has nodes of its own. The values of an older release have no section cluster. */}}
{{- define "raftkv.hasCluster" -}}
{{ if dig "enabled" true (.Values.cluster | default dict) }}true{{ end }}
{{- end }}

{{- define "raftkv.operator.name" -}}
{{ include "raftkv.name" . | trimSuffix "-operator" }}-operator
{{- end }}

{{/* The operator's pods have another name than the nodes, so that no service of the nodes selects them. */}}
{{- define "raftkv.operator.selector" -}}
app.kubernetes.io/name: raftkv-operator
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "raftkv.operator.labels" -}}
{{ include "raftkv.labels" . | replace (include "raftkv.selector" .) (include "raftkv.operator.selector" .) }}
{{- end }}

{{/* A role and its binding to the operator. Takes the root, a name, a namespace or "" for all, and the rules. */}}
{{- define "raftkv.operator.role" -}}
{{- $root := index . 0 -}}
{{- $name := index . 1 -}}
{{- $namespace := index . 2 -}}
{{- $kind := ternary "ClusterRole" "Role" (empty $namespace) -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- include "raftkv.operator.labels" $root | nindent 4 }}
rules: {{- toYaml (index . 3) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- include "raftkv.operator.labels" $root | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "raftkv.operator.name" $root }}, namespace: {{ $root.Release.Namespace }}}
{{- end }}
