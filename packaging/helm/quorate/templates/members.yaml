{{- $name := include "quorate.name" . }}
{{- $selector := include "quorate.selector" . | fromYaml }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty .Values.tls.memberSecret) }}
{{- $address := printf "$(POD).%s:7400" (include "quorate.domain" .) }}

{{- $limits := list "auto_remove_dead=true" "min_voters=3" "dead_ms=30s" }}
{{- range $limit, $value := .Values.limits }}
{{- $limits = append $limits (printf "%s=%s" $limit (toJson $value | trimAll "\"" | nospace)) }}
{{- end }}
{{- $annotations := dict "quorate/limits" (join " " $limits) }}
{{- if include "quorate.upgraded" . }}
{{- $_ := set $annotations "quorate/upgraded-from" "0.3.0" }}
{{- end }}

{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if not .Values.shareNodes }}
{{- $key := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
{{- $_ := set $affinity "podAntiAffinity" (set $apart $key (append (get $apart $key | default list) $term)) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "quorate.metadata" (list . "" $annotations) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-members
  # No member is ready without a quorum, so they must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  # Nothing below depends on the number of replicas, so scaling restarts no pod.
  template:
    metadata:
      labels: {{ include "quorate.labels" (list . .Values.podLabels) }}
      annotations: {{ merge (dict "kubectl.kubernetes.io/default-container" "coordd") (.Values.podAnnotations | default dict) | toJson }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-members
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds 30 }}
      affinity: {{ toJson $affinity }}
      topologySpreadConstraints:
        {{- range $key, $otherwise := dict "kubernetes.io/hostname" "DoNotSchedule" "topology.kubernetes.io/zone" "ScheduleAnyway" }}
        - topologyKey: {{ $key }}
          whenUnsatisfiable: {{ $otherwise }}
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{ toJson $selector }}
        {{- end }}
      initContainers:
        # A sidecar: it runs until coordd has stopped.
        - name: agent
          restartPolicy: Always
          {{- include "quorate.helper" . | nindent 10 }}
          command: [quorate, container, agent, {{ quote $address }}]
          # The pod is ready only while its member votes.
          readinessProbe:
            httpGet: {path: /readyz, port: 7402}
            periodSeconds: 2
        - name: prepare
          {{- include "quorate.helper" . | nindent 10 }}
          command:
            - quorate
            - container
            - prepare
            - {{ quote $address }}
            {{- with .Values.fromSnapshot }}
            - {{ printf "--from-snapshot=%s" . | quote }}
            {{- end }}
      containers:
        - name: coordd
          {{- include "quorate.container" . | nindent 10 }}
          # It only ever joins. The container `prepare` founds the ensemble.
          command:
            - coordd
            - --dir=/data/coordd
            - --listen=0.0.0.0:7400
            - --zookeeper-listen=0.0.0.0:2181
            - --metrics=0.0.0.0:7401
            - --advertise={{ $address }}
            - --join={{ include "quorate.seeds" . }}
            - --rejoin
          env:
            {{- include "quorate.podEnv" . | nindent 12 }}
            {{- include "quorate.tlsEnv" (list . "COORDD") | nindent 12 }}
            {{- include "quorate.tlsEnv" (list . "QUORATE") | nindent 12 }}
            {{- range $flag, $value := .Values.flags }}
            - name: COORDD_{{ upper $flag | replace "-" "_" }}
              value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
            {{- end }}
          ports:
            - {name: zookeeper, containerPort: 2181}
            - {name: grpc, containerPort: 7400}
            - {name: metrics, containerPort: 7401}
          readinessProbe:
            httpGet: {path: /readyz, port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 2
          # Loading a large tree takes time; this allows half an hour.
          startupProbe:
            httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /livez, port: metrics, scheme: {{ $scheme }}}
            timeoutSeconds: 10
            failureThreshold: 6
          # Scaling and rolling updates ignore the disruption budget.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - exec quorate container leave {{ $address | replace "(" "{" | replace ")" "}" }} --timeout={{ max 1 .Values.stopWaitSeconds }}s
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "quorate.mounts" (list . "tls") | nindent 12 }}
            {{- if .Values.filesSecret }}
            - {name: secrets, mountPath: /secrets}
            {{- end }}
      volumes:
        {{- with .Values.tls.memberSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- include "quorate.operatorVolume" . | nindent 8 }}
        {{- with .Values.filesSecret }}
        - {name: secrets, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "quorate.metadata" (list . "" dict) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $selector }}
