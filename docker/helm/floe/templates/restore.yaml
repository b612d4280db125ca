{{- if (.Values.restore).enabled }}
{{- $name := include "floe.name" . }}
{{- $claims := include "floe.claims" . | splitList " " }}
{{- range $claims }}
---
# The StatefulSet gives the claim of this name to pod 0.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ . }}-{{ $name }}-0
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "floe.selectorLabels" $ | nindent 4 }}
  # It must outlive restore.enabled.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  {{- include "floe.claimSpec" (list $ .) | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other values make another Job.
  name: {{ $name }}-restore-{{ toJson .Values | sha256sum | trunc 4 }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "floe.jobLabels" (list . "restore") | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- merge (include "floe.jobLabels" (list . "restore") | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "floe.podSpec" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "floe.container" . | nindent 10 }}
          command: [bash, /etc/floe/node.sh]
          args: {{ concat (list "cluster" "restore") (.Values.restore.args | default list) | toJson }}
          env:
            - {name: POD_NAME, value: {{ $name }}-0}
            {{- include "floe.env" . | nindent 12 }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "floe.dataMounts" . | nindent 12 }}
            {{- include "floe.mounts" . | nindent 12 }}
      volumes:
        {{- range $claims }}
        - name: {{ . }}
          persistentVolumeClaim: {claimName: {{ . }}-{{ $name }}-0}
        {{- end }}
        {{- include "floe.volumes" . | nindent 8 }}
{{- end }}
