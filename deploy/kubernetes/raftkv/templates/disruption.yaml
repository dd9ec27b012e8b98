{{- if include "raftkv.hasCluster" . }}
# Kubernetes may only evict one pod of this store at a time, for example when it drains machines.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "raftkv.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raftkv.selector" . | nindent 6 }}
{{- end }}
