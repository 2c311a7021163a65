{{- $policy := .Values.networkPolicy | default dict }}
{{- if include "quorate.hasPolicy" . }}
# Without TLS, a caller on port 7400 can copy all data, whatever its ACLs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "quorate.metadata" (list . "" dict) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7400}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ include "quorate.name" . | quote }}
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [quorate, quorate-backup]}
        {{- range $policy.grpcFrom }}
        - {{ toJson . }}
        {{- end }}
    # Metrics and probes.
    - ports: [{port: 7401}, {port: 7402}]
    # Clients. Some network plugins ignore ranges.
    - ports:
        - {port: 2181}
        - {port: 1, endPort: 7399}
        - {port: 7403, endPort: 65535}
      {{- if not (include "quorate.admitsAllClients" .) }}
      from:
        - podSelector: {}
        {{- range $policy.clientsFrom }}
        - {{ toJson . }}
        {{- end }}
      {{- end }}
{{- end }}
