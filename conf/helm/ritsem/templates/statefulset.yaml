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
      automountServiceAccountToken: false
      # Otherwise a Service named kafka sets variables that look like settings.
      enableServiceLinks: false
      # A stopping node first hands over its leaderships.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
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
          image: "{{ required "image.repository is required" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command:
            - bash
            - -c
            - |
              host=$POD.{{ include "ritsem.domain" . }}
              export KAFKA_NODE_ID=$((${POD##*-} + 1))
              export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$host:9092
              export KAFKA_RITSEM_CLUSTER_ADDRESS=$host:9093
              # DNS can lag behind a new pod, and the node binds to this name. The startup probe bounds the wait.
              until getent ahosts "$host" | grep -qwF "$POD_IP"; do sleep 1; done
              exec /etc/kafka/docker/run
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: KAFKA_HEAP_OPTS, value: {{ quote .Values.heap }}}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9093}
            - {name: http, containerPort: 8080}
          resources: {{ toJson .Values.resources }}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: config, mountPath: /mnt/shared/config}
            {{- if .Values.tlsSecret }}
            # Kubernetes does not update subPath mounts, so renewed certificates require a restart.
            - {name: keys, mountPath: /etc/kafka/secrets/ca.pem, subPath: ca.pem}
            - {name: keys, mountPath: /etc/kafka/secrets/node.properties, subPath: node.properties}
            - {name: keys, mountPath: /etc/kafka/secrets/node.pem, subPathExpr: $(POD).pem}
            {{- end }}
      volumes:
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
