{{- if include "raftkv.hasCluster" . }}
{{- $name := include "raftkv.name" . }}
{{- include "raftkv.guardQuorum" . }}
{{- $encryption := .Values.encryption | default dict }}
{{- if and $encryption.enabled (not $encryption.existingSecret) }}
{{- fail "encryption.existingSecret is needed where encryption.enabled is true" }}
{{- end }}
{{- /* A secret alone does not switch these on, because that would lock out the clients of a running release. */}}
{{- range $section := list "auth" "tls" }}
{{- $values := index $.Values $section }}
{{- if and $values.existingSecret (not (kindIs "bool" $values.enabled)) }}
{{- fail (printf "%[1]s.existingSecret has no effect alone; set %[1]s.enabled to true, or to false to leave the secret unused" $section) }}
{{- end }}
{{- end }}
{{- if and .Values.tls.clientCertificates (not (kindIs "bool" .Values.tls.enabled)) }}
{{- fail "tls.clientCertificates has no effect alone; set tls.enabled to true, or to false to leave it unused" }}
{{- end }}
{{- /* Vault's Agent Injector refuses a pod without a token of its service account. Only the agent mounts this volume. */}}
{{- $annotations := .Values.podAnnotations | default dict }}
{{- $tokenVolume := "vault.hashicorp.com/agent-service-account-token-volume-name" }}
{{- $injected := regexMatch "^(1|t|T|true|True|TRUE)$" (get $annotations "vault.hashicorp.com/agent-inject" | toString) }}
{{- $vaultToken := and $injected (not (hasKey $annotations $tokenVolume)) }}
{{- if and .Values.tls.enabled .Values.tls.clientCertificates .Values.tls.allowPlain }}
{{- fail "with tls.allowPlain a client could connect without a certificate; set tls.clientCertificates when you remove tls.allowPlain" }}
{{- end }}
{{- /* A variable that the user sets replaces the chart's, since Kubernetes refuses to apply a name twice. */}}
{{- $own := include "raftkv.ownVariables" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "raftkv.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # A cluster starts once all of its first nodes run, so the pods must start at the same time.
  podManagementPolicy: Parallel
  # Updates replace one pod after the other, once the previous pod has been ready for a while. With a partition, a pod
  # that somebody deletes during the update comes back with the new version. This helps if no pod becomes ready before
  # the others are updated.
  {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
  updateStrategy: {type: OnDelete}
  {{- else }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- end }}
  minReadySeconds: 5
  persistentVolumeClaimRetentionPolicy:
    whenScaled: {{ .Values.storage.whenScaled }}
    whenDeleted: {{ .Values.storage.whenDeleted }}
  selector:
    matchLabels: {{- include "raftkv.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "raftkv.selector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
        {{- if $vaultToken }}
        {{ $tokenVolume }}: vault-login
        {{- end }}
      {{- end }}
    spec:
      # preStop takes five seconds and a stop up to ten, or more if the disk is slow.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.openshift }}
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "raftkv.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "raftkv.selector" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "raftkv.selector" . | nindent 14 }}
      containers:
        - name: raftkv
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenance }}
          # Run no server, so that the tools can work on the data. The shell ends at the first SIGTERM.
          command: [sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: RAFTKV_RAFT__ENABLED, value: "true"}
            - {name: RAFTKV_RAFT__NODE_ID, value: $(POD_NAME)}
            - {name: RAFTKV_RAFT__RAFT_ADDR, value: "$(POD_NAME).{{ $name }}-peers.{{ .Release.Namespace }}.svc:7000"}
            - {name: RAFTKV_RAFT__INITIAL_CLUSTER, value: {{ include "raftkv.initialCluster" . | quote }}}
            # New nodes join the cluster through this address, and so do nodes that lost their volume.
            - {name: RAFTKV_RAFT__JOIN_ADDR, value: "{{ include "raftkv.scheme" . }}://{{ $name }}.{{ .Release.Namespace }}.svc:8080{{ if and .Values.tls.enabled .Values.tls.allowPlain }},http://{{ $name }}.{{ .Release.Namespace }}.svc:8080{{ end }}"}
            {{- range $variable := include "raftkv.accessVariables" . | fromYamlArray }}
            {{- if not (hasKey $own $variable.name) }}
            - {{ toYaml $variable | indent 14 | trim }}
            {{- end }}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - {name: RAFTKV_TLS__ENABLED, value: "true"}
            - {name: RAFTKV_TLS__CERT_FILE, value: /etc/raftkv/tls/tls.crt}
            - {name: RAFTKV_TLS__KEY_FILE, value: /etc/raftkv/tls/tls.key}
            - {name: RAFTKV_TLS__CA_FILE, value: /etc/raftkv/tls/ca.crt}
            {{- if .Values.tls.allowPlain }}
            - {name: RAFTKV_TLS__ALLOW_PLAIN, value: "true"}
            {{- end }}
            {{- if .Values.tls.clientCertificates }}
            - {name: RAFTKV_TLS__ENABLE_MTLS, value: "true"}
            {{- else if not (hasKey .Values.config "tls.enable_mtls") }}
            - {name: RAFTKV_TLS__ENABLE_MTLS, value: "false"}
            {{- end }}
            {{- end }}
            {{- if $encryption.existingSecret }}
            - {name: RAFTKV_ENCRYPTION__ENABLED, value: {{ ne (toString $encryption.enabled) "false" | quote }}}
            - {name: RAFTKV_ENCRYPTION__KEY, value: "file:/etc/raftkv/encryption/keys"}
            {{- end }}
            {{- range $path, $value := .Values.config }}
            - {name: RAFTKV_{{ $path | replace "." "__" | upper }}, value: {{ include "raftkv.setting" $value | quote }}}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if .Values.backup.existingSecret }}
          envFrom:
            - secretRef: {name: {{ .Values.backup.existingSecret }}}
          {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: grpc, containerPort: 9090}
            - {name: etcd, containerPort: 2379}
            - {name: raft, containerPort: 7000}
          {{- if not .Values.maintenance }}
          # A start may read much data from the disk, so it has ten minutes.
          startupProbe:
            {{- include "raftkv.probe" (list . "/health") | nindent 12 }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            {{- include "raftkv.probe" (list . "/health") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            {{- include "raftkv.probe" (list . "/ready") | nindent 12 }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Wait until no service sends requests to this pod. Then the server hands over the leadership and finishes
          # its requests.
          lifecycle:
            preStop: {exec: {command: [sleep, "5"]}}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /etc/raftkv/tls, readOnly: true}
            {{- end }}
            {{- if $encryption.existingSecret }}
            - {name: encryption, mountPath: /etc/raftkv/encryption, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
        {{- if $vaultToken }}
        - {name: vault-login, projected: {sources: [{serviceAccountToken: {path: token}}]}}
        {{- end }}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: {secretName: {{ required "tls.existingSecret is needed where tls.enabled is true" .Values.tls.existingSecret }}, defaultMode: 288}
        {{- end }}
        {{- with $encryption.existingSecret }}
        - name: encryption
          secret: {secretName: {{ . }}, defaultMode: 288}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
{{- end }}
