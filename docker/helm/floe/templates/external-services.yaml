{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- range $ordinal := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "floe.name" $ }}-{{ $ordinal }}-external
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "floe.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $name, $value := . }}
    {{ $name | quote }}: {{ $value | replace "{ordinal}" (toString $ordinal) | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  # Clients are sent to a node as soon as it leads, which can be before its next probe.
  publishNotReadyAddresses: true
  {{- if $external.sourceRanges }}
  # Keeps the client's address, which the NetworkPolicy filters on.
  externalTrafficPolicy: Local
  {{- if eq $external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "floe.selectorLabels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "floe.name" $ }}-{{ $ordinal }}
  ports:
    - name: external
      port: 9094
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $ordinal }}
      {{- end }}
{{- end }}
{{- end }}
