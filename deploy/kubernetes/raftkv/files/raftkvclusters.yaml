# DefinitionsTest keeps this file and the classes in io.raftkv.operator.api in agreement.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: raftkvclusters.raftkv.io}
spec:
  group: raftkv.io
  scope: Namespaced
  names:
    kind: RaftKVCluster
    listKind: RaftKVClusterList
    plural: raftkvclusters
    singular: raftkvcluster
    shortNames: [rkv]
    categories: [raftkv]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: '.spec.replicas'
          statusReplicasPath: '.status.replicas'
          labelSelectorPath: '.status.selector'
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Nodes, type: integer, jsonPath: '.spec.replicas'}
        - {name: Serving, type: integer, jsonPath: '.status.readyReplicas'}
        - {name: Version, type: string, jsonPath: '.status.version'}
        - {name: Leader, type: string, jsonPath: '.status.leader'}
        - {name: Progress, type: string, jsonPath: '.status.conditions[?(@.type=="Progressing")].reason'}
        - {name: Health, type: string, jsonPath: '.status.conditions[?(@.type=="Degraded")].reason'}
        - {name: Backup, type: date, jsonPath: '.status.lastBackup.takenAt', priority: 1}
        - {name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Degraded")].message', priority: 1}
        - {name: Age, type: date, jsonPath: '.metadata.creationTimestamp'}
      schema:
        openAPIV3Schema:
          description: A cluster of RaftKV nodes.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$')
              message: the name must begin with a letter, and have at most 40 small letters, digits and dashes
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The cluster as it should be.
              type: object
              required: [version]
              x-kubernetes-validations:
                - rule: size(self.users) == 0 || !has(self.auth.enabled) || self.auth.enabled
                  message: users need access control, but auth.enabled is false
                - rule: >-
                    !self.restore.from.startsWith('/') || self.backup.existingClaim != ''
                  message: restore.from names a folder, so backup.existingClaim must name the volume at /backups
                - rule: >-
                    (oldSelf.encryption.existingSecret == '' && oldSelf.encryption.key == '') ||
                    (has(oldSelf.encryption.enabled) && !oldSelf.encryption.enabled) ||
                    self.encryption.existingSecret != '' || self.encryption.key != ''
                  message: the nodes need the key to read their data; set encryption.enabled to false first
              properties:
                version:
                  description: The tag of the image. A change upgrades the followers one by one, and the leader last.
                  type: string
                  pattern: '^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(@sha256:[0-9a-f]{64})?$'
                image:
                  description: The image of the server.
                  type: object
                  default: {}
                  properties:
                    repository:
                      description: The image without its tag.
                      type: string
                      default: raftkv
                      pattern: '^[^\s@]+$'
                    pullPolicy:
                      description: When Kubernetes pulls the image.
                      type: string
                      default: IfNotPresent
                      enum: [Always, IfNotPresent, Never]
                    pullSecrets:
                      description: The Secrets for the registry.
                      type: array
                      default: []
                      items: {type: object, required: [name], properties: {name: {type: string}}}
                replicas:
                  description: >-
                    The number of nodes. Three nodes tolerate the loss of one, and five nodes the loss of two.
                  type: integer
                  default: 3
                  minimum: 1
                  maximum: 51
                storage:
                  description: The volume of each node.
                  type: object
                  default: {}
                  properties:
                    size:
                      description: >-
                        The size of each volume, such as 20Gi. It can grow if the storage class allows that.
                      type: string
                      default: '8Gi'
                      maxLength: 20
                      pattern: '^[1-9][0-9]*(\.[0-9]+)?([KMGTP]i|[kMGTP])$'
                      x-kubernetes-validations:
                        - rule: >-
                            !quantity(self).isLessThan(quantity(oldSelf))
                          message: volumes cannot shrink
                    storageClass:
                      description: >-
                        The storage class of new volumes. Default: that of the Kubernetes cluster.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    whenDeleted:
                      description: >-
                        What happens to the volumes when this resource is deleted. With Retain, a new resource of the
                        same name continues with the data.
                      type: string
                      default: Retain
                      enum: [Retain, Delete]
                resources:
                  description: >-
                    The resources of each node. The memory should be 3.5 times the size of the data, plus 110Mi.
                  type: object
                  default: {requests: {cpu: '250m', memory: '1Gi'}, limits: {memory: '1Gi'}}
                  properties:
                    requests:
                      description: The resources that are reserved.
                      type: object
                      additionalProperties:
                        anyOf: [{type: integer}, {type: string}]
                        x-kubernetes-int-or-string: true
                        pattern: '^[0-9]+(\.[0-9]+)?([KMGTPE]i|[mkMGTPE])?$'
                    limits:
                      description: The most that a node may use.
                      type: object
                      additionalProperties:
                        anyOf: [{type: integer}, {type: string}]
                        x-kubernetes-int-or-string: true
                        pattern: '^[0-9]+(\.[0-9]+)?([KMGTPE]i|[mkMGTPE])?$'
                config:
                  description: >-
                    Settings of the server, such as performance.write_timeout. A change restarts the nodes one by one.
                  type: object
                  default: {}
                  additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                extraEnv:
                  description: More environment variables of the server, in the format of Kubernetes.
                  type: array
                  default: []
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string, minLength: 1}
                      value: {type: string}
                      valueFrom:
                        type: object
                        properties:
                          secretKeyRef:
                            type: object
                            required: [name, key]
                            properties: {name: {type: string}, key: {type: string}, optional: {type: boolean}}
                          configMapKeyRef:
                            type: object
                            required: [name, key]
                            properties: {name: {type: string}, key: {type: string}, optional: {type: boolean}}
                          fieldRef:
                            type: object
                            required: [fieldPath]
                            properties: {apiVersion: {type: string}, fieldPath: {type: string}}
                tls:
                  description: TLS for clients and between the nodes.
                  type: object
                  default: {validity: '2160h', authorityValidity: '87600h', existingSecret: '', extraHosts: []}
                  x-kubernetes-validations:
                    - rule: has(self.enabled) || (self.existingSecret == '' && size(self.extraHosts) == 0)
                      message: existingSecret and extraHosts do not switch TLS on; set enabled to true or false
                    # CEL knows no days. They are read as hours, and the second rule adds 23 hours for each.
                    - rule: >-
                        duration(self.validity.replace('d', 'h')) >= duration('10s') &&
                        duration(self.authorityValidity.replace('d', 'h')) >= duration('30s')
                      message: validity must be at least 10s, and authorityValidity at least 30s
                    - rule: >-
                        !has(self.renewBefore) ||
                        duration(self.renewBefore.replace('d', 'h')).getSeconds() +
                        (self.renewBefore.contains('d') ? 82800 * int(self.renewBefore.split('d')[0]) : 0) <
                        duration(self.validity.replace('d', 'h')).getSeconds() +
                        (self.validity.contains('d') ? 82800 * int(self.validity.split('d')[0]) : 0)
                      message: renewBefore must be shorter than validity
                  properties:
                    enabled:
                      description: >-
                        Whether all ports use TLS with certificates. A change takes several rolling restarts. Default:
                        false; with existingSecret or extraHosts, or once the nodes use TLS, you must set it.
                      type: boolean
                    allowPlain:
                      description: With enabled, whether all ports also accept plain connections, while clients move.
                      type: boolean
                      default: false
                    existingSecret:
                      description: >-
                        Your Secret with tls.crt, tls.key and ca.crt, valid for NAME.NAMESPACE.svc and
                        *.NAME-peers.NAMESPACE.svc. If empty, the operator issues and renews the certificate in the
                        Secret NAME-tls.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    validity:
                      description: How long the nodes' certificate is valid.
                      type: string
                      default: '2160h'
                      maxLength: 32
                      pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                    renewBefore:
                      description: >-
                        How long before its end the certificate is renewed. Default: half of validity.
                      type: string
                      maxLength: 32
                      pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                    authorityValidity:
                      description: >-
                        How long the operator's authority is valid. A new one is added after two thirds of this time.
                      type: string
                      default: '87600h'
                      maxLength: 32
                      pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                    extraHosts:
                      description: More host names or IP addresses for the certificate.
                      type: array
                      default: []
                      maxItems: 50
                      items: {type: string, maxLength: 253, pattern: '^[A-Za-z0-9*:][-A-Za-z0-9.:]*$'}
                auth:
                  description: Access control.
                  type: object
                  default: {existingSecret: ''}
                  x-kubernetes-validations:
                    - rule: has(self.enabled) || self.existingSecret == ''
                      message: existingSecret does not switch access control on; set enabled to true or false
                  properties:
                    enabled:
                      description: >-
                        Whether clients need credentials. A change restarts the nodes one by one. Default: true, but a
                        cluster that an earlier operator ran without access control stays open. With existingSecret,
                        you must set it.
                      type: boolean
                    allowAnonymous:
                      description: With enabled, whether requests without credentials are served, while clients move.
                      type: boolean
                      default: false
                    existingSecret:
                      description: >-
                        Your Secret with admin_password, jwt_secret, cluster_token and, optionally, admin_key. If empty,
                        the operator creates the Secret NAME-auth.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                users:
                  description: Users of the store. Each becomes a RaftKVUser with the name CLUSTER-USER.
                  type: array
                  default: []
                  maxItems: 200
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    description: A user.
                    type: object
                    required: [name]
                    x-kubernetes-validations:
                      - rule: self.name != 'admin'
                        message: the user admin belongs to the operator; choose another name
                      - rule: self.role != 'admin' || size(self.scopes) == 0
                        message: an admin reaches all keys, so it cannot have scopes
                    properties:
                      name:
                        description: The name of the user in the store.
                        type: string
                        maxLength: 63
                        pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      role:
                        description: The role of the user.
                        type: string
                        default: read
                        enum: [read, write, admin]
                      scopes:
                        description: >-
                          The prefixes of the keys that the user may reach. Without scopes, the user reaches all keys.
                        type: array
                        default: []
                        maxItems: 100
                        items: {type: string, minLength: 1, maxLength: 4096}
                      secretName:
                        description: >-
                          The Secret that gets username, password, api_key, url and, with TLS, ca.crt. Default:
                          CLUSTER-USER.
                        type: string
                        default: ''
                        maxLength: 253
                        pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                      rotation:
                        description: Any text. When it changes, the user gets a new password and a new API key.
                        type: string
                        default: ''
                        maxLength: 200
                      rotationGrace:
                        description: How long the previous API key stays valid after a rotation.
                        type: string
                        default: '10m'
                        maxLength: 32
                        pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                backup:
                  description: Backups, which the nodes take by themselves.
                  type: object
                  default: {to: '', existingClaim: '', trigger: ''}
                  x-kubernetes-validations:
                    - rule: self.trigger == '' || self.to != '' || self.existingClaim != ''
                      message: trigger needs a place for the backup; set to or existingClaim
                    - rule: "!has(self.continuous) || !self.continuous || self.to != '' || self.existingClaim != ''"
                      message: continuous needs a place for the backup; set to or existingClaim
                    - rule: >-
                        !self.to.startsWith('/') || (self.existingClaim != '' && (self.to == '/backups' ||
                        self.to.startsWith('/backups/')))
                      message: a folder for backups must be /backups or lie in it, and needs existingClaim
                  properties:
                    to:
                      description: >-
                        The place for backups: s3://bucket/prefix, or a folder. Default: /backups if existingClaim is
                        set; else no backups.
                      type: string
                      default: ''
                      maxLength: 1024
                      pattern: '^((s3://|/).*)?$'
                    schedule:
                      description: >-
                        How old the newest backup may become, such as 6h, and at most 24d. This is the setting backup.every.
                      type: string
                      default: '24h'
                      maxLength: 32
                      pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                    existingSecret:
                      description: >-
                        Your Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, which AWS KMS uses, too. To leave
                        KMS to the pods' role, name the entries RAFTKV_BACKUP__S3_ACCESS_KEY_ID and
                        RAFTKV_BACKUP__S3_SECRET_ACCESS_KEY instead.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    existingClaim:
                      description: >-
                        Your PersistentVolumeClaim that all nodes mount at /backups. It needs the access mode
                        ReadWriteMany.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    trigger:
                      description: Any text. When it changes, the cluster takes one backup now.
                      type: string
                      default: ''
                      maxLength: 200
                    continuous:
                      description: Whether each change reaches the place within seconds, for a restore to any moment.
                      type: boolean
                      default: false
                restore:
                  description: >-
                    The backup from which the data come. A new value of from, store, to, toRevision or trigger replaces
                    all data of the cluster. Removing a field does not.
                  type: object
                  default: {}
                  x-kubernetes-validations:
                    - rule: '!has(self.to) || !has(self.toRevision)'
                      message: set either to or toRevision
                    - rule: >-
                        !(has(self.to) || has(self.toRevision)) ||
                        (self.from != '' && !self.from.endsWith('.rkv') && !self.from.endsWith('.age') && !self.from.endsWith('.enc'))
                      message: to and toRevision need the folder or bucket in from, without the name of a backup
                    # The first restored nodes may back up to the same place while another node still restores.
                    - rule: "!(has(self.to) || has(self.toRevision)) || self.store != ''"
                      message: to and toRevision need store, the 8 characters after raftkv- in the names of the backups
                  properties:
                    from:
                      description: >-
                        A backup, or a folder or bucket for its newest backup. New nodes restore it beside the running
                        ones, and then take over the Service.
                      type: string
                      default: ''
                      maxLength: 1024
                      pattern: '^((s3://|/).*)?$'
                    store:
                      description: >-
                        The identity of the store, such as 56e6efa7, if the place has backups of several stores.
                      type: string
                      default: ''
                      pattern: '^([0-9a-f]{8})?$'
                    to:
                      description: The time to restore from a continuous backup, such as 2026-12-17T14:04:59Z.
                      type: string
                      format: date-time
                      maxLength: 40
                    toRevision:
                      description: The revision to restore from a continuous backup. Subtract 1 from one of etcd's API.
                      type: integer
                      format: int64
                      minimum: 1
                    trigger:
                      description: Any text. When it changes, the same source is restored again.
                      type: string
                      default: ''
                      maxLength: 200
                    existingSecret:
                      description: >-
                        Your Secret with credentials for S3, named as those in backup.existingSecret, or with the secret
                        key of age as identity, or with both.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    keepOldClaims:
                      description: How long the volumes from before a restore are kept after it has succeeded.
                      type: string
                      default: '24h'
                      maxLength: 32
                      pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                encryption:
                  description: Encryption of the data on the volumes. It needs existingSecret or key.
                  type: object
                  default: {existingSecret: '', key: ''}
                  x-kubernetes-validations:
                    # An earlier definition stored enabled: true in every resource, and those must stay editable.
                    - rule: >-
                        !has(self.enabled) || !self.enabled || self.existingSecret != '' || self.key != '' ||
                        (oldSelf.hasValue() && oldSelf.value() == self)
                      optionalOldSelf: true
                      message: nothing is encrypted without a key; set existingSecret or key, or remove enabled
                  properties:
                    enabled:
                      description: >-
                        Whether the data are encrypted. To switch encryption off, set this to false and leave the key
                        in place. Default: true if existingSecret or key is set.
                      type: boolean
                    existingSecret:
                      description: >-
                        Your Secret whose entry keys is the key file. The nodes read it again when it changes.
                      type: string
                      default: ''
                      maxLength: 253
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                    key:
                      description: >-
                        The key in a key service, such as aws-kms:ARN or vault:URL. The keys of existingSecret then only
                        decrypt, which moves a cluster from a Secret to a key service.
                      type: string
                      default: ''
                      maxLength: 2048
                service:
                  description: The Service NAME for clients.
                  type: object
                  default: {}
                  properties:
                    type:
                      description: The type of the Service.
                      type: string
                      default: ClusterIP
                      enum: [ClusterIP, NodePort, LoadBalancer]
                    annotations:
                      description: The annotations of the Service.
                      type: object
                      default: {}
                      additionalProperties: {type: string}
                networkPolicy:
                  description: The NetworkPolicy of the nodes.
                  type: object
                  default: {}
                  properties:
                    enabled:
                      description: Whether only the nodes may connect to the Raft ports.
                      type: boolean
                      default: true
                antiAffinity:
                  description: >-
                    With required, no two nodes run on one machine. With preferred, they may if there are too few
                    machines.
                  type: string
                  default: required
                  enum: [required, preferred]
                nodeSelector:
                  description: The labels of the machines on which the nodes may run.
                  type: object
                  default: {}
                  additionalProperties: {type: string}
                tolerations:
                  description: The tolerations of the pods.
                  type: array
                  default: []
                  items:
                    type: object
                    properties:
                      key: {type: string}
                      operator: {type: string}
                      value: {type: string}
                      effect: {type: string}
                      tolerationSeconds: {type: integer, format: int64}
                priorityClassName:
                  description: The priority class of the pods.
                  type: string
                  default: ''
                  maxLength: 253
                  pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                serviceAccountName:
                  description: The service account of the pods, for example one with an AWS role for backups.
                  type: string
                  default: ''
                  maxLength: 253
                  pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$'
                podAnnotations:
                  description: More annotations of the pods. A change restarts the nodes one by one.
                  type: object
                  default: {}
                  additionalProperties: {type: string}
                podLabels:
                  description: More labels of the pods. A change restarts the nodes one by one.
                  type: object
                  default: {}
                  additionalProperties: {type: string}
                minReadySeconds:
                  description: How long all nodes must have been ready before the next one is restarted or removed.
                  type: integer
                  default: 5
                  minimum: 0
                  maximum: 3600
                preStopSeconds:
                  description: How long a stopping node keeps serving, so that the Service can drop it first.
                  type: integer
                  default: 5
                  minimum: 0
                  maximum: 300
                replaceAfter:
                  description: >-
                    How long a machine may fail to confirm the end of a deleted pod. The operator then deletes that
                    node's claim, although the data may be sound. With 0s it never does.
                  type: string
                  x-kubernetes-validations:
                    # The operator cannot tell a user's 10m from the default that an earlier definition stored.
                    - rule: self != '10m' || (oldSelf.hasValue() && oldSelf.value() == '10m')
                      optionalOldSelf: true
                      message: write 600s for ten minutes, because 10m was once the default
                  default: '0s'
                  maxLength: 32
                  pattern: '^[0-9]+(ms|s|m|h|d)([0-9]+(ms|s|m|h))*$'
                paused:
                  description: >-
                    Whether the operator leaves pods and volumes alone. It still reports, and renews certificates.
                  type: boolean
                  default: false
            status:
              description: The cluster as the operator last saw it.
              type: object
              properties:
                observedGeneration:
                  description: The generation of the resource that this status describes.
                  type: integer
                  format: int64
                replicas:
                  description: The number of nodes.
                  type: integer
                readyReplicas:
                  description: The number of nodes that serve and have caught up.
                  type: integer
                selector:
                  description: The label selector of the pods that serve.
                  type: string
                leader:
                  description: The node that leads.
                  type: string
                version:
                  description: The tag of the image that all nodes last ran together.
                  type: string
                timeline:
                  description: The number of the data that are served. Each restore begins the next timeline.
                  type: integer
                members:
                  description: The nodes.
                  type: array
                  items:
                    description: A node.
                    type: object
                    properties:
                      name:
                        description: The name of the node and of its pod.
                        type: string
                      role:
                        description: Leader, Follower, or None for a node that is no member.
                        type: string
                      ready:
                        description: Whether the node serves and has caught up.
                        type: boolean
                      version:
                        description: The tag of the pod's image.
                        type: string
                      message:
                        description: Why the node is not ready.
                        type: string
                lastBackup:
                  description: The newest backup of the data that are served.
                  type: object
                  properties:
                    name:
                      description: The name of the backup.
                      type: string
                    location:
                      description: The place and the name, as restore.from takes them.
                      type: string
                    takenAt:
                      description: When the backup was taken.
                      type: string
                      format: date-time
                    trigger:
                      description: The last value of backup.trigger for which a backup was taken.
                      type: string
                restoredFrom:
                  description: The backup, or the place and moment, from which the served data began.
                  type: string
                certificateExpiresAt:
                  description: When the nodes' certificate ends.
                  type: string
                  format: date-time
                adminSecret:
                  description: >-
                    The Secret whose admin_password logs in the user admin. Missing without access control.
                  type: string
                conditions:
                  description: >-
                    Ready: a quorum serves. Progressing: the spec is not reached yet. Degraded: something is wrong.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ['True', 'False', Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer, format: int64}
                      lastTransitionTime: {type: string, format: date-time}
