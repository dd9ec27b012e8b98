{{- /* With --reuse-values, an older release has none of the operator's defaults. So the template repeats them. */}}
{{- $operator := .Values.operator | default dict }}
{{- if $operator.enabled }}
{{- $name := include "raftkv.operator.name" . }}
{{- $image := $operator.image | default dict }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.operator.labels" . | nindent 4 }}
spec:
  replicas: {{ dig "replicas" 1 $operator }}
  # The stores keep serving without the operator, so two of its versions never need to run at once.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "raftkv.operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "raftkv.operator.selector" . | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.openshift }}
        runAsUser: 10001
        runAsGroup: 10001
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      {{- with $image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $operator.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with $operator.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $operator.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: operator
          image: "{{ $image.repository | default "raftkv-operator" }}:{{ $image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ $image.pullPolicy | default "IfNotPresent" }}
          args:
            - --health-addr=:8081
            - --lease-namespace={{ .Release.Namespace }}
            - --log-format=json
            {{- range $operator.namespaces }}
            - --namespace={{ . }}
            {{- end }}
          ports:
            - {name: health, containerPort: 8081}
          startupProbe:
            httpGet: {path: /health, port: health}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /health, port: health}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /ready, port: health}
            periodSeconds: 5
            timeoutSeconds: 2
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          {{- with $operator.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- else }}
          resources: {requests: {cpu: 50m, memory: 384Mi}, limits: {memory: 384Mi}}
          {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 16Mi}}
{{- end }}
