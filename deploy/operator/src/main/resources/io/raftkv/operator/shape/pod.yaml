# The parts of a node's pod that no spec changes. The class Pods adds the rest. A change here restarts all clusters.
apiVersion: v1
kind: Pod
spec:
  # A stop takes up to ten seconds, or more if the disk is slow. The time of preStop is added.
  terminationGracePeriodSeconds: 55
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  containers:
    - name: raftkv
      # The operator reads from the last lines of the log why a server cannot start.
      terminationMessagePolicy: FallbackToLogsOnError
      ports:
        - {name: http, containerPort: 8080}
        - {name: grpc, containerPort: 9090}
        - {name: etcd, containerPort: 2379}
        - {name: raft, containerPort: 7000}
      # A start may read much data from the disk, so it has ten minutes.
      startupProbe:
        httpGet: {path: /health, port: http}
        periodSeconds: 1
        timeoutSeconds: 2
        failureThreshold: 600
      livenessProbe:
        httpGet: {path: /health, port: http}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 3
      readinessProbe:
        httpGet: {path: /ready, port: http}
        periodSeconds: 1
        timeoutSeconds: 2
        failureThreshold: 4
      lifecycle:
        preStop: {exec: {command: [sleep]}}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
