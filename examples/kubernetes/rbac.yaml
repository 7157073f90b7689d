# What ordeal needs in the namespace of the store: kubectl apply -n NAMESPACE -f rbac.yaml
# To run from outside the cluster, add your user to the subjects. Remove the rules of faults that you do not want.
apiVersion: v1
kind: ServiceAccount
metadata: {name: ordeal}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ordeal-faults}
rules:
  # Every run.
  - {apiGroups: [''], resources: [pods, events], verbs: [list, watch]}
  - {apiGroups: [''], resources: [pods/log], verbs: [get]}
  # Runs from outside the cluster.
  - {apiGroups: [''], resources: [pods/portforward], verbs: [get, create]}
  # Network and process faults. Commands need only exec.
  - {apiGroups: [''], resources: [pods/ephemeralcontainers], verbs: [patch]}
  - {apiGroups: [''], resources: [pods/exec], verbs: [get, create]}
  # delete-pod, rolling-restart, and skipping the restart back-off.
  - {apiGroups: [''], resources: [pods], verbs: [delete]}
  # evict-pod.
  - {apiGroups: [''], resources: [pods/eviction], verbs: [create]}
  # ordeal init, and reading podManagementPolicy.
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ordeal-faults}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ordeal-faults}
subjects:
  - {kind: ServiceAccount, name: ordeal}
