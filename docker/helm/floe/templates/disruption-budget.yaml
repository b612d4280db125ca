apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "floe.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "floe.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "floe.selectorLabels" . | nindent 6 }}
