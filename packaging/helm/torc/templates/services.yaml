apiVersion: v1
kind: Service
metadata:
  name: {{ include "torc.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
spec:
  selector: {{- include "torc.selector" . | nindent 4 }}
  ports:
    - {name: data, port: 6379, targetPort: data}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "torc.name" . }}-sentinel
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
spec:
  selector: {{- include "torc.selector" . | nindent 4 }}
  ports:
    - {name: sentinel, port: 26379, targetPort: sentinel}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "torc.name" . }}-peers
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "torc.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  # Nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "torc.selector" . | nindent 4 }}
  ports:
    - {name: data, port: 6379, targetPort: data}
    - {name: sentinel, port: 26379, targetPort: sentinel}
    - {name: readonly, port: 26479, targetPort: readonly}
