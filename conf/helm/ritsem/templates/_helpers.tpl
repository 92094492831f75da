{{- define "ritsem.labels" -}}
{app.kubernetes.io/name: ritsem, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The DNS domain of the pods. It includes the namespace, so that clients in other namespaces can resolve advertised addresses. */}}
{{- define "ritsem.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Not the labels of the nodes, which their services and their disruption budget select. */}}
{{- define "ritsem.backupLabels" -}}
{app.kubernetes.io/name: ritsem-backup, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{- define "ritsem.bootstrapServers" -}}
{{- range until (int .Values.voters) }}{{ if . }},{{ end }}{{ $.Release.Name }}-{{ . }}.{{ include "ritsem.domain" $ }}:9092{{ end }}
{{- end }}

{{/* What the pods of the nodes and of the backup have in common. */}}
{{- define "ritsem.pod" -}}
automountServiceAccountToken: false
# Otherwise a Service named kafka sets variables that look like settings.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "ritsem.container" -}}
image: "{{ required "image.repository is required" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* A value as Ritsem reads it. Helm takes all numbers for floats, and would print large ones in scientific notation. */}}
{{- define "ritsem.text" -}}
{{- if kindIs "string" . }}{{ . }}
{{- else if kindIs "slice" . }}{{ range $index, $one := . }}{{ if $index }},{{ end }}{{ include "ritsem.text" $one }}{{ end }}
{{- else if and (kindIs "float64" .) (gt . 9007199254740992.0) }}{{ fail (printf "put quotes around the number %v, or Helm rounds it" .) }}
{{- else }}{{ toJson . }}
{{- end }}
{{- end }}

{{- define "ritsem.properties" -}}
{{- if or (lt (int .Values.voters) 1) (gt (int .Values.voters) (int .Values.replicas)) }}
{{- fail "voters must be between 1 and replicas" }}
{{- end }}
{{- $voters := list }}
{{- range until (int .Values.voters) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" (add1 .) $.Release.Name . (include "ritsem.domain" $)) }}
{{- end -}}
# With keys in /etc/kafka/secrets, a PLAINTEXT listener uses SASL_SSL.
listeners=PLAINTEXT://0.0.0.0:9092{{ if .Values.external.type }},EXTERNAL://0.0.0.0:9094{{ end }}
{{- if and .Values.external.type .Values.tlsSecret }}
listener.security.protocol.map=SASL_SSL:SASL_SSL,EXTERNAL:SASL_SSL
inter.broker.listener.name=SASL_SSL
listener.name.external.ssl.keystore.location=/etc/kafka/secrets/external.pem
{{- else if .Values.external.type }}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT
inter.broker.listener.name=PLAINTEXT
{{- end }}
controller.quorum.voters={{ join "," $voters }}
log.dirs=/var/lib/kafka/data/log
ritsem.http.address=0.0.0.0:8080
{{- range $name, $value := .Values.config }}
{{ $name }}={{ include "ritsem.text" $value | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end }}
{{- end }}
