{{- with .Values.external }}
{{- if .type }}
{{- if not (has .type (list "LoadBalancer" "NodePort")) }}
{{- fail (printf "external.type is %s, but must be LoadBalancer, NodePort or empty" .type) }}
{{- end }}
{{- if not (or $.Values.tlsSecret .sourceRanges) }}
{{- fail "without tlsSecret, external access requires external.sourceRanges: anyone who connects can change everything" }}
{{- end }}
{{- if and .sourceRanges (not $.Values.networkPolicy.enabled) }}
{{- fail "external.sourceRanges requires networkPolicy.enabled: nothing else limits who connects to a node port" }}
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
  {{- with $.Values.external.sourceRanges }}
  # Keeps the clients' addresses, which the NetworkPolicy checks. A node port then works only on the pod's host.
  externalTrafficPolicy: Local
  {{- if eq $.Values.external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- end }}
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
