{{- $name := include "quorate.name" . }}
{{- $metadata := include "quorate.metadata" (list . "-members" dict) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  # The wanted size and limits.
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ quote $name }}]
    verbs: [get]
  # The record of the founding. Kubernetes cannot limit `create` to a name.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-founding]
    verbs: [get, update]
  # Pods that stop together take turns. Those of a broken revision are deleted,
  # because a rolling update would wait for them for ever.
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [{{ range $i := until 31 }}{{ if $i }}, {{ end }}{{ $name }}-{{ $i }}{{ end }}]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-members}
# Without a namespace, a subject is in that of the binding.
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-members}
