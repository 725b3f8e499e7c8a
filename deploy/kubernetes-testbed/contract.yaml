# The rules of tenant.yaml without a quota, for tests of large jobs.
apiVersion: v1
kind: Namespace
metadata: {name: contract, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: hansad, namespace: contract}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: hansad, namespace: contract}
rules:
  - {apiGroups: [""], resources: [pods, configmaps], verbs: [create, get, list, watch, patch, delete]}
  - {apiGroups: [""], resources: [pods/exec, pods/attach], verbs: [create, get]}
  - {apiGroups: [""], resources: [pods/log, events, resourcequotas, limitranges], verbs: [get, list, watch]}
  - {apiGroups: [batch], resources: [jobs], verbs: [create, get, list, watch, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: hansad, namespace: contract}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hansad}
subjects: [{kind: ServiceAccount, name: hansad, namespace: contract}]
