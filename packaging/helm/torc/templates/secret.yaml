{{- /* The Secret is created once. No upgrade, rollback or apply may change it, since the ring keeps its own copy of each value. */}}
{{- if not (or .Values.auth.existingSecret (lookup "v1" "Secret" .Release.Namespace (include "torc.name" .))) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "torc.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
{{- if include "torc.runsHooks" . }}
  annotations:
    # A hook is no part of a revision, so a rollback or an uninstall leaves it alone.
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
{{- else }}
# Each rendering has new values, which Kubernetes must refuse. Set auth.existingSecret to apply the chart more than once.
immutable: true
{{- end }}
data:
  {{- range list "ring-secret" "password" "sentinel-password" }}
  {{ . }}: {{ randAlphaNum 48 | b64enc | quote }}
  {{- end }}
{{- end }}
