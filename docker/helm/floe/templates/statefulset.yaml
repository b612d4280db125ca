{{- include "floe.validate" . -}}
{{- include "floe.checkClaims" . -}}
{{- include "floe.checkUpgrade" . -}}
{{- $stopWait := include "floe.stopWait" . | int -}}
{{- $scheme := ternary "HTTP" "HTTPS" (empty .Values.security.secret) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "floe.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "floe.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "floe.name" . }}-headless
  replicas: {{ int .Values.replicas }}
  # A new cluster waits for all seeds, and a stopped one for a majority. In order, pod 0 would wait
  # for ever.
  podManagementPolicy: Parallel
  {{- if $stopWait }}
  # Java clients cache a pod's old address for 30 s. The next pod hands its partitions to the new one,
  # and must not stop before they have forgotten it.
  minReadySeconds: 20
  {{- end }}
  updateStrategy:
    type: {{ include "floe.updateStrategy" . }}
    {{- if eq (include "floe.updateStrategy" .) "OnDelete" }}
    rollingUpdate: null
    {{- else }}
    # Without it, a pod that is deleted before its turn returns with its old settings.
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels:
      {{- include "floe.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "floe.selectorLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "floe.files" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: {{ include "floe.gracePeriod" . }}
      {{- include "floe.podSpec" . | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.spread.unevenZones }}
          labelSelector:
            matchLabels:
              {{- include "floe.selectorLabels" . | nindent 14 }}
      {{- if .Values.spread.onePerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "floe.selectorLabels" . | nindent 18 }}
      {{- end }}
      containers:
        - name: floe
          {{- include "floe.container" . | nindent 10 }}
          command: [bash, /etc/floe/node.sh]
          args: [start]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- include "floe.env" . | nindent 12 }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: native, containerPort: 9093}
            - {name: http, containerPort: 9640}
            - {name: cluster, containerPort: 25520}
            - {name: data, containerPort: 25521, protocol: UDP}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          {{- if $stopWait }}
          lifecycle:
            preStop:
              exec:
                # Not in the ConfigMap, which a rollback replaces while this pod still runs.
                command:
                  - bash
                  - -c
                  - {{ .Files.Get "hooks/pre-stop.sh" | quote }}
                  - pre-stop
                  - {{ include "floe.name" . | quote }}
                  - {{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
                  - {{ quote $stopWait }}
          {{- end }}
          # /livez answers during recovery and while the node waits for its cluster, so only a
          # process that hangs is restarted.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "floe.dataMounts" . | nindent 12 }}
            - {name: shm, mountPath: /dev/shm}
            {{- include "floe.mounts" . | nindent 12 }}
      volumes:
        - name: shm
          emptyDir:
            medium: Memory
            # One share more than there are peers, for the old buffers of a peer that restarts.
            sizeLimit: {{ add 16 (mul .Values.sharedMemory.perNodeMiB (max .Values.replicas .Values.sharedMemory.nodes)) }}Mi
        {{- include "floe.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    {{- range include "floe.claims" . | splitList " " }}
    # Kubernetes adds the type if it is missing, which Argo CD takes for a difference.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ . }}
      spec:
        {{- include "floe.claimSpec" (list $ .) | nindent 8 }}
    {{- end }}
