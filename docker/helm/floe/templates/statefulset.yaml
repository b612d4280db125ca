{{- include "floe.validate" . -}}
{{- include "floe.checkUpgrade" . -}}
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
  updateStrategy:
    type: {{ include "floe.updateStrategy" . }}
    {{- if eq (include "floe.updateStrategy" .) "OnDelete" }}
    rollingUpdate: null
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
      terminationGracePeriodSeconds: 30
      {{- with include "floe.serviceAccountName" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      # A Service named floe-set would otherwise define FLOE_SET_ variables.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          {{- with .Values.seccomp.localhostProfile }}
          type: Localhost
          localhostProfile: {{ quote . }}
          {{- else }}
          type: RuntimeDefault
          {{- end }}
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
      containers:
        - name: floe
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /etc/floe/node.sh]
          args: [start]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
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
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: native, containerPort: 9093}
            - {name: http, containerPort: 9640}
            - {name: cluster, containerPort: 25520}
            - {name: data, containerPort: 25521, protocol: UDP}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          # /livez answers during recovery and while the node waits for its cluster, so only a
          # process that hangs is restarted.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/floe}
            - {name: config, mountPath: /etc/floe, readOnly: true}
            - {name: shm, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.replication.keySecret }}
            - {name: key, mountPath: /etc/floe-key, readOnly: true}
            {{- end }}
            {{- if .Values.security.secret }}
            - {name: security, mountPath: /etc/floe-security, readOnly: true}
            {{- end }}
            {{- if (.Values.tiering).credentialsSecret }}
            - {name: s3, mountPath: /etc/floe-s3, readOnly: true}
            {{- end }}
            {{- if .Values.security.tlsSecret }}
            - {name: tls, mountPath: /etc/floe-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "floe.name" . }}
        - name: shm
          emptyDir:
            medium: Memory
            # One share more than there are peers, for the old buffers of a peer that restarts.
            sizeLimit: {{ add 16 (mul .Values.sharedMemory.perNodeMiB (max .Values.replicas .Values.sharedMemory.nodes)) }}Mi
        - name: tmp
          emptyDir: {}
        {{- with .Values.replication.keySecret }}
        - name: key
          secret:
            secretName: {{ quote . }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- with .Values.security.secret }}
        - name: security
          secret:
            secretName: {{ quote . }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- with (.Values.tiering).credentialsSecret }}
        - name: s3
          secret:
            secretName: {{ quote . }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- with .Values.security.tlsSecret }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 288 # 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
