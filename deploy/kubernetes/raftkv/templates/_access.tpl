{{/* The result of raftkv.lookUp. Helm looks only once, so that all templates see the same. */}}
{{- define "raftkv.installed" -}}
{{- if not .Release.installed -}}
  {{- $_ := set .Release "installed" (include "raftkv.lookUp" .) -}}
{{- end -}}
{{- .Release.installed -}}
{{- end }}

{{- define "raftkv.generatedSecret" -}}
{{ include "raftkv.name" . }}-credentials
{{- end }}

{{/* The variables that the user sets by config and extraEnv, by their names, as YAML. */}}
{{- define "raftkv.ownVariables" -}}
{{- $own := dict -}}
{{- range $path, $value := .Values.config -}}
  {{- $_ := set $own (printf "RAFTKV_%s" ($path | replace "." "__" | upper)) (toString $value) -}}
{{- end -}}
{{- range .Values.extraEnv -}}
  {{- $_ := set $own .name (.value | default "" | toString) -}}
{{- end -}}
{{- toYaml $own -}}
{{- end }}

{{/*
The release's access control, as YAML:
  enabled    whether clients need credentials
  secret     the secret with the credentials; empty without access control, or if config or extraEnv switch it on
  generated  whether the chart generates that secret
The chart never guesses: a wrong guess would open a store, or lock its clients out.
*/}}
{{- define "raftkv.auth" -}}
{{- $installed := include "raftkv.installed" . | fromYaml -}}
{{- $own := include "raftkv.ownVariables" . | fromYaml -}}
{{- $running := first $installed.nodes | default dict -}}
{{- $generatedSecret := include "raftkv.generatedSecret" . -}}
{{- $ways := "Set auth.enabled=true and auth.existingSecret, or auth.enabled=false for a store without access control; see docs/deployment.md" -}}
{{- $enabled := .Values.auth.enabled -}}
{{- $secret := "" -}}
{{- if and (hasKey $own "RAFTKV_AUTH__ENABLED") (not $enabled) -}}
  {{- $enabled = ne $own.RAFTKV_AUTH__ENABLED "false" -}}
{{- else -}}
  {{- if not (kindIs "bool" $enabled) -}}
    {{- $enabled = or (empty $running) (eq (get $running "RAFTKV_AUTH__ENABLED") "true") -}}
    {{- if and (not $enabled) $installed.generated -}}
      {{- fail "this release had access control, and runs without it now. Set auth.enabled to true or false" -}}
    {{- end -}}
  {{- end -}}
  {{- if $enabled -}}
    {{- $secret = .Values.auth.existingSecret | default $generatedSecret -}}
  {{- end -}}
{{- end -}}
{{- $generated := and (not (empty $secret)) (not .Values.auth.existingSecret) -}}
{{- if $generated -}}
  {{- $used := get $running "RAFTKV_AUTH__ADMIN_PASSWORD" -}}
  {{- if not $installed.visible -}}
    {{- fail (printf "Helm cannot see the cluster, so the chart cannot tell whether this installation is new, and would generate other secrets each time. %s" $ways) -}}
  {{- else if and $used (not (and (eq $used $secret) $installed.generated)) -}}
    {{- fail (printf "the nodes have credentials that the chart did not generate, or that were deleted. %s" $ways) -}}
  {{- else if and $installed.claims (not $running) (not $installed.generated) -}}
    {{- fail (printf "the volume claims of an earlier installation exist, and the chart cannot tell whether their data have users. %s" $ways) -}}
  {{- end -}}
{{- end -}}
{{- toYaml (dict "enabled" $enabled "secret" $secret "generated" $generated) -}}
{{- end }}

{{/*
The links between the nodes, as YAML:
  proof       certificate, token, or none
  plain       whether a node also accepts plain links
  unfinished  whether it does so only until all pods have the token, so that a further upgrade is due
Two nodes connect if both accept plain links, or if they have the same proof. A node with a certificate also proves its
token while it accepts plain links. The chart refuses values with which a new pod could not connect to a running one.
A user who sets tls.peer_enabled or tls.peer_allow_plain takes these steps without the chart.
*/}}
{{- define "raftkv.links" -}}
{{- $auth := include "raftkv.auth" . | fromYaml -}}
{{- $own := include "raftkv.ownVariables" . | fromYaml -}}
{{- $hasToken := or (not (empty $auth.secret)) (hasKey $own "RAFTKV_RAFT__CLUSTER_TOKEN") -}}
{{- $links := dict "proof" "none" "plain" true "unfinished" false -}}
{{- if .Values.tls.enabled -}}
  {{- $links = dict "proof" "certificate" "plain" .Values.tls.allowPlain -}}
{{- else if not (or (hasKey $own "RAFTKV_TLS__PEER_ENABLED") (regexMatch "^v?1\\.[0-9]" .Values.image.tag)) -}}
  {{- if $hasToken -}}
    {{- $links = dict "proof" "token" "plain" (or .Values.tls.allowPlain .Values.auth.allowAnonymous) -}}
  {{- else if $auth.enabled -}}
    {{- fail "config or extraEnv switches access control on, but nothing protects the links between the nodes. Add raft.cluster_token there, or tls.peer_enabled: false" -}}
  {{- end -}}
{{- end -}}
{{- if not (or (hasKey $own "RAFTKV_TLS__PEER_ENABLED") (hasKey $own "RAFTKV_TLS__PEER_ALLOW_PLAIN")) -}}
  {{- $installed := include "raftkv.installed" . | fromYaml -}}
  {{- range $installed.nodes -}}
    {{- $node := include "raftkv.linksOf" . | fromYaml -}}
    {{- if and $node.plain (eq $links.proof "token") (ne $node.proof "token") (not $links.plain) -}}
      {{- $links = dict "proof" "token" "plain" true "unfinished" true -}}
    {{- else if and (eq $links.proof "certificate") (ne $node.proof "certificate") (not $links.plain) -}}
      {{- fail "running pods have no certificate, so a pod with these values could not reach them. Keep tls.allowPlain=true until all pods have restarted" -}}
    {{- else if not (or $node.plain (eq $node.proof $links.proof) (and (eq $links.proof "certificate") $hasToken)) -}}
      {{- fail (printf "running pods accept only links with their %s, so a pod with these values could not reach them. First upgrade with their values and tls.allowPlain=true, and wait until all pods have restarted" $node.proof) -}}
    {{- else if and (eq $node.proof "token") (not $node.plain) $auth.secret -}}
      {{- $before := get $installed.tokens (get . "RAFTKV_RAFT__CLUSTER_TOKEN") -}}
      {{- if and $before (ne $before (get $installed.tokens $auth.secret)) -}}
        {{- fail (printf "the running pods connect by their cluster_token. Copy it into the secret %s" $auth.secret) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toYaml $links -}}
{{- end }}

{{/* The links of a running node with these variables. Only since 2.0.0 does the chart set tls.peer_allow_plain. */}}
{{- define "raftkv.linksOf" -}}
{{- if eq (get . "RAFTKV_TLS__ENABLED") "true" -}}
{proof: certificate, plain: {{ eq (get . "RAFTKV_TLS__ALLOW_PLAIN") "true" }}}
{{- else if and (hasKey . "RAFTKV_TLS__PEER_ALLOW_PLAIN") (ne (get . "RAFTKV_TLS__PEER_ENABLED") "false") -}}
{proof: token, plain: {{ eq .RAFTKV_TLS__PEER_ALLOW_PLAIN "true" }}}
{{- else -}}
{proof: none, plain: true}
{{- end -}}
{{- end }}

{{/* The servers' variables for access control and for their links, as a list in YAML. */}}
{{- define "raftkv.accessVariables" -}}
{{- $auth := include "raftkv.auth" . | fromYaml -}}
{{- $links := include "raftkv.links" . | fromYaml -}}
- {name: RAFTKV_AUTH__ENABLED, value: {{ quote $auth.enabled }}}
{{- with $auth.secret }}
- {name: RAFTKV_AUTH__JWT_SECRET, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: jwt_secret}}}
- {name: RAFTKV_AUTH__ADMIN_PASSWORD, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: admin_password}}}
- {name: RAFTKV_AUTH__ADMIN_KEY, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: admin_key, optional: true}}}
- {name: RAFTKV_RAFT__CLUSTER_TOKEN, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: cluster_token}}}
{{- if $.Values.auth.allowAnonymous }}
- {name: RAFTKV_AUTH__ALLOW_ANONYMOUS, value: "true"}
{{- end }}
{{- end }}
{{- if eq $links.proof "none" }}
- {name: RAFTKV_TLS__PEER_ENABLED, value: "false"}
{{- else if eq $links.proof "token" }}
- {name: RAFTKV_TLS__PEER_ALLOW_PLAIN, value: {{ quote $links.plain }}}
{{- end }}
{{- end }}

{{/* The peers of the network policy that may reach the clients' ports, as a list in YAML. An empty list admits all. */}}
{{- define "raftkv.clients" -}}
{{- $clients := .Values.networkPolicy.clients -}}
{{- if not $clients -}}
  {{- $installed := include "raftkv.installed" . | fromYaml -}}
  {{- if $installed.nodes -}}
    {{- $clients = $installed.clients | default "all" -}}
  {{- else if or (and .Values.tls.enabled .Values.tls.clientCertificates) (and (include "raftkv.auth" . | fromYaml).enabled (not .Values.auth.allowAnonymous)) -}}
    {{- $clients = "all" -}}
  {{- else if and $installed.visible (not $installed.claims) (eq .Values.service.type "ClusterIP") (not .Values.serviceMonitor.enabled) -}}
    {{- $clients = "namespace" -}}
  {{- else -}}
    {{- fail "this store serves clients without credentials, and may have some beyond its namespace. Say who may reach it: set networkPolicy.clients to namespace, to all, or to a list of peers" -}}
  {{- end -}}
{{- end -}}
{{- if kindIs "slice" $clients }}{{ toYaml $clients }}{{ else if eq (toString $clients) "namespace" }}[{podSelector: {}}]{{ else }}[]{{ end -}}
{{- end }}
