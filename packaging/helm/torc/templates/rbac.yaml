{{- if include "torc.rbac" . }}
# Lets a pod that is being deleted tell a scale-down from a restart.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "torc.name" . }}-node
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "torc.name" . }}-node
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ include "torc.name" . | quote }}], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "torc.name" . }}-node
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "torc.name" . }}-node}
subjects:
  - {kind: ServiceAccount, name: {{ include "torc.name" . }}-node, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
