{{/* The name of the objects. It leaves room for the longest suffix in 63 characters. */}}
{{- define "floe.name" -}}
{{- $byRelease := ternary .Release.Name (printf "%s-floe" .Release.Name) (contains "floe" .Release.Name) -}}
{{- .Values.fullnameOverride | default $byRelease | replace "." "-" | trunc 50 | trimAll "-" -}}
{{- end -}}

{{/* What follows a pod's name in its DNS name. */}}
{{- define "floe.domain" -}}
{{ include "floe.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* Empty for the namespace's default account. */}}
{{- define "floe.serviceAccountName" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- $account.name | default (ternary (include "floe.name" .) "" (not (empty $account.create))) -}}
{{- end -}}

{{- define "floe.selectorLabels" -}}
app.kubernetes.io/name: floe
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Of a pod that is no node, so that no Service selects it. Takes the root context and the role. */}}
{{- define "floe.jobLabels" -}}
app.kubernetes.io/name: floe-{{ last . }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
{{- end -}}

{{- define "floe.labels" -}}
{{ include "floe.selectorLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- /* Flux appends +DIGEST to the version, and a label cannot have a plus sign. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end -}}

{{/* The entries of the ConfigMap. None depends on `replicas`, so that scaling restarts no pod. */}}
{{- define "floe.files" -}}
floe.conf: |
  {{- if .Values.security.secret }}
  include required("/etc/floe-security/security.conf")
  {{- end }}
  {{- if .Values.security.tlsSecret }}
  floe.security.tls.certificate-file = "/etc/floe-tls/tls.crt"
  floe.security.tls.key-file = "/etc/floe-tls/tls.key"
  {{- end }}
  floe.node.data-dir = "/var/lib/floe"
  {{- if gt (.Values.persistence.volumes | default 1 | int) 1 }}
  floe.store.dirs = {{ include "floe.dataClaims" . | replace "data" "/var/lib/floe" | splitList " " | toJson }}
  {{- end }}
  {{- if (.Values.persistence.journal).size }}
  floe.store.journal-dir = "/var/lib/floe-journal"
  {{- end }}
  floe.cluster.listen = "0.0.0.0:25520"
  floe.cluster.advertised-host = ${POD_NAME}".{{ include "floe.domain" . }}"
  floe.cluster.seeds = [
  {{- range until (int .Values.seeds) }}
    "{{ include "floe.name" $ }}-{{ . }}.{{ include "floe.domain" $ }}:25520"
  {{- end }}
  ]
  floe.replication.listen = "0.0.0.0:25521"
  floe.replication.listen = ${?REPLICATION_LISTEN}
  {{- if .Values.replication.keySecret }}
  floe.replication.authentication = {{ .Values.replication.authentication }}
  floe.replication.key-file = "/etc/floe-key/key"
  {{- end }}
  floe.gateway.listen-host = "0.0.0.0"
  floe.gateway.listen-port = 9092
  {{- /* node.sh sets the variable if the image knows the setting. */}}
  floe.gateway.silent-node-action = ${?SILENT_NODE_ACTION}
  {{- if .Values.external.enabled }}
  floe.gateway.listeners.external.listen-port = 9094
  floe.gateway.listeners.external.silent-node-action = ${?SILENT_NODE_ACTION}
  {{- end }}
  floe.native.listen = "0.0.0.0:9093"
  floe.http.listen = "0.0.0.0:9640"
  {{- /* Not NAME.NAMESPACE, which is a public domain if the namespace is called dev or io. */}}
  floe.http.allowed-hosts = [
    "{{ include "floe.name" . }}"
    "{{ include "floe.name" . }}.{{ .Release.Namespace }}.svc"
    "{{ include "floe.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
    "*.{{ include "floe.name" . }}-headless"
    "*.{{ include "floe.name" . }}-headless.{{ .Release.Namespace }}.svc"
  {{- range .Values.http.allowedHosts }}
    {{ quote . }}
  {{- end }}
  ]
  {{- if (.Values.tiering).url }}
  floe.tiering.url = {{ quote .Values.tiering.url }}
  floe.tiering.s3.region = {{ required "tiering.url needs tiering.region" .Values.tiering.region | quote }}
  floe.tiering.s3.endpoint = {{ .Values.tiering.endpoint | default "" | quote }}
  floe.tiering.s3.path-style = {{ .Values.tiering.pathStyle | default false }}
  {{- if .Values.tiering.credentialsSecret }}
  floe.tiering.s3.credentials-file = "/etc/floe-s3/credentials"
  {{- else }}
  floe.tiering.s3.credentials = aws-default
  {{- end }}
  {{- end }}
  {{- range $name, $value := (.Values.tiering).transit }}
  {{- if $value }}
  floe.tiering.transit.{{ kebabcase $name }} = {{ quote $value }}
  {{- end }}
  {{- end }}
  {{- if (.Values.tables).url }}
  floe.tables.url = {{ quote .Values.tables.url }}
  floe.tables.threads = {{ .Values.tables.threads | default 1 | int }}
  floe.tables.s3.region = {{ required "tables.url needs tables.region" .Values.tables.region | quote }}
  floe.tables.s3.endpoint = {{ .Values.tables.endpoint | default "" | quote }}
  floe.tables.s3.path-style = {{ .Values.tables.pathStyle | default false }}
  {{- if .Values.tables.credentialsSecret }}
  floe.tables.s3.credentials-file = "/etc/floe-tables-s3/credentials"
  {{- else }}
  floe.tables.s3.credentials = aws-default
  {{- end }}
  {{- if .Values.tables.profilesSecret }}
  floe.tables.profiles-dir = "/etc/floe-catalogs"
  {{- end }}
  {{- end }}
  {{- if (.Values.mirror).profilesSecret }}
  floe.mirror.profiles-dir = "/etc/floe-mirror"
  {{- end }}
  include required("values.conf")
values.conf: {{ .Values.config | quote }}
{{ (.Files.Glob "files/*.sh").AsConfig }}
{{- end -}}

{{/* `helm upgrade --reuse-values` does not add the defaults of values that an older chart lacked. */}}
{{- define "floe.updateStrategy" -}}
{{ .Values.updateStrategy | default "RollingUpdate" }}
{{- end -}}

{{/*
The pods' grace period in seconds. With 30 they have no preStop hook, as in the charts up to 0.3.0. An
upgrade keeps that, because scripts may rely on it. It tells by the Service NAME-ready, which exists
only for the hook, and outlasts a replacement of the StatefulSet.
*/}}
{{- define "floe.gracePeriod" -}}
{{- $name := include "floe.name" . -}}
{{- if .Values.terminationGracePeriodSeconds -}}
{{ int .Values.terminationGracePeriodSeconds }}
{{- else if and .Release.IsUpgrade (lookup "v1" "Service" .Release.Namespace $name) (not (lookup "v1" "Service" .Release.Namespace (printf "%s-ready" $name))) -}}
30
{{- else -}}
900
{{- end -}}
{{- end -}}

{{/* How many seconds the preStop hook may wait. The rest of the grace period is for the node's stop. */}}
{{- define "floe.stopWait" -}}
{{ sub (include "floe.gracePeriod" .) 30 }}
{{- end -}}

{{/*
Pods with a grace period of 30 s have no preStop hook. This refuses a rolling update that would stop one
of them while another pod is down. Kubernetes replaces pods from the highest ordinal down, and waits
only for those above the next one. So that happens if a ready pod is above one that is down.
*/}}
{{- define "floe.checkUpgrade" -}}
{{- if and .Release.IsUpgrade (eq (include "floe.updateStrategy" .) "RollingUpdate") -}}
{{- $down := list -}}
{{- range until (int .Values.replicas) -}}
  {{- $name := printf "%s-%d" (include "floe.name" $) . -}}
  {{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
  {{- $isReady := false -}}
  {{- range dig "status" "conditions" list $pod -}}
    {{- if and (eq .type "Ready") (eq .status "True") -}}
      {{- $isReady = not (dig "metadata" "deletionTimestamp" "" $pod) -}}
    {{- end -}}
  {{- end -}}
  {{- if not $isReady -}}
    {{- $down = append $down $name -}}
  {{- else if and $down (not (dig "lifecycle" "preStop" "" (first $pod.spec.containers))) -}}
    {{- fail (printf "a rolling update would stop %s while %s is not ready. Wait until it is ready. If it needs this change, upgrade with --set updateStrategy=OnDelete (Helm 4: and --server-side=false), and delete that pod" $name (first $down)) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A size in bytes. Kubernetes respells sizes: 1024Gi becomes 1Ti, and 1.1Gi 1181116006400m. */}}
{{- define "floe.bytes" -}}
{{- $units := dict "m" 1e-3 "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 -}}
{{- $number := regexFind "^[0-9.]+" . -}}
{{- mulf $number (get $units (trimPrefix $number .)) | ceil | int64 -}}
{{- end -}}

{{/*
Kubernetes refuses a change of a StatefulSet's claims, but only after Helm has changed the other objects.
This refuses it before, and says how to go on.
*/}}
{{- define "floe.checkClaims" -}}
{{- $name := include "floe.name" . -}}
{{- $claims := list -}}
{{- $journal := dict -}}
{{- if .Release.IsUpgrade -}}
  {{- range lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "volumeClaimTemplates" list -}}
    {{- if eq .metadata.name "journal" -}}
      {{- $journal = .spec -}}
    {{- else -}}
      {{- $claims = append $claims . -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if $claims -}}
  {{- $wanted := .Values.persistence -}}
  {{- $volumes := $wanted.volumes | default 1 | int -}}
  {{- $size := (first $claims).spec.resources.requests.storage -}}
  {{- $growth := sub (include "floe.bytes" $wanted.size) (include "floe.bytes" $size) -}}
  {{- $kubectl := printf "kubectl --namespace %s" .Release.Namespace -}}
  {{- $orphan := printf "%s delete statefulset %s --cascade=orphan" $kubectl $name -}}
  {{- $journalSize := ($wanted.journal).size | default "" -}}
  {{- $journalClass := ($wanted.journal).storageClass | default $wanted.storageClass -}}
  {{- if lt $growth 0 -}}
    {{- fail (printf "persistence.size is %s, but a volume cannot shrink: set it to %s" $wanted.size $size) -}}
  {{- else if lt $volumes (len $claims) -}}
    {{- fail (printf "persistence.volumes is %d, but the chart cannot remove a volume: set it to %d" $volumes (len $claims)) -}}
  {{- else if and $journal (not $journalSize) -}}
    {{- fail (printf "persistence.journal.size is empty, but the journal holds acknowledged records, and the chart cannot remove a volume: set it to %s" $journal.resources.requests.storage) -}}
  {{- else if gt $growth 0 -}}
    {{- $selector := printf "app.kubernetes.io/name=floe,app.kubernetes.io/instance=%s" .Release.Name -}}
    {{- $patch := dict "spec" (dict "resources" (dict "requests" (dict "storage" $wanted.size))) | toJson -}}
    {{- fail (printf "an upgrade cannot grow the volumes from %s to %s. Run these commands, which stop no pod, and then upgrade again:\n  %s get pvc --selector %s -o name |%s xargs %s patch --patch '%s'\n  %s" $size $wanted.size $kubectl $selector (ternary "" " grep /data |" (empty $journal)) $kubectl $patch $orphan) -}}
  {{- else if or (gt $volumes (len $claims)) (and $journalSize (not $journal)) -}}
    {{- fail (printf "an upgrade cannot add a volume to a pod. Run this command, which stops no pod, upgrade again, and then delete one pod at a time, from %s-0 up:\n  %s" $name $orphan) -}}
  {{- else if and $wanted.storageClass (ne $wanted.storageClass (dig "spec" "storageClassName" "" (first $claims))) -}}
    {{- fail (printf "an upgrade cannot change the class of a volume. To use %s for new volumes, run this command, which stops no pod, and then upgrade again:\n  %s" $wanted.storageClass $orphan) -}}
  {{- else if $journal -}}
    {{- $isResized := ne (include "floe.bytes" $journalSize) (include "floe.bytes" $journal.resources.requests.storage) -}}
    {{- if or $isResized (and $journalClass (ne $journalClass (dig "storageClassName" "" $journal))) -}}
      {{- fail (printf "an upgrade cannot change the journal's volume. To use persistence.journal for new volumes, run this command, which stops no pod, and then upgrade again:\n  %s" $orphan) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The checks that values.schema.json cannot make. */}}
{{- define "floe.validate" -}}
{{- $replicas := int .Values.replicas -}}
{{- if and (gt $replicas 0) (lt $replicas (int .Values.seeds)) -}}
{{- fail (printf "seeds is %d, more than replicas (%d): a new cluster would wait for seeds that never start" (int .Values.seeds) $replicas) -}}
{{- end -}}
{{- if and (.Values.persistence.journal).storageClass (not (.Values.persistence.journal).size) -}}
{{- fail "persistence.journal.storageClass needs persistence.journal.size, such as 4Gi" -}}
{{- end -}}
{{- if and .Values.security.secret .Values.replication.keySecret -}}
{{- fail "replication.keySecret cannot be combined with security.secret, which holds the replication key" -}}
{{- end -}}
{{- if and .Values.security.tlsSecret (not .Values.security.secret) -}}
{{- fail "security.tlsSecret needs security.secret, which holds the keys between nodes and the first password" -}}
{{- end -}}
{{- if and .Values.podMonitor.enabled (ne (empty .Values.security.secret) (empty .Values.podMonitor.credentialsSecret)) -}}
{{- fail "podMonitor.credentialsSecret and security.secret need each other: metrics have a login exactly when security is on" -}}
{{- end -}}
{{- if and (.Values.serviceAccount).annotations (not (.Values.serviceAccount).create) -}}
{{- fail "serviceAccount.annotations needs serviceAccount.create=true: the chart does not change an existing account" -}}
{{- end -}}
{{- if and (or (.Values.tables).credentialsSecret (.Values.tables).profilesSecret) (not (.Values.tables).url) -}}
{{- fail "tables.credentialsSecret and tables.profilesSecret need tables.url: the tables of every catalog are stored there" -}}
{{- end -}}
{{- if and (.Values.restore).enabled (or (gt $replicas 0) (not (.Values.tiering).url)) -}}
{{- fail "restore.enabled needs replicas=0 and tiering.url: it fills the volume of pod 0 from the object store" -}}
{{- end -}}
{{- if and (.Values.restore).args (not (.Values.restore).enabled) -}}
{{- fail "restore.args needs restore.enabled=true" -}}
{{- end -}}
{{- if and .Values.networkPolicy.externalProxies (not (and .Values.external.enabled .Values.external.sourceRanges)) -}}
{{- fail "networkPolicy.externalProxies needs external.enabled and external.sourceRanges: it adds to those ranges" -}}
{{- end -}}
{{- with .Values.external -}}
{{- if and .enabled $.Values.security.secret (not .host) -}}
{{- fail "external.host is required with security.secret: clients check it against the certificate" -}}
{{- end -}}
{{- if and .enabled (eq .type "LoadBalancer") (not (contains "{ordinal}" .host)) -}}
{{- fail "external.host needs {ordinal} with type LoadBalancer, as in floe-{ordinal}.example.com: each pod has its own load balancer" -}}
{{- end -}}
{{- if and .enabled (eq .type "NodePort") .sourceRanges (not $.Values.networkPolicy.enabled) -}}
{{- fail "external.sourceRanges needs networkPolicy.enabled with type NodePort: nothing else would enforce it" -}}
{{- end -}}
{{- end -}}
{{- end -}}
