# Example configuration for a single node. Copy it, edit it, and start the node:
#
#   bin/grape serve --config grape.yaml
#
# "bin/grape serve --print-config" lists every setting. Environment variables override this file:
# for example, GRAPE_NODE_ID overrides node.id.

node:
  id: 0 # unique within the cluster

cluster:
  # The initial members and their UDP endpoints. Use the same list on every node.
  # Three members tolerate the failure of one. An endpoint beyond loopback requires API keys and TLS.
  # With more than three, also set "initial-groups: 1", or the cluster starts partitioned.
  members:
    - { id: 0, endpoint: "localhost:9410" }

data:
  # A relative path is resolved against the directory of this file.
  directory: grape-data

http:
  # Address for REST, the console, metrics (port 6333) and gRPC (port 6334).
  # Any address other than loopback requires the variable GRAPE_SERVER_API_KEY or security.keys-file.
  host: 127.0.0.1
