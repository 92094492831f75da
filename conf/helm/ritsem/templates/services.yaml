# The bootstrap address for clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "ritsem.labels" . }}
spec:
  selector: {{ include "ritsem.labels" . }}
  ports:
    - {name: kafka, port: 9092}
---
# A stable name for each node. It must resolve before the node is ready, because the nodes use it to find each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{ include "ritsem.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ritsem.labels" . }}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9093}
    - {name: http, port: 8080}
