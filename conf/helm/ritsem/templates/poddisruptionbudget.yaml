apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "ritsem.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "ritsem.labels" . }}
