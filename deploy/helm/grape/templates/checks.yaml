{{- /* Rejects values that contradict each other or what is already installed. Creates no object. */ -}}
{{- $name := include "grape.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $replicas := int .Values.replicas }}
{{- $founders := int .Values.initialMembers }}
{{- $size := include "grape.mib" (list "storage.size" .Values.storage.size) | int64 }}

{{- if lt $replicas $founders }}
{{- fail (printf "replicas is %d, but the cluster needs all of its %d initial members; raise it, or install a trial with initialMembers=1" $replicas $founders) }}
{{- end }}
{{- if lt (include "grape.mib" (list "sharedMemory" .Values.sharedMemory) | int64) 256 }}
{{- fail (printf "sharedMemory is %v, but a node needs at least 256Mi" .Values.sharedMemory) }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- $installed := dig "metadata" "annotations" "grape.io/initial-members" "" . }}
{{- if not $installed }}
{{- fail (printf "the StatefulSet %s was not created by this chart; choose another release name" $name) }}
{{- end }}
{{- if ne (int $installed) $founders }}
{{- fail (printf "initialMembers is %d, but the cluster was founded with %s; set it to that, and change only replicas" $founders $installed) }}
{{- end }}
{{- $claimed := (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- if ne (include "grape.mib" (list "the installed size" $claimed) | int64) $size }}
{{- fail (printf "storage.size is %v, but the StatefulSet has %s, which Kubernetes cannot change; enlarge the volume claims, run 'kubectl delete statefulset %s --cascade=orphan', and upgrade again" $.Values.storage.size $claimed $name) }}
{{- end }}
{{- end }}

{{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name) }}
{{- $claimed := .spec.resources.requests.storage }}
{{- if lt (include "grape.mib" (list "the claimed size" $claimed) | int64) $size }}
{{- fail (printf "storage.size is %v, but %s has only %s; set it to that, or enlarge the volume claims" $.Values.storage.size .metadata.name $claimed) }}
{{- end }}
{{- end }}
