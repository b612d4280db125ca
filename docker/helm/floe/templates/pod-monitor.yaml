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
      {{- if .Values.security.secret }}
      scheme: https
      tlsConfig:
        ca:
          {{- with .Values.security.tlsSecret }}
          secret: {name: {{ quote . }}, key: ca.crt}
          {{- else }}
          secret: {name: {{ quote .Values.security.secret }}, key: ca.pem}
          {{- end }}
        # Prometheus connects to a pod's IP address, which no certificate has.
        serverName: {{ include "floe.name" . }}.{{ .Release.Namespace }}.svc
      basicAuth:
        username: {name: {{ quote .Values.podMonitor.credentialsSecret }}, key: username}
        password: {name: {{ quote .Values.podMonitor.credentialsSecret }}, key: password}
      {{- end }}
      relabelings:
        # A pod keeps its name, but not its IP address.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {targetLabel: cluster, replacement: {{ include "floe.name" . | quote }}}
{{- end }}
