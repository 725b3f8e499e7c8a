# All the rights that a site needs: they end at one namespace.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hansad
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hansad
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, list, watch, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, get, list, delete]
  - apiGroups: [""]
    resources: [resourcequotas, limitranges]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, list, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hansad
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hansad
subjects:
  - kind: ServiceAccount
    name: hansad
