{{- $operator := .Values.operator | default dict }}
{{- if and $operator.enabled (dig "definitions" true $operator) }}
{{- range list "raftkvclusters" "raftkvusers" }}
{{- $definition := $.Files.Get (printf "files/%s.yaml" .) | fromYaml }}
{{- $_ := set $definition.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
---
# Helm keeps the definition when the release is uninstalled. Deleting it would delete all resources of its kind.
{{ toYaml $definition }}
{{- end }}
{{- end }}
