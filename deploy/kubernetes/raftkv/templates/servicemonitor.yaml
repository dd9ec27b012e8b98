{{- if and (include "raftkv.hasCluster" .) .Values.serviceMonitor.enabled }}
{{- $name := include "raftkv.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "raftkv.selector" . | nindent 6 }}
      app.kubernetes.io/component: peers
    # The Service of a RaftKVCluster with the name of this release has the same labels.
    matchExpressions:
      - {key: app.kubernetes.io/managed-by, operator: NotIn, values: [raftkv-operator]}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      scheme: {{ include "raftkv.scheme" . }}
      {{- with .Values.serviceMonitor.existingSecret }}
      authorization:
        credentials: {name: {{ quote . }}, key: api_key}
      {{- end }}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca: {secret: {name: {{ .Values.tls.existingSecret }}, key: ca.crt}}
        {{- if .Values.tls.clientCertificates }}
        cert: {secret: {name: {{ .Values.tls.existingSecret }}, key: tls.crt}}
        keySecret: {name: {{ .Values.tls.existingSecret }}, key: tls.key}
        {{- end }}
      {{- end }}
      # Each cluster must be a job of its own, with a name that begins with raftkv: the alerts expect that.
      relabelings:
        - targetLabel: job
          replacement: {{ if hasPrefix "raftkv" .Release.Name }}{{ .Release.Name }}{{ else }}raftkv-{{ .Release.Name }}{{ end }}
{{- end }}
