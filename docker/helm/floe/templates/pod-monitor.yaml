{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "floe.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "floe.labels" . | fromYaml) .Values.podMonitor.labels | toYaml | nindent 4 }}
spec:
  # Its value is "floe", which the alert rules select.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "floe.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
      relabelings:
        # A pod keeps its name, but not its IP address.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {targetLabel: cluster, replacement: {{ include "floe.name" . | quote }}}
{{- end }}
