{{/* What the pods of the nodes, the restore and the test have in common. */}}

{{- define "floe.podSpec" -}}
automountServiceAccountToken: false
{{- with include "floe.serviceAccountName" . }}
serviceAccountName: {{ quote . }}
{{- end }}
# A Service named floe-set would otherwise define FLOE_SET_ variables.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if not .Values.openshift }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    {{- with .Values.seccomp.localhostProfile }}
    type: Localhost
    localhostProfile: {{ quote . }}
    {{- else }}
    type: RuntimeDefault
    {{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{- define "floe.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* It follows POD_NAME, which extraEnv may refer to. */}}
{{- define "floe.env" -}}
- name: FLOE_CONFIG
  value: /etc/floe/floe.conf
- name: FLOE_JAVA_OPTS
  value: {{ quote .Values.javaOptions }}
{{- if .Values.security.secret }}
# For `kubectl exec`. Whoever may run it can read the node's keys anyway.
- name: FLOE_PROFILE
  {{- if .Values.security.tlsSecret }}
  value: /tmp/floe-admin.properties
- name: TLS_DOMAIN
  value: {{ include "floe.domain" . | quote }}
  {{- else }}
  value: /etc/floe-security/admin.properties
  {{- end }}
{{- end }}
{{- with .Values.rackLabel }}
- name: FLOE_SET_NODE_RACK
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}}
{{- end }}
{{- if .Values.external.enabled }}
- name: EXTERNAL_HOST
  {{- with .Values.external.host }}
  value: {{ quote . }}
  {{- else }}
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
  {{- end }}
{{- if eq .Values.external.type "NodePort" }}
- name: EXTERNAL_FIRST_PORT
  value: "{{ int .Values.external.firstNodePort }}"
{{- end }}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* The Secrets by the name of their volume. Each is mounted at /etc/floe-NAME. */}}
{{- define "floe.secrets" -}}
key: {{ .Values.replication.keySecret | quote }}
security: {{ .Values.security.secret | quote }}
tls: {{ .Values.security.tlsSecret | default "" | quote }}
s3: {{ (.Values.tiering).credentialsSecret | default "" | quote }}
mirror: {{ (.Values.mirror).profilesSecret | default "" | quote }}
tables-s3: {{ (.Values.tables).credentialsSecret | default "" | quote }}
catalogs: {{ (.Values.tables).profilesSecret | default "" | quote }}
{{- end -}}

{{- define "floe.mounts" -}}
- {name: config, mountPath: /etc/floe, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- range $name, $secret := include "floe.secrets" . | fromYaml }}
{{- if $secret }}
- {name: {{ $name }}, mountPath: /etc/floe-{{ $name }}, readOnly: true}
{{- end }}
{{- end }}
{{- end -}}

{{- define "floe.volumes" -}}
- name: config
  configMap:
    name: {{ include "floe.name" . }}
- name: tmp
  emptyDir: {}
{{- range $name, $secret := include "floe.secrets" . | fromYaml }}
{{- if $secret }}
- name: {{ $name }}
  secret:
    secretName: {{ quote $secret }}
    defaultMode: 288 # 0440
{{- end }}
{{- end }}
{{- end -}}

{{/* The names of a node's claims for segments, with spaces between them: data data2 data3 */}}
{{- define "floe.dataClaims" -}}
data{{ range untilStep 2 (add1 (.Values.persistence.volumes | default 1) | int) 1 }} data{{ . }}{{ end }}
{{- end -}}

{{- define "floe.claims" -}}
{{ include "floe.dataClaims" . }}{{ if (.Values.persistence.journal).size }} journal{{ end }}
{{- end -}}

{{/* Takes a list of the root and the claim's name. */}}
{{- define "floe.claimSpec" -}}
{{- $all := (first .).Values.persistence -}}
{{- $own := ternary $all.journal $all (eq (last .) "journal") -}}
accessModes: [ReadWriteOnce]
{{- with $own.storageClass | default $all.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ $own.size }}
{{- end -}}

{{/* Claim dataN is mounted at /var/lib/floeN, and journal at /var/lib/floe-journal. */}}
{{- define "floe.dataMounts" -}}
{{- range $index, $claim := include "floe.claims" . | splitList " " }}
{{- if $index }}{{ "\n" }}{{ end -}}
- {name: {{ $claim }}, mountPath: {{ $claim | replace "data" "/var/lib/floe" | replace "journal" "/var/lib/floe-journal" }}}
{{- end }}
{{- end -}}
