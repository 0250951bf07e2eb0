{{/* Short enough for every suffix to fit a DNS label. */}}
{{- define "torc.name" -}}
{{- $name := ternary .Release.Name (printf "%s-torc" .Release.Name) (contains "torc" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{- define "torc.host" -}}
{{ include "torc.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "torc.peers" -}}
{{ include "torc.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/*
No ring is founded until the first three pods have answered, so there cannot be two. The headless name adds all other pods, which may
have a ring when those three have lost their volumes. The list does not depend on replicaCount, so scaling restarts no pod.
*/}}
{{- define "torc.join" -}}
{{ range until 3 }}{{ include "torc.name" $ }}-{{ . }}.{{ include "torc.peers" $ }}:6379,{{ end }}{{ include "torc.peers" . }}:6379
{{- end }}

{{- define "torc.secret" -}}
{{ .Values.auth.existingSecret | default (include "torc.name" .) }}
{{- end }}

{{/* Empty in a plain `helm template`, whose hooks kubectl would apply as ordinary resources. Only a cluster's list of APIs has kinds. */}}
{{- define "torc.runsHooks" -}}
{{ if .Capabilities.APIVersions.Has "apps/v1/StatefulSet" }}true{{ end }}
{{- end }}

{{/* `helm upgrade --reuse-values` omits the defaults that the installed chart did not have. */}}
{{- define "torc.rbac" -}}
{{ if dig "create" true (.Values.rbac | default dict) }}true{{ end }}
{{- end }}

{{- define "torc.instance" -}}
app.kubernetes.io/name: torc
app.kubernetes.io/instance: {{ include "torc.name" . | quote }}
{{- end }}

{{- define "torc.selector" -}}
{{ include "torc.instance" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "torc.labels" -}}
{{ include "torc.instance" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Fields that all containers share. */}}
{{- define "torc.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* Fields that the pods of nodes and hooks share. */}}
{{- define "torc.pod" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* The login of `torc`. */}}
{{- define "torc.clientEnv" -}}
- {name: TORC_CLIENT_PASSWORD_FILE, value: /run/secrets/torc/password}
{{- if .Values.tls.existingSecret }}
- {name: TORC_CLIENT_TLS_CA, value: /run/secrets/torc-tls/ca.crt}
- {name: TORC_CLIENT_TLS_NAME, value: {{ include "torc.host" . }}}
{{- end }}
{{- end }}

{{/* Takes (list PORT PATH). Not httpGet: a gateway, and a node with tls.only, answer plain HTTP only within the pod. */}}
{{- define "torc.probe" -}}
exec:
  command:
    - bash
    - -c
    - >-
      exec 3<>/dev/tcp/localhost/{{ first . }} &&
      printf 'GET {{ last . }} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
      read -r _ code _ <&3 && [ "$code" = 200 ]
timeoutSeconds: 5
{{- end }}
