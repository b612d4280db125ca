apiVersion: v1
kind: Pod
metadata:
  name: {{ include "floe.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "floe.jobLabels" (list . "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
spec:
  restartPolicy: Never
  {{- include "floe.podSpec" . | nindent 2 }}
  containers:
    - name: test
      {{- include "floe.container" . | nindent 6 }}
      command: [bash, /etc/floe/test.sh]
      env:
        - {name: POD_NAME, value: {{ include "floe.name" . }}-0}
        - {name: BOOTSTRAP, value: "{{ include "floe.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:9092"}
        {{- include "floe.env" . | nindent 8 }}
      resources:
        requests: {cpu: 100m, memory: 512Mi}
        limits: {memory: 512Mi}
      volumeMounts:
        {{- include "floe.mounts" . | nindent 8 }}
  volumes:
    {{- include "floe.volumes" . | nindent 4 }}
