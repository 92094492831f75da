{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "ritsem.labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "ritsem.labels" . }}
  policyTypes: [Ingress]
  ingress:
    # Only the nodes reach the cluster port.
    - from: [{podSelector: {matchLabels: {{ include "ritsem.labels" . }}}}]
    - from: [{podSelector: {matchLabels: {{ include "ritsem.backupLabels" . }}}}]
      ports: [{port: 9092}]
    - from: {{ toJson .Values.networkPolicy.clients }}
      ports: [{port: 9092}]
    - from: {{ toJson .Values.networkPolicy.httpClients }}
      ports: [{port: 8080}, {port: 8081}, {port: 8082}]
    {{- if .Values.external.type }}
    - from: [{{ range .Values.external.sourceRanges }}{ipBlock: {cidr: {{ quote . }}}}, {{ end }}]
      ports: [{port: 9094}]
    {{- end }}
{{- end }}
