# Optional. With it the site takes its pools from the nodes, and counts the pods of other namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: hansad-view-of-nodes
rules:
  - apiGroups: [""]
    resources: [nodes, pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: hansad-view-of-nodes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: hansad-view-of-nodes
subjects:
  - kind: ServiceAccount
    name: hansad
    namespace: hansa  # change: the site's namespace
