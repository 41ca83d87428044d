{{- /*
Helm writes a P-256 key as SEC 1, which always has 121 bytes, and Grape reads PKCS #8. That is the same key behind a constant
header with the algorithm and the length (RFC 5208, section 5).
*/ -}}
{{- define "grape.newKey" -}}
{{- $sec1 := regexReplaceAll "-----[A-Z ]+-----|\\s" (genPrivateKey "ecdsa") "" | b64dec -}}
{{- $pkcs8 := print (b64dec "MIGTAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBHk=") $sec1 | b64enc -}}
-----BEGIN PRIVATE KEY-----
{{ regexFindAll ".{1,64}" $pkcs8 -1 | join "\n" }}
-----END PRIVATE KEY-----
{{ end }}

{{- if not .Values.existingSecret }}
{{- $name := include "grape.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $shared := (lookup "v1" "Secret" $namespace (print $name "-secrets")).data | default dict }}
{{- $admin := (lookup "v1" "Secret" $namespace (print $name "-admin")).data | default dict }}
{{- $old := merge dict $shared $admin }}
{{- if and $old (not (and (get $old "ca.key") (get $old "ca.pem"))) }}
{{- fail (printf "renewing the certificate needs ca.pem in the Secret %s-secrets and ca.key in %s-admin; restore them, or set existingSecret" $name $name) }}
{{- end }}

{{- $caKey := get $old "ca.key" | default (include "grape.newKey" . | b64enc) }}
{{- $caPem := get $old "ca.pem" | default ((genCAWithKey (print $name " CA") 3650 (b64dec $caKey)).Cert | b64enc) }}

{{- $names := list "localhost" }}
{{- range $host := list (print $name "-api") $name (print "*." $name) }}
{{- range $suffix := list "" (print "." $namespace) (print "." $namespace ".svc") (print "." $namespace ".svc." $.Values.certificate.clusterDomain) }}
{{- $names = append $names (print $host $suffix) }}
{{- end }}
{{- end }}
{{- $addresses := list "127.0.0.1" }}
{{- range append .Values.certificate.extraNames (.Values.ingress.enabled | ternary .Values.ingress.host "") | compact }}
{{- if regexMatch "^[0-9.]+$" . }}
{{- $addresses = append $addresses . }}
{{- else }}
{{- $names = append $names . }}
{{- end }}
{{- end }}
{{- $nodeKey := include "grape.newKey" . }}
{{- $node := genSignedCertWithKey $name $addresses (uniq $names) (int .Values.certificate.days) (buildCustomCert $caPem $caKey) $nodeKey }}

{{- /* The same format as that of "grape keys add". */}}
{{- $tokens := dict }}
{{- $entries := list }}
{{- range $key, $role := dict "admin" "admin" "backup" "backup" "join" "join" "metrics" "read" }}
{{- $prefix := printf "grape_%s_" $key }}
{{- $token := get $old (print $key ".key") | b64dec | default (print $prefix (randAlphaNum 43)) }}
{{- $salt := randAlphaNum 16 }}
{{- $hash := print $salt (trimPrefix $prefix $token) | sha256sum }}
{{- $_ := set $tokens $key (b64enc $token) }}
{{- $entries = append $entries (printf "- {name: %s, role: %s, salt: '%x', hash: '%s'}\n" $key $role $salt $hash) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "grape.metadata" (list . "-secrets") | nindent 2 }}
  annotations: { helm.sh/resource-policy: keep }
data:
  ca.pem: {{ $caPem }}
  node.pem: {{ b64enc $node.Cert }}
  node.key: {{ b64enc $nodeKey }}
  keys.yaml: {{ get $old "keys.yaml" | default (print "keys:\n" (join "" $entries) | b64enc) }}
  join.key: {{ $tokens.join }}
  metrics.key: {{ $tokens.metrics }}
  backup.key: {{ $tokens.backup }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "grape.metadata" (list . "-admin") | nindent 2 }}
  annotations: { helm.sh/resource-policy: keep }
data:
  admin.key: {{ $tokens.admin }}
  ca.key: {{ $caKey }}
{{- end }}
