{{/*
What Kubernetes has of this release already, as YAML:
  visible    false if Helm cannot look, as with helm template. An empty answer then says nothing
  claims     whether there are volume claims, which may have data
  nodes      the variables of the StatefulSet's template, then those of each pod: each name with its value or its secret
  replicas   the number of pods that the StatefulSet wants; none without a StatefulSet
  pods       whether each pod is ready, by its number
  generated  the entries of the secret that the chart has generated, in Base64
  tokens     the cluster_token of the nodes' secret and of the wanted one, by the secret's name
  clients    the peers that the network policy admits to the clients' ports; none if it admits all
This is the only file that calls lookup.
*/}}
{{- define "raftkv.lookUp" -}}
{{- $name := include "raftkv.name" . -}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" -}}
{{- $found := dict "visible" (not (empty $claims)) "claims" false "nodes" list "pods" dict "generated" dict "tokens" dict -}}
{{- range $claims.items -}}
  {{- if regexMatch (printf "^data-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name -}}
    {{- $_ := set $found "claims" true -}}
  {{- end -}}
{{- end -}}
{{- $secrets := list (.Values.auth.existingSecret | default (include "raftkv.generatedSecret" .)) -}}
{{- $pods := (lookup "v1" "Pod" .Release.Namespace "").items | default list -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- $pods = prepend $pods .spec.template -}}
  {{- $_ := set $found "replicas" .spec.replicas -}}
{{- end -}}
{{- range $pods -}}
  {{- $labels := .metadata.labels | default dict -}}
  {{- if and (eq (get $labels "app.kubernetes.io/name") "raftkv") (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) -}}
    {{- if regexMatch (printf "^%s-[0-9]+$" (regexQuoteMeta $name)) (.metadata.name | default "") -}}
      {{- $ready := false -}}
      {{- range dig "status" "conditions" list . -}}
        {{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) -}}
      {{- end -}}
      {{- $_ := set $found.pods (trimPrefix (printf "%s-" $name) .metadata.name) (and $ready (not .metadata.deletionTimestamp)) -}}
    {{- end -}}
    {{- range .spec.containers -}}
      {{- if eq .name "raftkv" -}}
        {{- $variables := dict -}}
        {{- range .env -}}
          {{- $_ := set $variables .name (.value | default (dig "valueFrom" "secretKeyRef" "name" "" .)) -}}
          {{- if and (eq .name "RAFTKV_RAFT__CLUSTER_TOKEN") (not .value) -}}
            {{- $secrets = append $secrets (get $variables .name) -}}
          {{- end -}}
        {{- end -}}
        {{- $_ := set $found "nodes" (append $found.nodes $variables) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- with lookup "v1" "Secret" .Release.Namespace (include "raftkv.generatedSecret" .) -}}
  {{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name -}}
    {{- $_ := set $found "generated" .data -}}
  {{- end -}}
{{- end -}}
{{- range $secrets | compact | uniq -}}
  {{- $_ := set $found.tokens . (lookup "v1" "Secret" $.Release.Namespace . | dig "data" "cluster_token" "") -}}
{{- end -}}
{{- with lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name | dig "spec" "ingress" list -}}
  {{- $_ := set $found "clients" (first .).from -}}
{{- end -}}
{{- toYaml $found -}}
{{- end }}
