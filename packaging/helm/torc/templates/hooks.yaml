{{- if include "torc.runsHooks" . }}
{{- range $hook := list "pre-upgrade" "pre-rollback" }}
{{- with $ }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "torc.name" . }}-{{ $hook }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "torc.instance" . | nindent 8 }}
        app.kubernetes.io/component: hook
    spec:
      {{- include "torc.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: Never
      containers:
        - name: prepare
          {{- include "torc.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - | {{- .Files.Get "files/prepare.sh" | trim | nindent 14 }}
          env:
            - {name: STATEFUL_SET, value: {{ include "torc.name" . | quote }}}
            - {name: POD_COUNT, value: {{ quote .Values.replicaCount }}}
            - {name: SERVERS, value: {{ include "torc.join" . | quote }}}
            - {name: PEERS, value: {{ include "torc.peers" . }}}
            - {name: KNOWN_NAME, value: kubernetes.default.svc.{{ .Values.clusterDomain }}}
            - {name: SETTLE_SECONDS, value: {{ quote .Values.upgrade.settleSeconds }}}
            {{- /* A rollback usually follows an upgrade that left a pod down. */}}
            - {name: REQUIRE_SETTLED, value: {{ and .Values.upgrade.requireSettled (eq $hook "pre-upgrade") | quote }}}
            - {name: REQUIRE_SAME_PROTOCOL, value: {{ and (not .Values.upgrade.atOnce) (eq $hook "pre-upgrade") | quote }}}
            {{- include "torc.clientEnv" . | nindent 12 }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: auth, mountPath: /run/secrets/torc, readOnly: true}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/torc-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: auth
          secret:
            secretName: {{ include "torc.secret" . | quote }}
            items: [{key: password, path: password}]
            optional: true
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            items: [{key: ca.crt, path: ca.crt}]
            optional: true
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
