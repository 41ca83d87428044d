openapi: 3.1.0
info:
  title: Grape administration API
  version: '1'
  description: The endpoints that Grape adds to Qdrant's REST API. x-role is the least role that may call an operation.
security: [{apiKey: []}, {bearer: []}]
paths:
  /grape/v1/cluster:
    get:
      operationId: getCluster
      summary: Health with reasons, members, and the leader and replica lag of each group
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Cluster'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/nodes:
    get:
      operationId: listNodes
      summary: Members, with their addresses and reachability
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: array, items: {$ref: '#/components/schemas/Member'}}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/nodes/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: integer}}]
    put:
      operationId: addNode
      summary: Add a node
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NodeAddress'}}}}
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: boolean}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: removeNode
      summary: Remove a drained node or, with `force=true`, one that has failed permanently
      x-role: admin
      parameters: [{name: force, in: query, schema: {type: boolean, default: false}}]
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: boolean}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/nodes/{id}/drain:
    parameters: [{name: id, in: path, required: true, schema: {type: integer}}]
    post:
      operationId: drainNode
      summary: Start moving all replicas and shards off a node
      x-role: admin
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: boolean}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/shards:
    get:
      operationId: getShards
      summary: Shard table, health and load of each shard, and migrations in progress
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/ShardMap'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/rebalance:
    get:
      operationId: getRebalance
      summary: Progress of the current or most recent rebalance
      x-role: admin
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Rebalance'}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: runRebalance
      summary: Start a rebalance, unless one is running or no shard needs to move
      x-role: admin
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Rebalance'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/rebalance/plan:
    get:
      operationId: planRebalance
      summary: Preview a rebalance
      x-role: admin
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Rebalance'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections:
    get:
      operationId: listCollections
      summary: Schema, size and indexing backlog of every collection
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: array, items: {$ref: '#/components/schemas/Collection'}}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getCollection
      summary: Schema, size and indexing backlog of one collection
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Collection'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}/explain:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: explainQuery
      summary: Run a query, and return its hits, duration and plan
      x-role: read
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Query'}}}}
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Explanation'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/dropped:
    get:
      operationId: listDroppedCollections
      summary: The dropped collections that can be brought back, latest first
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: array, items: {$ref: '#/components/schemas/DroppedCollection'}}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}/undrop:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: undropCollection
      summary: Bring back the latest dropped collection of a name, with `as=NEW` under another
      x-role: admin
      parameters: [{name: as, in: query, schema: {type: string}}]
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Collection'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}/history:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getHistory
      summary: List the times that can be read and when points changed, with `since=TIME` in shorter periods
      x-role: read
      parameters: [{name: since, in: query, schema: {type: string}}]
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/History'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}/copy:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: copyCollection
      summary: Copy a collection as it is or was
      x-role: admin
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CopyRequest'}}}}
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Collection'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/collections/{name}/rewind:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: rewindCollection
      summary: Give points the contents of an earlier time
      x-role: write
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RewindRequest'}}}}
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {$ref: '#/components/schemas/Rewind'}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/filter:
    post:
      operationId: parseFilter
      summary: Translate a `--where` expression to a JSON filter
      x-role: read
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Expression'}}}}
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: object}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/caller:
    get:
      operationId: getCaller
      summary: The role of the request's API key and whether it is scoped; `admin` on a node without keys
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/json:
              schema:
                allOf: [{$ref: '#/components/schemas/Success'}]
                properties: {result: {type: object, properties: {role: {type: string, enum: [read, backup, write, admin]}, scoped: {type: boolean}, token: {type: boolean}, snapshot_collections: {type: array, items: {type: string}, description: For an unscoped administrator; the plain names of which this node has snapshots}, snapshots_url: {type: string, description: For an administrator; followed by COLLECTION/NAME it is the location of a snapshot}}}}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/sample:
    get:
      operationId: getSample
      summary: The bundled word vectors, as a `.gvec` file
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/octet-stream: {}
        default: {$ref: '#/components/responses/Failure'}
  /grape/v1/openapi.yaml:
    get:
      operationId: getOpenApi
      summary: The OpenAPI description
      x-role: read
      responses:
        '200':
          description: Success
          content:
            application/yaml: {}
        default: {$ref: '#/components/responses/Failure'}
components:
  securitySchemes:
    apiKey: {type: apiKey, in: header, name: api-key}
    bearer: {type: http, scheme: bearer}
  responses:
    Failure:
      description: An error. Only status 401 has a plain-text body.
      content:
        application/json: {schema: {$ref: '#/components/schemas/Error'}}
        text/plain: {}
  schemas:
    Success:
      type: object
      properties:
        status: {type: string, enum: [ok]}
        time: {type: number, description: Duration in seconds}
    Query:
      type: object
      description: The body of POST /collections/{name}/points/query
    Cluster:
      type: object
      properties:
        node_id: {type: integer, description: The node that responded}
        health: {type: string, enum: [green, yellow, red]}
        reasons: {type: array, items: {type: string}, description: Why the health is not green}
        leader_node_id: {type: integer, description: Leader of the metadata group or -1}
        shards: {type: integer}
        points: {type: integer, format: int64}
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
        groups: {type: array, items: {$ref: '#/components/schemas/Group'}}
        atomicity: {type: string, description: Explains which writes are atomic with these groups}
        last_backup: {type: string, description: When the last backup succeeded (RFC 3339); empty if none has}
        advice: {type: array, items: {type: string}, description: What an operator should do before it becomes a problem}
    Member:
      type: object
      properties:
        node_id: {type: integer}
        endpoint: {type: string, description: Address of the native protocol}
        reachable: {type: boolean}
        version: {type: string, description: Empty if unreachable}
        leads: {type: array, items: {type: integer}, description: Groups that the node leads}
        lag_entries: {type: integer, format: int64, description: Greatest lag among its replicas}
    Group:
      type: object
      properties:
        group_id: {type: integer, description: 0 is the metadata group}
        health: {type: string, enum: [green, yellow, red]}
        leader_node_id: {type: integer, description: -1 if there is none}
        term: {type: integer, format: int64}
        commit_index: {type: integer, format: int64}
        shards: {type: integer}
        points: {type: integer, format: int64}
        replicas: {type: array, items: {$ref: '#/components/schemas/Replica'}}
    Replica:
      type: object
      properties:
        node_id: {type: integer}
        reachable: {type: boolean, description: The index and lag are 0 if this is false}
        applied_index: {type: integer, format: int64}
        lag_entries: {type: integer, format: int64, description: Committed entries not yet applied}
    NodeAddress:
      type: object
      required: [endpoint]
      properties:
        endpoint: {type: string, description: Host and port of the native protocol}
    ShardMap:
      type: object
      properties:
        epoch: {type: integer, format: int64, description: Version of the shard table}
        groups: {type: array, items: {$ref: '#/components/schemas/ShardGroup'}}
        shards: {type: array, items: {$ref: '#/components/schemas/Shard'}}
        migrations: {type: array, items: {$ref: '#/components/schemas/Migration'}}
    ShardGroup:
      type: object
      properties:
        group_id: {type: integer}
        leader_node_id: {type: integer, description: Last known leader or -1}
        members: {type: array, items: {type: integer}}
        non_voter_count: {type: integer, description: Number of the last members that serve reads but do not vote}
    Shard:
      type: object
      properties:
        shard: {type: integer}
        group_id: {type: integer}
        health: {type: string, enum: [ok, degraded, migrating, sealed, unavailable, corrupt]}
        points: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: 0 until measured}
        reads_per_second: {type: number}
        writes_per_second: {type: number}
        cpu_ns_per_second: {type: number}
    Migration:
      type: object
      properties:
        shard: {type: integer}
        from: {type: integer, description: Source group}
        to: {type: integer, description: Destination group}
        phase: {type: string, enum: [started, sealed, ready, committed, aborted]}
        bytes_done: {type: integer, format: int64, description: 0 unless the node hosts the destination group}
    Rebalance:
      type: object
      properties:
        run_id: {type: integer, format: int64, description: 0 before the first run}
        is_running: {type: boolean}
        is_paused: {type: boolean}
        is_automatic: {type: boolean}
        under_replicated: {type: integer, description: Number of groups whose missing replicas delay the moves}
        max_concurrent: {type: integer}
        eta_ms: {type: integer, format: int64, description: -1 if unknown}
        moves: {type: array, items: {$ref: '#/components/schemas/Move'}}
        summary: {type: string}
        oversized_shards: {type: array, items: {type: integer}, description: Shards too large to balance}
    Move:
      type: object
      properties:
        shard: {type: integer}
        from: {type: integer, description: Source group}
        to: {type: integer, description: Destination group}
        reason: {type: string, enum: [repair, zone, count, load]}
        state: {type: string, enum: [pending, running, done, aborted]}
        bytes: {type: integer, format: int64, description: 0 until measured}
        bytes_done: {type: integer, format: int64}
    Collection:
      type: object
      properties:
        name: {type: string}
        aliases: {type: array, items: {type: string}}
        points: {type: integer, format: int64}
        unindexed_vectors: {type: integer, format: int64}
        unindexed_payloads: {type: integer, format: int64}
        vectors: {type: array, items: {$ref: '#/components/schemas/Vector'}}
        indexes: {type: array, items: {$ref: '#/components/schemas/Index'}}
        automatic_indexes: {type: array, items: {type: string}, description: Paths of the fields with an automatic payload index}
        expiry_field: {type: string, description: Empty if points do not expire}
        strict_mode: {type: object, description: The strict_mode_config; it has limits only while it is enabled}
        recall:
          type: object
          properties:
            target: {type: number}
            measured: {type: array, items: {$ref: '#/components/schemas/MeasuredRecall'}}
    MeasuredRecall:
      type: object
      properties:
        vector: {type: string}
        searches: {type: string, enum: [plain, filtered, large, filtered_large]}
        recall: {type: number}
        margin: {type: number, description: Twice the standard error}
        audits: {type: integer, format: int64}
        ef: {type: integer}
        capped: {type: boolean, description: Whether the target is missed because it would cost too much}
    DroppedCollection:
      type: object
      properties:
        name: {type: string}
        points: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: One copy of the points without indexes}
        dropped_at: {type: string, format: date-time}
        kept_until: {type: string, format: date-time}
    Vector:
      type: object
      properties:
        name: {type: string, description: Empty for the default vector}
        kind: {type: string, enum: [dense, sparse, multi]}
        dimension: {type: integer}
        metric: {type: string, enum: [cosine, dot, euclidean, manhattan]}
        datatype: {type: string, enum: [float32, float16, uint8, turbo4, turbo8, turbo16]}
        model: {type: string, description: The recorded embedding model; empty if there is none}
    Index:
      type: object
      properties:
        path: {type: string}
        type: {type: string, enum: [keyword, integer, float, bool, geo, datetime, uuid, text]}
        scoring: {type: boolean, description: Whether a text index can rank by BM25}
    Explanation:
      type: object
      properties:
        time_ms: {type: number}
        exact: {type: boolean}
        plans: {type: array, items: {$ref: '#/components/schemas/GroupPlan'}}
        points: {type: array, items: {type: object}, description: Hits in Qdrant's format}
    GroupPlan:
      type: object
      properties:
        stage: {type: string}
        group_id: {type: integer}
        plan: {$ref: '#/components/schemas/Plan'}
    Plan:
      type: object
      properties:
        strategy: {type: string}
        exact: {type: boolean}
        estimated_matches: {type: integer, format: int64}
        indexes: {type: array, items: {type: string}}
        ef: {type: integer}
        scanned: {type: integer, format: int64, description: Rows scanned at full precision}
        visited: {type: integer, format: int64, description: Rows that a dense search considered}
    History:
      type: object
      properties:
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        period_seconds: {type: integer, format: int64}
        changes: {type: array, items: {$ref: '#/components/schemas/Changes'}}
    Changes:
      type: object
      properties:
        time: {type: string, format: date-time, description: The last time before the changes of this period}
        written: {type: integer, format: int64}
        deleted: {type: integer, format: int64}
    CopyRequest:
      type: object
      required: [target]
      properties:
        target: {type: string}
        at: {type: string, description: 'A time with a zone, or such as `10 minutes ago`; by default now'}
        shard_key: {description: A shard key or a list of them}
        filter: {type: object}
    RewindRequest:
      type: object
      required: [to]
      properties:
        to: {type: string, description: 'A time with a zone, or such as `10 minutes ago`'}
        shard_key: {description: A shard key or a list of them}
        filter: {type: object, description: Selects the points that match it now or did then}
        only_missing: {type: boolean}
        dry_run: {type: boolean}
    Rewind:
      type: object
      properties:
        to: {type: string, format: date-time}
        dry_run: {type: boolean}
        restored: {type: integer, format: int64}
        reverted: {type: integer, format: int64}
        deleted: {type: integer, format: int64}
        expired: {type: integer, format: int64, description: 'Points of that time that have expired since, and are left alone'}
        undo_time: {type: [string, 'null'], format: date-time}
    Expression:
      type: object
      required: [where]
      properties:
        where: {type: string, maxLength: 16384}
    Error:
      type: object
      properties:
        status: {$ref: '#/components/schemas/ErrorStatus'}
        time: {type: number}
    ErrorStatus:
      type: object
      required: [error]
      properties:
        error: {type: string}
