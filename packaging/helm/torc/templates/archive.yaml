{{- $archive := .Values.archive | default dict }}
{{- if $archive.destination }}
{{- if not (or (hasPrefix "s3://" $archive.destination) $archive.existingClaim) }}
{{- fail "archive.destination must begin with s3://, or be a folder under /archive with archive.existingClaim" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "torc.name" . }}-archive
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Only one process may write to an archive.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "torc.instance" . | nindent 6 }}
      app.kubernetes.io/component: archive
  template:
    metadata:
      labels: {{- include "torc.instance" . | nindent 8 }}
        app.kubernetes.io/component: archive
    spec:
      {{- include "torc.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: archive
          {{- include "torc.container" . | nindent 10 }}
          command: {{ concat (list "torc" "-server" (include "torc.join" .) "archive" $archive.destination) ($archive.flags | default list) | toJson }}
          env:
            - {name: TMPDIR, value: /scratch}
            {{- if $archive.keySecret }}
            - {name: TORC_BACKUP_KEY_FILE, value: /run/secrets/torc-archive/key}
            {{- end }}
            {{- include "torc.clientEnv" . | nindent 12 }}
          {{- with $archive.envSecret }}
          envFrom: [{secretRef: {name: {{ quote . }}}}]
          {{- end }}
          resources: {{- toYaml ($archive.resources | default dict) | nindent 12 }}
          volumeMounts:
            - {name: auth, mountPath: /run/secrets/torc, readOnly: true}
            - {name: scratch, mountPath: /scratch}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/torc-tls, readOnly: true}
            {{- end }}
            {{- if $archive.keySecret }}
            - {name: key, mountPath: /run/secrets/torc-archive, readOnly: true}
            {{- end }}
            {{- if $archive.existingClaim }}
            - {name: archive, mountPath: /archive}
            {{- end }}
      volumes:
        - name: auth
          secret: {secretName: {{ include "torc.secret" . | quote }}, items: [{key: password, path: password}]}
        - {name: scratch, emptyDir: {}}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
        {{- with $archive.keySecret }}
        - name: key
          secret: {secretName: {{ quote . }}, items: [{key: key, path: key}], defaultMode: 0440}
        {{- end }}
        {{- with $archive.existingClaim }}
        - {name: archive, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
{{- end }}
