apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "floe.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "floe.labels" . | nindent 4 }}
data:
  {{- include "floe.files" . | nindent 2 }}
