{{- with .Values.external }}
{{- if .type }}
{{- if not (has .type (list "LoadBalancer" "NodePort")) }}
{{- fail (printf "external.type is %s, but must be LoadBalancer, NodePort or empty" .type) }}
{{- end }}
{{- range $number := until (int $.Values.replicas) }}
{{- $port := add $.Values.external.firstPort $number }}
---
# Clients must reach each node by itself.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $number }}-external
  labels: {{ include "ritsem.labels" $ }}
  annotations: {{ toJson $.Values.external.annotations | replace "{N}" (toString $number) }}
spec:
  type: {{ $.Values.external.type }}
  # Also while the pod waits for a safe restart.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $number }}
  ports:
    - name: external
      port: {{ $port }}
      targetPort: 9094
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ $port }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
