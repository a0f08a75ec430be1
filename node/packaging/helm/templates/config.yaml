apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-pool
data:
  {{- if not .Values.config.SHOAL_POOL }}
  pool: {{ required "pool is missing: add --set-file pool=FILE" .Values.pool | quote }}
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-config
stringData:
  {{- range $key, $value := .Values.config }}
  {{ $key }}: {{ $value | quote }}
  {{- end }}
