#!/bin/sh
# Creates a collection, writes three points and runs a filtered search. Start a node first with ./grape serve.
set -eu
collection="${GRAPE_URL:-http://localhost:6333}/collections/curl-films"

request() {
  curl --silent --show-error --fail-with-body --header 'Content-Type: application/json' --write-out '\n' "$@"
}

request -X PUT "$collection" -d '{"vectors": {"size": 3, "distance": "Cosine"}}'

request -X PUT "$collection/points?wait=true" -d '{"points": [
  {"id": 1, "vector": [0.9, 0.1, 0.0], "payload": {"title": "Alien", "year": 1979}},
  {"id": 2, "vector": [0.8, 0.0, 0.3], "payload": {"title": "Blade Runner", "year": 1982}},
  {"id": 3, "vector": [0.0, 0.9, 0.2], "payload": {"title": "Amelie", "year": 2001}}]}'

request "$collection/points/query" -d '{
  "query": [1.0, 0.0, 0.1],
  "filter": {"must": {"key": "year", "range": {"lt": 2000}}},
  "with_payload": true}'

request -X DELETE "$collection"
