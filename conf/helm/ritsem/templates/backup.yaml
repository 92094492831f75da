{{- with .Values.backup }}
{{- if .to }}
{{- if and $.Values.tlsSecret (not .secret) }}
{{- fail "backup.secret is required with tlsSecret" }}
{{- end }}
{{- if not (or (hasPrefix "s3://" .to) .claimName) }}
{{- fail "a backup to a directory requires backup.claimName" }}
{{- end }}
{{- /* Not the labels of the nodes, which their services and their disruption budget select. */}}
{{- $labels := dict "app.kubernetes.io/name" "ritsem-backup" "app.kubernetes.io/instance" $.Release.Name | toJson }}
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
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      nodeSelector: {{ toJson $.Values.nodeSelector }}
      tolerations: {{ toJson $.Values.tolerations }}
      containers:
        - name: backup
          image: "{{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          command:
            - ritsem
            - backup
            - run
            - --to={{ .to }}
            - --bootstrap-server={{ $.Release.Name }}-0.{{ include "ritsem.domain" $ }}:9092
              {{- range untilStep 1 (int $.Values.voters) 1 }},{{ $.Release.Name }}-{{ . }}.{{ include "ritsem.domain" $ }}:9092{{ end }}
            {{- if $.Values.tlsSecret }}
            - --command-config=/etc/ritsem/backup/client.properties
            {{- end }}
            {{- range .options }}
            - {{ quote . }}
            {{- end }}
          env: {{ toJson .env }}
          resources: {{ toJson .resources }}
          volumeMounts:
            {{- if .secret }}
            - {name: secret, mountPath: /etc/ritsem/backup, readOnly: true}
            {{- end }}
            {{- if .claimName }}
            - {name: backup, mountPath: /backup}
            {{- end }}
      volumes:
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
