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
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-restore
  labels: {{ $labels }}
spec:
  # The first attempts may come before the nodes are ready. A later one resumes where the last has ended.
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
            {{- range .options }}
            - {{ quote . }}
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
