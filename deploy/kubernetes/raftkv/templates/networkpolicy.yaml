{{- if and (include "raftkv.hasCluster" .) .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "raftkv.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "raftkv.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}, {port: 9090}, {port: 2379}]
      {{- with include "raftkv.clients" . | fromYamlArray }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    # Only the nodes reach the Raft port. They also join through the HTTP port.
    - ports: [{port: 7000}, {port: 8080}]
      from:
        - podSelector:
            matchLabels: {{- include "raftkv.selector" . | nindent 14 }}
{{- end }}
