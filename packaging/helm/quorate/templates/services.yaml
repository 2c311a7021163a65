{{- $service := .Values.service | default dict }}
# For clients: the members that serve.
apiVersion: v1
kind: Service
metadata: {{- include "quorate.metadata" (list . "" $service.annotations) | nindent 2 }}
spec:
  {{- with $service.type }}
  type: {{ . }}
  {{- end }}
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: zookeeper, port: 2181}
    {{- if $service.grpc }}
    - {name: grpc, port: 7400}
    {{- end }}
---
# Gives each member its name. Members must find each other to become ready.
apiVersion: v1
kind: Service
metadata: {{- include "quorate.metadata" (list . "-members" dict) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: zookeeper, port: 2181}
    - {name: grpc, port: 7400}
    - {name: metrics, port: 7401}
