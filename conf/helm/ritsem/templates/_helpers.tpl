{{- define "ritsem.labels" -}}
{app.kubernetes.io/name: ritsem, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{/* The DNS domain of the pods. It includes the namespace, so that clients in other namespaces can resolve advertised addresses. */}}
{{- define "ritsem.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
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
listeners=PLAINTEXT://0.0.0.0:9092
controller.quorum.voters={{ join "," $voters }}
log.dirs=/var/lib/kafka/data/log
ritsem.http.address=0.0.0.0:8080
{{- range $name, $value := .Values.config }}
{{- /* Without toJson, Helm prints large numbers in scientific notation. */}}
{{ $name }}={{ if or (kindIs "string" $value) (kindIs "slice" $value) }}{{ join "," $value | replace "\\" "\\\\" | replace "\n" "\\n" }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}
{{- end }}
