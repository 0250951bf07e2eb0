{{- if and .Values.tls.only (not .Values.tls.existingSecret) }}{{ fail "tls.only needs tls.existingSecret" }}{{ end }}
{{- $service := printf "%s.%s" (include "torc.name" .) .Release.Namespace }}
{{- $defaults := dict "http-host" (printf "%s,%s.svc,%s" $service $service (include "torc.host" .)) }}
{{- $leaveSeconds := .Values.shutdown.leaveSeconds | default 3600 | int }}
{{- $stopSeconds := .Values.shutdown.stopSeconds | default 60 | int }}
{{- $_ := set $defaults "leave-timeout" (printf "%ds" $leaveSeconds) }}
{{- $_ := set $defaults "cluster-commands" "no" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "torc.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "torc.name" . }}-peers
  # No pod becomes ready alone, so pods that start in order would wait for ever.
  podManagementPolicy: Parallel
  # A rolling update waits for its first pod, which is never ready among nodes of another peer protocol.
  updateStrategy: {type: {{ if .Values.upgrade.atOnce }}OnDelete{{ else }}RollingUpdate{{ end }}}
  selector:
    matchLabels: {{- include "torc.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "torc.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "torc.pod" . | nindent 6 }}
      {{- if include "torc.rbac" . }}
      serviceAccountName: {{ include "torc.name" . }}-node
      automountServiceAccountToken: true
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      # An upper bound. The last minute is for the timeouts of the preStop hook.
      terminationGracePeriodSeconds: {{ add (max .Values.shutdown.holdSeconds $leaveSeconds) .Values.shutdown.drainSeconds $stopSeconds 60 }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread.nodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "torc.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "torc.selector" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "torc.selector" . | nindent 14 }}
      containers:
        - name: torc
          {{- include "torc.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - | {{- .Files.Get "files/start.sh" | trim | nindent 14 }}
          env:
            - name: TORC_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Kubernetes copies this label from the machine since 1.35. Without it the variable is empty, and ignored.
            - name: TORC_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: MEMORY_LIMIT_MIB
              valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}
            - {name: STOP_SECONDS, value: {{ quote $stopSeconds }}}
            - {name: TORC_READONLY_PORT, value: "26479"}
            - {name: TORC_JOIN, value: {{ include "torc.join" . | quote }}}
            - {name: TORC_DATA_DIR, value: /data/node}
            # For `torc import` and `torc export`: the root is read-only.
            - {name: TMPDIR, value: /data}
            - {name: TORC_INSECURE, value: "false"}
            - {name: TORC_SECRET_FILE, value: /run/secrets/torc/ring-secret}
            - {name: TORC_PASSWORD_FILE, value: /run/secrets/torc/password}
            {{- if .Values.sentinel.auth }}
            - {name: TORC_SENTINEL_PASSWORD_FILE, value: /run/secrets/torc/sentinel-password}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: TORC_TLS_CERT, value: /run/secrets/torc-tls/tls.crt}
            - {name: TORC_TLS_KEY, value: /run/secrets/torc-tls/tls.key}
            - {name: TORC_TLS_ONLY, value: {{ quote .Values.tls.only }}}
            - {name: TORC_SENTINEL_TLS_ONLY, value: {{ quote .Values.tls.only }}}
            # Sentinel clients check the certificate against the address that they are told.
            - {name: TORC_CLIENT_ADDR, value: "$(TORC_ID).{{ include "torc.peers" . }}:6379"}
            {{- end }}
            {{- include "torc.clientEnv" . | nindent 12 }}
            {{- range $flag, $value := mergeOverwrite $defaults .Values.settings }}
            - name: TORC_{{ $flag | upper | replace "-" "_" }}
              {{- /* Helm would print a large number as 1e+09. */}}
              value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
            {{- end }}
          ports:
            - {name: data, containerPort: 6379}
            - {name: sentinel, containerPort: 26379}
            - {name: readonly, containerPort: 26479}
          # A node that waits for the others is alive: restarting it would not help.
          startupProbe:
            {{- include "torc.probe" (list 6379 "/livez") | nindent 12 }}
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            {{- include "torc.probe" (list 6379 "/livez") | nindent 12 }}
            failureThreshold: 9
          readinessProbe:
            {{- include "torc.probe" (list 6379 "/healthz") | nindent 12 }}
            periodSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - | {{- .Files.Get "files/pre-stop.sh" | trim | nindent 20 }}
                  - pre-stop
                  - {{ .Values.shutdown.holdSeconds | int | quote }}
                  - {{ .Values.shutdown.drainSeconds | int | quote }}
                  - {{ quote $leaveSeconds }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: pod, mountPath: /run/torc}
            - {name: auth, mountPath: /run/secrets/torc, readOnly: true}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/torc-tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: pod, emptyDir: {}}
        - name: auth
          secret: {secretName: {{ include "torc.secret" . | quote }}, defaultMode: 0440}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
