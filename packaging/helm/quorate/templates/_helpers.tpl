{{/*
`helm upgrade --reuse-values` leaves out the defaults of values that are newer
than the installed chart, so the templates must accept their absence.
*/}}

{{/*
"true" if release 0.3.0 once installed the StatefulSet. It gave a subchart the
release's name, and under another name the members would get empty volumes.
*/}}
{{- define "quorate.upgraded" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name -}}
{{- $annotations := dig "metadata" "annotations" dict $set -}}
{{- if or (hasKey $annotations "quorate/prepared") (hasKey $annotations "quorate/upgraded-from") }}true{{ end -}}
{{- end }}

{{- define "quorate.name" -}}
{{- if .Values.fullnameOverride -}}
{{ .Values.fullnameOverride }}
{{- else if .Values.nameOverride -}}
{{ .Release.Name }}-{{ .Values.nameOverride }}
{{- else if and (contains "/charts/" .Template.BasePath) (not (include "quorate.upgraded" .)) -}}
{{ .Release.Name }}-{{ .Chart.Name }}
{{- else -}}
{{ .Release.Name }}
{{- end -}}
{{- end }}

{{- define "quorate.selector" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ include "quorate.name" . | quote }}
{{- end }}

{{/* The labels of an object. Takes (list $ FURTHER_LABELS). */}}
{{- define "quorate.labels" -}}
{{- $top := first . -}}
{{ merge (include "quorate.selector" $top | fromYaml) (last . | default dict) ($top.Values.commonLabels | default dict) | toJson }}
{{- end }}

{{/* The metadata of an object. Takes (list $ SUFFIX FURTHER_ANNOTATIONS). */}}
{{- define "quorate.metadata" -}}
{{- $top := first . -}}
name: {{ include "quorate.name" $top }}{{ index . 1 }}
namespace: {{ quote $top.Release.Namespace }}
labels: {{ include "quorate.labels" (list $top (dict "app.kubernetes.io/version" $top.Chart.AppVersion)) }}
annotations: {{ merge dict (last . | default dict) ($top.Values.commonAnnotations | default dict) | toJson }}
{{- end }}

{{/*
A pod learns its namespace when it starts, so that a copy of these objects in
another namespace does not contact the original. These variables come first.
*/}}
{{- define "quorate.podEnv" -}}
- name: POD
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
{{- end }}

{{/* The domain below which each member has its pod's name. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.name" . }}-members.$(NAMESPACE).svc
{{- end }}

{{/* The first three pods, and a name that leads to all. */}}
{{- define "quorate.seeds" -}}
{{- $domain := include "quorate.domain" . -}}
{{ range $i := until 3 }}{{ include "quorate.name" $ }}-{{ $i }}.{{ $domain }}:7400,{{ end }}{{ $domain }}:7400
{{- end }}

{{/* The TLS variables of a program. Takes (list $ PREFIX). */}}
{{- define "quorate.tlsEnv" -}}
{{- if (first .).Values.tls.memberSecret -}}
- {name: {{ last . }}_TLS_CERT, value: /tls/tls.crt}
- {name: {{ last . }}_TLS_KEY, value: /tls/tls.key}
- {name: {{ last . }}_TLS_CA, value: /tls/ca.crt}
- {name: {{ last . }}_TLS_ROLES, value: "member=DNS:*.{{ include "quorate.domain" (first .) }}"}
{{- end }}
{{- end }}

{{- define "quorate.operatorVolume" -}}
{{- if .Values.tls.memberSecret -}}
- name: operator-tls
  secret:
    secretName: {{ required "tls.memberSecret also needs tls.operatorSecret" .Values.tls.operatorSecret | quote }}
{{- end }}
{{- end }}

{{/* What the members' pods and the backups' pods have in common. */}}
{{- define "quorate.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  {{- with .Values.user }}
  runAsUser: {{ int . }}
  fsGroup: {{ int . }}
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
{{- end }}

{{- define "quorate.container" -}}
{{- $image := required "name the image with --set image=REGISTRY/quorate:VERSION" .Values.image -}}
{{- if kindIs "string" $image -}}
image: {{ quote $image }}
{{- else -}}
image: "{{ required "image.tag also needs image.repository" $image.repository }}:{{ $image.tag | default .Chart.AppVersion }}"
{{- with $image.pullPolicy }}
imagePullPolicy: {{ quote . }}
{{- end }}
{{- end }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The mounts of a container in a member's pod. Takes (list $ TLS_VOLUME). */}}
{{- define "quorate.mounts" -}}
- {name: data, mountPath: /data}
{{- if (first .).Values.tls.memberSecret }}
- {name: {{ last . }}, mountPath: /tls}
{{- end }}
{{- range (first .).Values.extraVolumeMounts }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* What the containers beside coordd have in common. */}}
{{- define "quorate.helper" -}}
{{ include "quorate.container" . }}
resources: {{ .Values.agentResources | default dict | toJson }}
env:
  {{- include "quorate.podEnv" . | nindent 2 }}
  {{- include "quorate.tlsEnv" (list . "QUORATE") | nindent 2 }}
volumeMounts: {{- include "quorate.mounts" (list . "operator-tls") | nindent 2 }}
{{- end }}

{{- /* "true" if the release has a NetworkPolicy. */}}
{{- define "quorate.hasPolicy" }}
{{- $policy := .Values.networkPolicy | default dict }}
{{- $grpc := (.Values.service | default dict).grpc }}
{{- $isNeeded := and (not .Values.tls.memberSecret) (or $policy.grpcFrom (not $grpc)) }}
{{- if or $policy.enabled (and (kindIs "invalid" $policy.enabled) $isNeeded) }}true{{ end }}
{{- end }}

{{/* These types of Service invite clients from outside, whose addresses the
chart cannot know. */}}
{{- define "quorate.admitsAllClients" }}
{{- $isExposed := has (.Values.service | default dict).type (list "LoadBalancer" "NodePort") }}
{{- if and $isExposed (not (.Values.networkPolicy | default dict).clientsFrom) }}true{{ end }}
{{- end }}
