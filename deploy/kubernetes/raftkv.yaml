# Three nodes of RaftKV in the namespace raftkv, for those who have no Helm: generated from the chart beside this file.
# Put your registry before the image's name, then: kubectl apply -f raftkv.yaml
# The pods wait for the Secret raftkv-auth: docs/deployment.md has the command that creates it.
# Before you apply this file to a running store, read docs/upgrades.md.
apiVersion: v1
kind: Namespace
metadata:
  name: raftkv
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raftkv
  namespace: raftkv
  labels:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
    app.kubernetes.io/version: "2.0.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: raftkv
      app.kubernetes.io/instance: raftkv
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}, {port: 9090}, {port: 2379}]
    # Only the nodes reach the Raft port. They also join through the HTTP port.
    - ports: [{port: 7000}, {port: 8080}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raftkv
              app.kubernetes.io/instance: raftkv
---
# Kubernetes may only evict one pod of this store at a time, for example when it drains machines.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftkv
  namespace: raftkv
  labels:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
    app.kubernetes.io/version: "2.0.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raftkv
      app.kubernetes.io/instance: raftkv
---
# The service for clients: any node that is ready takes any request.
apiVersion: v1
kind: Service
metadata:
  name: raftkv
  namespace: raftkv
  labels:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
    app.kubernetes.io/version: "2.0.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
  ports:
    - {name: http, port: 8080, targetPort: http}
    - name: grpc
      port: 9090
      targetPort: grpc
      appProtocol: kubernetes.io/h2c
    - {name: etcd, port: 2379, targetPort: etcd}
---
# The service for connections between the nodes. Each node has a host name of its own, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: raftkv-peers
  namespace: raftkv
  labels:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
    app.kubernetes.io/version: "2.0.0"
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
  ports:
    - {name: raft, port: 7000, targetPort: raft}
    - {name: http, port: 8080, targetPort: http}
    - {name: grpc, port: 9090, targetPort: grpc}
    - {name: etcd, port: 2379, targetPort: etcd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftkv
  namespace: raftkv
  labels:
    app.kubernetes.io/name: raftkv
    app.kubernetes.io/instance: raftkv
    app.kubernetes.io/version: "2.0.0"
spec:
  replicas: 3
  serviceName: raftkv-peers
  # A cluster starts once all of its first nodes run, so the pods must start at the same time.
  podManagementPolicy: Parallel
  # Updates replace one pod after the other, once the previous pod has been ready for a while. With a partition, a pod
  # that somebody deletes during the update comes back with the new version. This helps if no pod becomes ready before
  # the others are updated.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  minReadySeconds: 5
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: raftkv
      app.kubernetes.io/instance: raftkv
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raftkv
        app.kubernetes.io/instance: raftkv
    spec:
      # preStop takes five seconds and a stop up to ten, or more if the disk is slow.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: raftkv
                  app.kubernetes.io/instance: raftkv
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: raftkv
              app.kubernetes.io/instance: raftkv
      containers:
        - name: raftkv
          image: "raftkv:2.0.0"
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: RAFTKV_RAFT__ENABLED, value: "true"}
            - {name: RAFTKV_RAFT__NODE_ID, value: $(POD_NAME)}
            - {name: RAFTKV_RAFT__RAFT_ADDR, value: "$(POD_NAME).raftkv-peers.raftkv.svc:7000"}
            - {name: RAFTKV_RAFT__INITIAL_CLUSTER, value: "raftkv-0=raftkv-0.raftkv-peers.raftkv.svc:7000,raftkv-1=raftkv-1.raftkv-peers.raftkv.svc:7000,raftkv-2=raftkv-2.raftkv-peers.raftkv.svc:7000"}
            # New nodes join the cluster through this address, and so do nodes that lost their volume.
            - {name: RAFTKV_RAFT__JOIN_ADDR, value: "http://raftkv.raftkv.svc:8080"}
            - name: RAFTKV_AUTH__ENABLED
              value: "true"
            - name: RAFTKV_AUTH__JWT_SECRET
              valueFrom:
                secretKeyRef:
                  key: jwt_secret
                  name: raftkv-auth
            - name: RAFTKV_AUTH__ADMIN_PASSWORD
              valueFrom:
                secretKeyRef:
                  key: admin_password
                  name: raftkv-auth
            - name: RAFTKV_AUTH__ADMIN_KEY
              valueFrom:
                secretKeyRef:
                  key: admin_key
                  name: raftkv-auth
                  optional: true
            - name: RAFTKV_RAFT__CLUSTER_TOKEN
              valueFrom:
                secretKeyRef:
                  key: cluster_token
                  name: raftkv-auth
            - name: RAFTKV_TLS__PEER_ALLOW_PLAIN
              value: "false"
            - {name: RAFTKV_ETCD__ADDR, value: ":2379"}
            - {name: RAFTKV_OBSERVABILITY__LOG_FORMAT, value: "json"}
          ports:
            - {name: http, containerPort: 8080}
            - {name: grpc, containerPort: 9090}
            - {name: etcd, containerPort: 2379}
            - {name: raft, containerPort: 7000}
          # A start may read much data from the disk, so it has ten minutes.
          startupProbe:
            httpGet: {path: /health, port: http, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Wait until no service sends requests to this pod. Then the server hands over the leadership and finishes
          # its requests.
          lifecycle:
            preStop: {exec: {command: [sleep, "5"]}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 8Gi}}
