# DefinitionsTest keeps this file and the classes in io.raftkv.operator.api in agreement.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: raftkvusers.raftkv.io}
spec:
  group: raftkv.io
  scope: Namespaced
  names:
    kind: RaftKVUser
    listKind: RaftKVUserList
    plural: raftkvusers
    singular: raftkvuser
    shortNames: [rkvuser]
    categories: [raftkv]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Cluster, type: string, jsonPath: '.spec.cluster'}
        - {name: Role, type: string, jsonPath: '.spec.role'}
        - {name: Secret, type: string, jsonPath: '.status.secretName'}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message', priority: 1}
        - {name: Age, type: date, jsonPath: '.metadata.creationTimestamp'}
      schema:
        openAPIV3Schema:
          description: A user of a RaftKVCluster, with a password and an API key in a Secret.
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: >-
                (self.spec.username == '' ? self.metadata.name : self.spec.username) != 'admin'
              message: the user admin belongs to the operator; choose another name
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The user as it should be.
              type: object
              required: [cluster]
              x-kubernetes-validations:
                - rule: self.role != 'admin' || size(self.scopes) == 0
                  message: an admin reaches all keys, so it cannot have scopes
              properties:
                cluster:
                  description: The RaftKVCluster in the same namespace.
                  type: string
                  maxLength: 40
                  pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: cluster cannot change; create another RaftKVUser
                username:
                  description: >-
                    The name of the user in the store. Default: the name of this resource.
                  type: string
                  default: ''
                  maxLength: 63
                  pattern: '^([A-Za-z0-9][A-Za-z0-9._@-]*)?$'
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: username cannot change; create another RaftKVUser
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
                    The Secret that gets username, password, api_key, url and, with TLS, ca.crt. Default: the name of
                    this resource.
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
            status:
              description: The user as the operator last saw it.
              type: object
              properties:
                observedGeneration:
                  description: The generation of the resource that this status describes.
                  type: integer
                  format: int64
                secretName:
                  description: The Secret with the credentials.
                  type: string
                conditions:
                  description: >-
                    Ready: the store accepts the credentials in the Secret.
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
