apiVersion: v2
name: grape
description: A replicated vector database
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.25.0-0"
