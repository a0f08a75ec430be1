{{- $config := deepCopy (.Values.config | default dict) }}
{{- if gt (int .Values.replicas) 1 }}
{{- $seeds := list (printf "%s-peers:8400" .Release.Name) $config.SHOAL_SEED }}
{{- $_ := set $config "SHOAL_SEED" (compact $seeds | uniq | join ",") }}
{{- if ne ($config.SHOAL_FIRST_NODE | default 0 | toString) "0" }}
{{- fail "with SHOAL_FIRST_NODE, each pod would start a share-chain of its own: set it to 0. The chart adds the other pods to SHOAL_SEED" }}
{{- end }}
{{- if not (or .Values.authorityKey .Values.certificate) }}
{{- fail "several replicas need one key for Stratum V2: start one replica, then set authorityKey to the output of: kubectl exec POD -- cat /var/lib/shoal/authority.key" }}
{{- end }}
{{- end }}
{{- if or (ne (empty .Values.serverKey) (empty .Values.certificate)) (and .Values.authorityKey .Values.certificate) }}
{{- fail "set either authorityKey, or both serverKey and certificate" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-pool
data:
  {{- if not $config.SHOAL_POOL }}
  pool: {{ required "pool is missing: add --set-file pool=FILE" .Values.pool | quote }}
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-config
{{- /* A key that is removed from stringData would stay in the Secret. */}}
data:
  {{- range $key, $value := $config }}
  {{- if not (kindIs "invalid" $value) }}{{/* null removes a key */}}
  {{- /* Numbers of a values file are floats, which Helm writes as 1e+06. */}}
  {{ $key }}: {{ kindIs "float64" $value | ternary (toJson $value) $value | toString | b64enc | quote }}
  {{- end }}
  {{- end }}
{{- if or .Values.authorityKey .Values.certificate .Values.minersTls }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-authority
data:
  KEY: {{ or .Values.authorityKey .Values.serverKey "" | trim | b64enc | quote }}
  KEY_FILE: {{ empty .Values.certificate | ternary "authority.key" "miners-v2.key" | b64enc | quote }}
  CERTIFICATE: {{ or .Values.certificate "" | toString | b64enc | quote }}
  MINERS_TLS: {{ or .Values.minersTls "" | trim | b64enc | quote }}
{{- end }}
