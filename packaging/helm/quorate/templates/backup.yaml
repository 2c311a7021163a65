{{- $backup := .Values.backup | default dict }}
{{- if $backup.schedule }}
{{- $name := include "quorate.name" . }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "quorate.metadata" (list . "-backup" dict) | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A pod that cannot start must not block the later backups.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # These must not match the members' selector.
          labels: {{ merge (dict "app.kubernetes.io/name" "quorate-backup") (include "quorate.labels" (list . dict) | fromJson) | toJson }}
        spec:
          {{- include "quorate.pod" . | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          containers:
            - name: save
              {{- include "quorate.container" . | nindent 14 }}
              workingDir: /backups
              command:
                - sh
                - -ec
                - |
                  rm -f {{ $name }}.*.snap.unverified*
                  quorate snapshot save "{{ $name }}.`date -u +%Y%m%dT%H%M%SZ`.snap"
                  ls -r {{ $name }}.*.snap | tail -n +{{ $backup.keep | default 24 | max 1 | add1 }} | xargs rm -f
              resources: {{ .Values.agentResources | default dict | toJson }}
              env:
                {{- include "quorate.podEnv" . | nindent 16 }}
                - {name: QUORATE_ENDPOINTS, value: {{ include "quorate.seeds" . | quote }}}
                {{- include "quorate.tlsEnv" (list . "QUORATE") | nindent 16 }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                {{- if .Values.tls.memberSecret }}
                - {name: operator-tls, mountPath: /tls}
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ required "backup.schedule also needs backup.claim" $backup.claim | quote }}
            {{- include "quorate.operatorVolume" . | nindent 12 }}
{{- end }}
