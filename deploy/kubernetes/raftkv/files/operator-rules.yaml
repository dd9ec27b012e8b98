# The rights of the operator in each namespace that it watches. It cannot list Secrets, and cannot enter pods.
- {apiGroups: [raftkv.io], resources: [raftkvclusters], verbs: [get, list, watch]}
- {apiGroups: [raftkv.io], resources: [raftkvusers], verbs: [get, list, watch, create, update, patch, delete]}
- {apiGroups: [raftkv.io], resources: [raftkvclusters/status, raftkvusers/status], verbs: [patch]}
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch, create, delete]}
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, create, update, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [get, create, update, delete]}
# The operator deletes none of the next three. With the admission plugin OwnerReferencesPermissionEnforcement, it
# needs that right to change their owners.
- {apiGroups: [""], resources: [configmaps], verbs: [get, create, update, delete]}
- {apiGroups: [""], resources: [services], verbs: [get, create, patch, delete]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch, delete]}
# The operator reads events to learn why a volume is not bound or not mounted.
- {apiGroups: [""], resources: [events], verbs: [list, create]}
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, create, patch, delete]}
# The operator needs the Lease only in the namespace of --lease-namespace.
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update, patch]}
