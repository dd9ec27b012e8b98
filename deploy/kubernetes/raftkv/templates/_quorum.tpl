{{/*
Refuses an upgrade that would stop ready pods which the store needs. Kubernetes does not guard against that:
  - It replaces the pod with the highest number first, although one with a lower number is not ready.
  - It ends the pods beyond a smaller replicas, although they are still members. A removed node is never ready.
*/}}
{{- define "raftkv.guardQuorum" -}}
{{- $installed := include "raftkv.installed" . | fromYaml -}}
{{- $name := include "raftkv.name" . -}}
{{- $pods := $installed.pods | default dict -}}
{{- $wanted := int .Values.replicas -}}
{{- $ready := 0 -}}
{{- $sick := list -}}
{{- $endangered := list -}}
{{- $members := 0 -}}
{{- range $i := until (int $installed.replicas) -}}
  {{- $pod := printf "%s-%d" $name $i -}}
  {{- if get $pods (toString $i) -}}
    {{- if and (gt $wanted 0) (ge $i $wanted) (not $.Values.maintenance) -}}
      {{- fail (printf "%s still serves as a member. Before you lower replicas, remove it: kvcli cluster remove %s" $pod $pod) -}}
    {{- end -}}
    {{- $ready = add1 $ready -}}
    {{- $members = add1 $members -}}
    {{- $endangered = $sick -}}
  {{- else if lt $i $wanted -}}
    {{- $members = add1 $members -}}
    {{- $sick = append $sick $pod -}}
  {{- end -}}
{{- end -}}
{{- $rolls := and (gt $wanted 0) (not .Values.maintenance) (ne (.Values.updateStrategy | default "") "OnDelete") -}}
{{- if and $rolls $endangered (eq $ready (add1 (div $members 2))) -}}
  {{- fail (printf "%s is not ready, and the upgrade would stop a further pod, which leaves no majority. Repair it first. If that needs the new values, add --set updateStrategy=OnDelete, delete that pod, and upgrade again with updateStrategy=RollingUpdate once it is ready" (join ", " $endangered)) -}}
{{- end -}}
{{- end }}
