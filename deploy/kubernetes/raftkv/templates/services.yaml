{{- if include "raftkv.hasCluster" . }}
{{- $name := include "raftkv.name" . }}
# The service for clients: any node that is ready takes any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "raftkv.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http}
    - name: grpc
      port: 9090
      targetPort: grpc
      {{- if or (not .Values.tls.enabled) .Values.tls.allowPlain }}
      appProtocol: kubernetes.io/h2c
      {{- end }}
    - {name: etcd, port: 2379, targetPort: etcd}
---
# The service for connections between the nodes. Each node has a host name of its own, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "raftkv.selector" . | nindent 4 }}
  ports:
    - {name: raft, port: 7000, targetPort: raft}
    - {name: http, port: 8080, targetPort: http}
    - {name: grpc, port: 9090, targetPort: grpc}
    - {name: etcd, port: 2379, targetPort: etcd}
{{- end }}
