{{- with .Values.monitoring }}
{{- if .enabled }}
{{- if and $.Values.tlsSecret (not .secret) }}
{{- fail "monitoring.secret is required with tlsSecret" }}
{{- end }}
{{- $labels := merge (include "ritsem.labels" $ | fromYaml) .labels | toJson }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $.Release.Name }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {{ include "ritsem.labels" $ }}
  podMetricsEndpoints:
    {{- /* The alerts and dashboards expect these job names. */}}
    {{- range $job, $path := dict "ritsem" "/metrics" "ritsem-cluster" "/metrics/cluster" }}
    - port: http
      path: {{ $path }}
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        # The name in the node's certificate, which also stays the same when the pod is replaced.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: __address__
          replacement: $1.{{ include "ritsem.domain" $ }}:8080
      {{- with $.Values.tlsSecret }}
      scheme: https
      tlsConfig:
        ca: {secret: {name: {{ quote . }}, key: ca.pem}}
      basicAuth:
        username: {name: {{ quote $.Values.monitoring.secret }}, key: username}
        password: {name: {{ quote $.Values.monitoring.secret }}, key: password}
      {{- end }}
    {{- end }}
{{- with .alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels: {{ $labels }}
spec:
  {{- . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
