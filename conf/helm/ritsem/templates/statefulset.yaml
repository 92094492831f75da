{{- if not (or .Values.tlsSecret .Values.insecure) }}
{{- fail "tlsSecret is required. For a trial without TLS and authentication, set insecure=true" }}
{{- end }}
{{- $scheme := empty .Values.tlsSecret | ternary "HTTP" "HTTPS" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "ritsem.labels" . }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node is ready until a majority of the voters runs. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
  selector:
    matchLabels: {{ include "ritsem.labels" . }}
  template:
    metadata:
      labels: {{ include "ritsem.labels" . }}
      annotations:
        checksum/config: {{ include "ritsem.properties" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "ritsem.pod" . | nindent 6 }}
      # After the wait for a safe restart, a stopping node hands over its leaderships.
      terminationGracePeriodSeconds: {{ add .Values.restartWaitSeconds 180 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.requireZones | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{ include "ritsem.labels" . }}
      affinity:
        podAntiAffinity:
          {{- if .Values.allowSharedHosts }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ include "ritsem.labels" . }}
          {{- else }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "ritsem.labels" . }}
          {{- end }}
      containers:
        - name: ritsem
          {{- include "ritsem.container" . | nindent 10 }}
          command: [bash, /mnt/shared/config/start]
          lifecycle:
            preStop:
              exec: {command: [bash, /mnt/shared/config/await-safe-restart]}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: DOMAIN, value: {{ include "ritsem.domain" . }}}
            - {name: VOTERS, value: {{ include "ritsem.bootstrapServers" . | quote }}}
            - {name: RESTART_WAIT_SECONDS, value: {{ int .Values.restartWaitSeconds | quote }}}
            {{- if .Values.external.type }}
            - {name: EXTERNAL_HOST, value: {{ required "external.host is required with external.type" .Values.external.host | quote }}}
            - {name: EXTERNAL_FIRST_PORT, value: {{ int .Values.external.firstPort | quote }}}
            {{- end }}
            - {name: KAFKA_HEAP_OPTS, value: {{ quote .Values.heap }}}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9093}
            - {name: http, containerPort: 8080}
            {{- if .Values.external.type }}
            - {name: external, containerPort: 9094}
            {{- end }}
          resources: {{ toJson .Values.resources }}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            failureThreshold: 6
            # A node that is stuck does not wait for a safe restart.
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: config, mountPath: /mnt/shared/config}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tlsSecret }}
            # Kubernetes does not update subPath mounts, so renewed certificates require a restart.
            - {name: keys, mountPath: /etc/kafka/secrets/ca.pem, subPath: ca.pem}
            - {name: keys, mountPath: /etc/kafka/secrets/node.properties, subPath: node.properties}
            - {name: keys, mountPath: /etc/kafka/secrets/node.pem, subPathExpr: $(POD).pem}
            {{- if .Values.external.type }}
            - {name: keys, mountPath: /etc/kafka/secrets/external.pem, subPathExpr: $(POD).external.pem}
            {{- end }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: config
          configMap: {name: {{ .Release.Name }}}
        {{- with .Values.tlsSecret }}
        - name: keys
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
