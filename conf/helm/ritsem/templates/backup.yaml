{{- with .Values.backup }}
{{- if .to }}
{{- if and $.Values.tlsSecret (not .secret) }}
{{- fail "backup.secret is required with tlsSecret" }}
{{- end }}
{{- if not (or (hasPrefix "s3://" .to) .claimName) }}
{{- fail "a backup to a directory requires backup.claimName" }}
{{- end }}
{{- $labels := include "ritsem.backupLabels" $ }}
{{- if .restore }}
# Has an address for each node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-ready
  labels: {{ $labels }}
spec:
  clusterIP: None
  selector: {{ include "ritsem.labels" $ }}
  ports:
    - {name: kafka, port: 9092}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other options make a new one.
  name: {{ $.Release.Name }}-restore-{{ list . $.Values.image | toJson | sha256sum | trunc 8 }}
  labels: {{ $labels }}
spec:
  # An attempt resumes where the last one has ended, if it chooses the same point.
  backoffLimit: 10
{{- else }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $.Release.Name }}-backup
  labels: {{ $labels }}
spec:
  replicas: 1
  # Two processes would keep fencing each other.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ $labels }}
{{- end }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- include "ritsem.pod" $ | nindent 6 }}
      restartPolicy: {{ .restore | ternary "Never" "Always" }}
      {{- with .serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- if .restore }}
      # With fewer nodes, the topics would get fewer replicas.
      initContainers:
        - name: await-nodes
          {{- include "ritsem.container" $ | nindent 10 }}
          command:
            - bash
            - -c
            - |
              until [ "$(getent ahosts {{ $.Release.Name }}-ready.{{ $.Release.Namespace }}.svc | grep -c STREAM)" -ge {{ int $.Values.replicas }} ]; do
                echo "Waiting until all nodes are ready" && sleep 5
              done
      {{- end }}
      containers:
        - name: backup
          {{- include "ritsem.container" $ | nindent 10 }}
          command:
            - ritsem
            {{- if .restore }}
            - restore
            - --from={{ .to }}
            - --yes
            {{- else }}
            - backup
            - run
            - --to={{ .to }}
            {{- end }}
            - --bootstrap-server={{ include "ritsem.bootstrapServers" $ }}
            {{- if $.Values.tlsSecret }}
            - --command-config=/etc/ritsem/backup/client.properties
            {{- end }}
            {{- range (.restore | ternary .restoreOptions .options) }}
            - {{ include "ritsem.text" . | quote }}
            {{- end }}
          env: {{ toJson .env }}
          resources: {{ toJson .resources }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if .secret }}
            - {name: secret, mountPath: /etc/ritsem/backup, readOnly: true}
            {{- end }}
            {{- if .claimName }}
            - {name: backup, mountPath: /backup}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .secret }}
        - name: secret
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with .claimName }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
{{- end }}
{{- end }}
