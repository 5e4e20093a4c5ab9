openapi: 3.1.0

info:
  title: RaftKV HTTP API
  version: 2.0.0
  description: >-
    The API of raftkv-agent for clients and operators. Any node accepts any request, and forwards it to the leader if
    necessary. Every GET route also supports HEAD. Clients must ignore unknown response fields, because later versions
    may add fields. See api.md in the manual for the conventions, limits and error codes.

servers:
  - url: '{scheme}://{address}'
    variables:
      scheme: {default: http, enum: [http, https]}
      address: {default: '127.0.0.1:8080'}

tags:
  - name: keys
    description: Read, write and watch keys.
  - name: sessions
    description: Renewable TTLs that keys can be attached to.
  - name: cluster
    description: Membership, leadership and the lease for cluster changes.
  - name: monitoring
    description: Health checks, metrics and diagnostics.
  - name: maintenance
    description: Storage, backups, configuration and draining.
  - name: security
    description: Tokens, certificates and the audit log.
  - name: consul
    description: The Consul-compatible API. See consul-api.md in the manual.

paths:
  /keys/{key}:
    get:
      operationId: getKey
      tags: [keys]
      summary: Read a key
      description: >-
        A read with `revision` fails with 410 below the oldest readable revision, and with 400 above the current
        revision. A revision inside a batch shows part of that batch. The reported TTL is then the time from now until
        that value's deadline, or 0.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Key'
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/WaitForChange'
        - $ref: '#/components/parameters/ValueType'
        - $ref: '#/components/parameters/Revision'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The raw value.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            X-Raftkv-Expires-In: {$ref: '#/components/headers/ExpiresIn'}
            X-Raftkv-Session: {$ref: '#/components/headers/Session'}
            X-Raftkv-Holder: {$ref: '#/components/headers/Holder'}
            X-Raftkv-Flags: {$ref: '#/components/headers/Flags'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
            application/json: {}
        '304': {$ref: '#/components/responses/NotModified'}
        '404': {$ref: '#/components/responses/KeyNotFound'}
        '410': {$ref: '#/components/responses/Compacted'}
        '412': {$ref: '#/components/responses/ConditionFailed'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}
    head:
      operationId: headKey
      tags: [keys]
      summary: Read a key's metadata
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Key'
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/WaitForChange'
        - $ref: '#/components/parameters/ValueType'
        - $ref: '#/components/parameters/Revision'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The key exists.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            X-Raftkv-Expires-In: {$ref: '#/components/headers/ExpiresIn'}
            X-Raftkv-Session: {$ref: '#/components/headers/Session'}
            X-Raftkv-Holder: {$ref: '#/components/headers/Holder'}
            X-Raftkv-Flags: {$ref: '#/components/headers/Flags'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
        '304': {$ref: '#/components/responses/NotModified'}
        '404': {$ref: '#/components/responses/KeyNotFound'}
        '410': {$ref: '#/components/responses/Compacted'}
        '412': {$ref: '#/components/responses/ConditionFailed'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: putKey
      tags: [keys]
      summary: Write a key
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/Key'
        - name: ttl
          in: query
          description: The key's TTL, from `1s` to `366d`. Not allowed with `session`.
          schema: {type: string}
        - name: session
          in: query
          description: Attach the key to this session.
          schema: {$ref: '#/components/schemas/SessionId'}
        - name: flags
          in: query
          description: The flags to store with the value.
          schema: {$ref: '#/components/schemas/Flags'}
        - name: wait
          in: query
          description: >-
            Wait up to this long, such as `25s`, for the key to be deleted. The maximum is `10m`. Requires
            `If-None-Match: *` and a value of at most 4 KiB.
          schema: {type: string}
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '201':
          description: The key was written.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
        '409': {$ref: '#/components/responses/SessionLost'}
        '412': {$ref: '#/components/responses/ConditionFailed'}
        '415': {$ref: '#/components/responses/UnsupportedBody'}
        '501': {$ref: '#/components/responses/NotSupported'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteKey
      tags: [keys]
      summary: Delete a key
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/Key'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: The key was deleted or did not exist.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
        '412': {$ref: '#/components/responses/ConditionFailed'}
        default: {$ref: '#/components/responses/Error'}

  /keys:
    get:
      operationId: listKeys
      tags: [keys]
      summary: List keys in byte order
      description: >-
        With `revision` or `pin_revision`, the cursor contains the revision and works on any node. If a later page fails
        with 410, start the listing again. Each such page scans all changes since the revision, and fails with 413 if
        the range's changed keys need more than a sixteenth of the heap.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - $ref: '#/components/parameters/Limit'
        - name: cursor
          in: query
          description: The previous page's `next_cursor`.
          schema: {type: string}
        - name: reverse
          in: query
          description: List in descending order.
          schema: {type: boolean, default: false}
        - name: values
          in: query
          description: Return objects with values instead of key names.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/Revision'
        - name: pin_revision
          in: query
          description: Read all pages at the first page's revision. Requires the revision history.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One page of keys. A page also ends when it reaches 8 MiB.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyPage'}
        '410': {$ref: '#/components/responses/Compacted'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /export:
    get:
      operationId: exportKeys
      tags: [keys]
      summary: Stream keys and values at one revision
      description: The array is in byte order, and has no size limit. An interrupted response is not valid JSON.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: All keys in the range.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            X-Raftkv-Revision:
              description: The revision at which all keys were read.
              schema: {type: integer, format: int64}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/KeyValue'}}
        default: {$ref: '#/components/responses/Error'}

  /changes:
    get:
      operationId: listChanges
      tags: [keys]
      summary: List the changes in the revision history
      description: >-
        The list is linearizable and in revision order. Without `after`, it is complete for the log entries after
        `oldest.index`. If `after` is no longer readable, the request fails with 410 instead of skipping changes. A page
        also ends after 1 MiB of keys or 100,000 scanned changes. To get a value, read the key at the change's
        `revision`.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - $ref: '#/components/parameters/Limit'
        - name: after
          in: query
          description: Start after this revision. The default is the oldest readable revision.
          schema: {type: integer, format: int64, minimum: 0}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One page of changes, which can be empty even if more follow.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangePage'}
        '410': {$ref: '#/components/responses/Compacted'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /watch:
    get:
      operationId: watch
      tags: [keys]
      summary: Watch a key or range
      description: >-
        Without `wait`, the response is an endless stream. Set `wait` if your client reads whole responses, as most
        generated clients do. See watch.md.
      security: [{bearer: [read]}]
      parameters:
        - name: key
          in: query
          description: Watch one key. Not allowed with `prefix`, `start` or `end`.
          schema: {type: string}
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - name: after
          in: query
          description: Send the changes after this revision. By default, only new changes are sent.
          schema: {type: integer, format: int64, minimum: 0}
        - name: initial
          in: query
          description: Send all current keys first if `after` is absent, or its changes are no longer available.
          schema: {type: boolean, default: false}
        - name: values
          in: query
          description: Include values.
          schema: {type: boolean, default: true}
        - name: previous_values
          in: query
          description: Include the replaced values. Requires `values` and the revision history.
          schema: {type: boolean, default: false}
        - name: wait
          in: query
          description: Use a long poll with this timeout, such as `30s`. The maximum is `10m`.
          schema: {type: string}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One event for a long poll, or a stream with one event per line.
          headers:
            X-Accel-Buffering: {$ref: '#/components/headers/Buffering'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WatchEvent'}
            application/x-ndjson:
              schema: {$ref: '#/components/schemas/WatchEvent'}
        '410': {$ref: '#/components/responses/Compacted'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /batch:
    post:
      operationId: batch
      tags: [keys]
      summary: Apply several operations atomically
      description: >-
        Unknown fields are rejected, so that a misspelled condition cannot be silently ignored. The number of value
        conditions is limited because the node must read each value. With `show_current`, the node reads the key after
        the failure, and omits `current` if the key does not exist at that time.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
        - name: X-Raftkv-Keep-History
          in: header
          description: >-
            Reject a batch of several operations with 413 if the revision history is enabled and the batch would replace
            more than 12 MiB, which risks erasing the history.
          schema: {type: boolean}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchRequest'}
      responses:
        '200':
          description: All operations were applied.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchResponse'}
        '409': {$ref: '#/components/responses/SessionLost'}
        '412': {$ref: '#/components/responses/ConditionFailed'}
        '501': {$ref: '#/components/responses/NotSupported'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}

  /batch/get:
    post:
      operationId: batchGet
      tags: [keys]
      summary: Read several keys at one revision
      description: >-
        Fails with 413 above 1,000 keys, or if the response exceeds 8 MiB before its last key. Fails with 403 unless the
        caller may read every key.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BatchGetRequest'}
      responses:
        '200':
          description: The keys, in the order of the request.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchGetResponse'}
        default: {$ref: '#/components/responses/Error'}

  /sessions:
    get:
      operationId: getSessions
      tags: [sessions]
      summary: Show one session or list sessions
      security: [{bearer: [read]}]
      parameters:
        - name: session
          in: query
          description: Show this session and its keys.
          schema: {$ref: '#/components/schemas/SessionId'}
        - name: after
          in: query
          description: List the sessions after this ID.
          schema: {type: integer, format: int64, minimum: 0}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One session if `session` is set, otherwise a page of the sessions that the caller may see, ordered by ID.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SessionOrPage'}
        '409': {$ref: '#/components/responses/SessionLost'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createSession
      tags: [sessions]
      summary: Create a session
      security: [{bearer: [write]}]
      parameters:
        - name: ttl
          in: query
          description: The session's TTL, from `1s` to `10m`.
          schema: {type: string, default: 30s}
        - name: name
          in: query
          description: A descriptive name of at most 128 bytes.
          schema: {type: string}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '201':
          description: The new session.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
        '501': {$ref: '#/components/responses/NotSupported'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: renewSession
      tags: [sessions]
      summary: Renew a session
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The renewed session.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
        '409': {$ref: '#/components/responses/SessionLost'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: closeSession
      tags: [sessions]
      summary: Close a session and delete its keys
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: The session was closed.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
        '409': {$ref: '#/components/responses/SessionLost'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/nodes:
    get:
      operationId: listMembers
      tags: [cluster]
      summary: List the members
      description: >-
        Reads the node's local state, so it works without a leader. `removed` covers the current epoch. A fenced node is
        listed as `Voter` until it is removed.
      security: []
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's view of the members.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberList'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/leader:
    get:
      operationId: getLeader
      tags: [cluster]
      summary: Show the leader
      security: []
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The leader, and the responding node's state. The request needs no quorum.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Leader'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/join:
    post:
      operationId: addMember
      tags: [cluster]
      summary: Add a member
      description: >-
        The node joins as a nonvoter, and is promoted once it has caught up. The request can take up to 60 seconds, and
        also accepts the cluster token.


        A join is rejected if the joining agent sent the request itself (`auto`) and was removed earlier, if the joining
        node belongs to another cluster according to `cluster_id` or its response at the `http` URL, or if the receiving
        node has `raft.enabled: false`, among other reasons.


        If an operator omits `http` and the node is unreachable at the default URL, the response includes a `warning`.
        Members send the cluster token to a URL from an operator's request only after the new node has confirmed the
        URL.


        A joining agent retries after 404, 408, 425, 429 and any 5xx status, with a delay of 0.5 to 5 seconds. It exits
        after any other rejection.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Lease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/JoinRequest'}
      responses:
        '200':
          description: The node is a member.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JoinResponse'}
        '409': {$ref: '#/components/responses/ChangeRejected'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/remove:
    post:
      operationId: removeMember
      tags: [cluster]
      summary: Remove a member
      description: Can take up to 60 seconds. Also accepts the cluster token.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Lease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RemoveRequest'}
      responses:
        '200':
          description: The member was removed.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RemoveResponse'}
        '404': {$ref: '#/components/responses/NodeNotFound'}
        '409': {$ref: '#/components/responses/ChangeRejected'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/promote:
    post:
      operationId: promoteMember
      tags: [cluster]
      summary: Promote a nonvoter
      description: >-
        Promotion is idempotent, and requires a small replication lag. It can take up to 60 seconds.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Lease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PromoteRequest'}
      responses:
        '200':
          description: The member is a voter.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PromoteResponse'}
        '404': {$ref: '#/components/responses/NodeNotFound'}
        '409': {$ref: '#/components/responses/ChangeRejected'}
        default: {$ref: '#/components/responses/Error'}

  /cluster/transfer:
    post:
      operationId: transferLeadership
      tags: [cluster]
      summary: Transfer leadership
      description: >-
        Writes in progress finish first, and new writes wait for the new leader. The request can take up to 60 seconds.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Lease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransferRequest'}
      responses:
        '200':
          description: The new leader has committed an entry.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TransferResponse'}
        '404': {$ref: '#/components/responses/NodeNotFound'}
        '409': {$ref: '#/components/responses/ChangeRejected'}
        default: {$ref: '#/components/responses/Error'}

  /admin/lease:
    get:
      operationId: getLease
      tags: [cluster]
      summary: Show the lease for cluster changes
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/Lease'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: acquireLease
      tags: [cluster]
      summary: Acquire the lease
      description: >-
        The operation lease allows one cluster change at a time. While it is held, an operator's join, remove, promote
        and transfer requests must carry its number in `X-Raftkv-Lease`. An agent that joins automatically does not need
        the header. See internals/replication.md.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LeaseRequest'}
      responses:
        '200': {$ref: '#/components/responses/Lease'}
        '409': {$ref: '#/components/responses/LeaseHeld'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: renewLease
      tags: [cluster]
      summary: Renew the lease
      description: >-
        The TTL restarts after each renewal and leader change. An expired lease is still shown, and can still be
        renewed, until another operation acquires it.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/HeldLease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/Lease'}
        '409': {$ref: '#/components/responses/LeaseLost'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: releaseLease
      tags: [cluster]
      summary: Release the lease
      description: >-
        Releasing a lease that was already released or taken over succeeds and changes nothing.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/HeldLease'
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/Lease'}
        default: {$ref: '#/components/responses/Error'}

  /admin/records:
    get:
      operationId: listRecords
      tags: [cluster]
      summary: List the records that administrators share
      description: >-
        raftkvctl stores the facts that administrators share as records, such as each node's host and each operation
        (see formats/operation.md). Records contain no secrets, are replicated and backed up like keys, and can be read
        without a quorum.
      security: [{bearer: [admin]}]
      parameters:
        - name: prefix
          in: query
          description: Return only the names with this prefix.
          schema: {type: string}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The records in this node's state.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Records'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: putRecord
      tags: [cluster]
      summary: Store a record
      description: >-
        A cluster stores up to 1,000 records of up to 16 KiB each. The leader acts on the records below `placement/`,
        which define the spares and zones (see internals/replication.md).
      security: [{bearer: [admin]}]
      parameters:
        - name: name
          in: query
          required: true
          description: The record's name.
          schema: {type: string}
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: true}
      responses:
        '204': {$ref: '#/components/responses/Committed'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteRecord
      tags: [cluster]
      summary: Delete a record
      description: Succeeds even if the record does not exist.
      security: [{bearer: [admin]}]
      parameters:
        - name: name
          in: query
          required: true
          description: The record's name.
          schema: {type: string}
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204': {$ref: '#/components/responses/Committed'}
        default: {$ref: '#/components/responses/Error'}

  /health:
    get:
      operationId: getHealth
      tags: [monitoring]
      summary: Check liveness
      description: >-
        A member or standalone node always returns 200. If its internal health check hangs, it reports `degraded` after
        1.5 seconds. A node that is waiting to join or bootstrap a cluster returns 503 here and from `/ready`, with the
        reason and a `status` of `joining` or `founding`. It rejects all other requests with `NOT_READY`, except those
        that initialize a cluster (see start-rules.md).


        A node that can vote may still be partitioned from the leader. raftkvctl therefore counts a voter toward quorum
        only if the leader lists it with a status other than `down`, and its `X-Raftkv-Cluster` header shows the
        leader's epoch.
      security: []
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The node is healthy or degraded.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '503':
          description: The node is waiting to join or bootstrap a cluster.
          headers:
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        default: {$ref: '#/components/responses/Error'}

  /ready:
    get:
      operationId: getReadiness
      tags: [monitoring]
      summary: Check readiness
      security: []
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The node is ready.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '503':
          description: The node is not ready.
          headers:
            Retry-After: {$ref: '#/components/headers/RetryAfter'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        default: {$ref: '#/components/responses/Error'}

  /metrics:
    get:
      operationId: getMetrics
      tags: [monitoring]
      summary: Scrape Prometheus metrics
      description: Requires credentials only if `auth.public_metrics` is false.
      security: [{}, {bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The metrics, in the format that `Accept` selects.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            text/plain:
              schema: {type: string}
            application/openmetrics-text:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /version:
    get:
      operationId: getVersion
      tags: [monitoring]
      summary: Show the version
      security: []
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The software and format versions.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Version'}
        default: {$ref: '#/components/responses/Error'}

  /stats:
    get:
      operationId: getStats
      tags: [monitoring]
      summary: Show statistics
      description: Requires credentials only if `auth.public_stats` is false.
      security: [{}, {bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's statistics, including those of disabled features.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Stats'}
        default: {$ref: '#/components/responses/Error'}

  /admin/history:
    get:
      operationId: getHistory
      tags: [monitoring]
      summary: Read the node history
      description: >-
        Each row covers the period that begins at its `time`, and the last row may be incomplete. There are no rows for
        periods in which the agent was not running. Look up metrics by name in `columns`, because later versions may add
        columns.
      security: [{bearer: [monitor]}]
      parameters:
        - name: step
          in: query
          description: The resolution. Minutes are kept for 8 days, and hours for two years.
          schema: {type: string, enum: [minute, hour], default: minute}
        - name: since
          in: query
          description: The start of the time range, such as `2026-01-02T03:04:05Z`. Defaults to one day ago.
          schema: {type: string}
        - $ref: '#/components/parameters/Until'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's recorded metrics and events.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeHistory'}
        default: {$ref: '#/components/responses/Error'}

  /admin/events:
    get:
      operationId: getEventLog
      tags: [monitoring]
      summary: Read the replicated event log
      description: >-
        Returns this node's replica of the event log and its queued records, and needs no quorum.
      security: [{bearer: [monitor]}]
      parameters:
        - name: since
          in: query
          description: The start of the time range, inclusive, such as `2026-01-02T03:04:05Z`.
          schema: {type: string}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The records, oldest first. Only administrators receive those that contain requests.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventLog'}
        default: {$ref: '#/components/responses/Error'}

  /admin/threads:
    get:
      operationId: getThreads
      tags: [monitoring]
      summary: Dump the threads
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One line per thread. Threads that are blocked on another thread's lock come first.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /admin/snapshot:
    post:
      operationId: createSnapshot
      tags: [maintenance]
      summary: Create a snapshot on this node
      description: >-
        The snapshot contains every write that was acknowledged before the request, and can take up to ten minutes.
        Without a quorum, the node waits for up to `limits.request_timeout` and then creates the snapshot anyway, with a
        `warning` that acknowledged writes may be missing.


        The node then normally deletes the WAL that the snapshot covers. It keeps entries that other members still need,
        and names those members in `warning`. If free disk space is less than twice `storage.reserve`, it deletes those
        entries too.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The snapshot is durable.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Snapshot'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}

  /admin/revisions:
    get:
      operationId: getRevisions
      tags: [maintenance]
      summary: Describe the revision history
      description: The read is linearizable. While the revision history is disabled, the response has only `enabled` and `revision`.
      security: [{bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/Revisions'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: enableRevisions
      tags: [maintenance]
      summary: Enable the revision history permanently, or change its limits
      description: >-
        The limits are initially one hour and 1 GiB, and an absent limit keeps its value. `revision_above` can be up to
        2^50. If it raises the revision, all earlier revisions are compacted.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RevisionSettings'}
      responses:
        '200': {$ref: '#/components/responses/Revisions'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /admin/compact:
    post:
      operationId: compact
      tags: [maintenance]
      summary: Reclaim disk space on this node
      description: >-
        Compacting one node empties the whole cluster's revision history. The response is 409 while another compaction
        is running.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The compaction has finished.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Compaction'}
        '409': {$ref: '#/components/responses/Conflict'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}

  /admin/backup:
    get:
      operationId: downloadBackup
      tags: [maintenance]
      summary: Download a backup
      description: >-
        The archive contains a new snapshot and the subsequent WAL, up to the last entry that this node has applied. By
        default, that includes every write that was acknowledged before the request. Without a quorum, use
        `consistency=stale`. A backup from a follower has the least impact on clients. `curl -fOJ` saves the archive
        under the backup's name.


        With `from=oldest`, the archive starts at the oldest snapshot that the retained WAL continues without a gap. If
        the WAL has never been compacted, the archive has no snapshot and cannot be restored.


        An incremental backup contains only the WAL after `after_index`. To request one, set all of `parent`,
        `cluster_id`, `epoch`, `after_term` and `after_index`. 503 `NOT_READY` means that this node has not yet reached
        the parent's last entry. 409 `NO_CONTINUATION` means that you need a full backup: either this node's WAL does
        not contain the parent's last entry with the same term, or the parent belongs to another cluster or epoch. `GET
        /admin/wal` shows the retained WAL, and a backup position makes the nodes retain it.


        If the backup fails during the transfer, the node closes the connection in the middle of a chunk. A proxy may
        hide this and drop the digest trailer, but verification still detects the truncation from the archive's
        manifest.


        A node streams at most two backups at a time, and a third request gets 503 `OVERLOADED`. The stream slows
        down as the rate or latency of clients' requests rises, to 5% of the host's CPU capacity under full load.


        The node retains the snapshot and WAL until the stream ends. If this blocks WAL compaction and free space falls
        below `storage.reserve`, the node aborts the stream and logs 507 `NO_SPACE`. A node also rejects and aborts
        backups if it was removed, belongs to an earlier epoch, or has diverged from the other replicas.
      security: [{bearer: [backup]}]
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - name: rate
          in: query
          description: The rate limit in KiB per second. 0 means unlimited.
          schema: {type: integer, format: int32, minimum: 0, maximum: 99999999, default: 0}
        - name: compress
          in: query
          description: If false, the response is in gzip format but is not compressed, which saves CPU time on the node.
          schema: {type: boolean, default: true}
        - name: stall
          in: query
          description: Abort if the client does not read 64 KiB within this many seconds.
          schema: {type: integer, format: int32, minimum: 1, maximum: 600, default: 30}
        - name: from
          in: query
          description: Include as much of the log as the node still has. Not allowed with `parent`.
          schema: {type: string, enum: [oldest]}
        - name: parent
          in: query
          description: The parent backup's name.
          schema: {type: string}
        - name: cluster_id
          in: query
          description: The parent backup's cluster ID.
          schema: {type: string}
        - name: epoch
          in: query
          description: The parent backup's epoch.
          schema: {type: integer, format: int64}
        - name: after_term
          in: query
          description: The term of the parent backup's last entry.
          schema: {type: integer, format: int64}
        - name: after_index
          in: query
          description: The index of the parent backup's last entry.
          schema: {type: integer, format: int64}
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The archive. See formats/backup.md.
          headers:
            X-Raftkv-Backup-Name: {$ref: '#/components/headers/BackupName'}
            X-Raftkv-Backup-Last-Index: {$ref: '#/components/headers/BackupLastIndex'}
            X-Raftkv-Backup-Content-Bytes: {$ref: '#/components/headers/BackupContentBytes'}
            Content-Disposition: {$ref: '#/components/headers/Disposition'}
            Trailer: {$ref: '#/components/headers/Trailer'}
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
          content:
            application/gzip:
              schema: {type: string, format: binary}
        '409': {$ref: '#/components/responses/NoContinuation'}
        '507': {$ref: '#/components/responses/NoSpace'}
        default: {$ref: '#/components/responses/Error'}

  /admin/hash:
    get:
      operationId: getStateHash
      tags: [maintenance]
      summary: Show the state hash
      description: Use the hash to compare replicas at the same index.
      security: [{bearer: [backup]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The state hash at one applied index.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StateHash'}
        default: {$ref: '#/components/responses/Error'}

  /admin/backup/position:
    get:
      operationId: listBackupPositions
      tags: [maintenance]
      summary: Show how far the backup repositories are behind
      description: >-
        The read is linearizable. `after_index` has an effect only if this node's WAL contains that index.


        `lag_ms` is the age of the oldest change that the repository lacks, or 0. Bookkeeping entries, such as positions
        and clock readings, are not changes. `retained` says whether this node retains the WAL after the position.
        `behind` is true if a continuous backup's lag exceeds three intervals, plus one minute unless `last_error` is
        set.
      security: [{bearer: [backup]}]
      parameters:
        - name: after_index
          in: query
          description: Also return the lag of a backup that ends at this index.
          schema: {type: integer, format: int64}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The positions and their lag.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupPositions'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: putBackupPosition
      tags: [maintenance]
      summary: Record a repository's position, from which the WAL is retained
      description: >-
        A cluster stores up to 32 positions.
      security: [{bearer: [backup]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BackupPosition'}
      responses:
        '204': {$ref: '#/components/responses/Committed'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: deleteBackupPosition
      tags: [maintenance]
      summary: Delete a repository's position
      description: Succeeds even if the repository has no position.
      security: [{bearer: [backup]}]
      parameters:
        - name: repository
          in: query
          required: true
          description: The repository's ID.
          schema: {type: string}
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204': {$ref: '#/components/responses/Committed'}
        default: {$ref: '#/components/responses/Error'}

  /admin/wal:
    get:
      operationId: getWal
      tags: [maintenance]
      summary: List the WAL segments
      security: [{bearer: [backup]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's WAL.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Wal'}
        default: {$ref: '#/components/responses/Error'}

  /admin/config:
    get:
      operationId: getConfig
      tags: [maintenance]
      summary: Show the configuration
      description: >-
        Values are normalized, so `64MiB` and `67108864` are shown identically. A secret is shown as three asterisks and
        16 bits of its SHA-256, so that you can compare nodes without revealing the secret. Two different secrets have a
        1 in 65,536 chance of looking the same.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The configuration that this node started with.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeConfig'}
        default: {$ref: '#/components/responses/Error'}

  /admin/log-level:
    get:
      operationId: getLogLevel
      tags: [maintenance]
      summary: Show the log level
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The current level.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LogLevel'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: setLogLevel
      tags: [maintenance]
      summary: Set the log level until the agent exits
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LogLevel'}
      responses:
        '200':
          description: The new level.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LogLevel'}
        default: {$ref: '#/components/responses/Error'}

  /admin/drain:
    get:
      operationId: getDrainStatus
      tags: [maintenance]
      summary: Show the drain status
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/DrainStatus'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: drain
      tags: [maintenance]
      summary: Drain this node
      description: >-
        Takes this node out of service without stopping it. `/ready` returns 503, new data requests are rejected with
        `DRAINING`, and watches end within two seconds. A leader transfers leadership, unless no other voter can take
        over. The node continues to vote, replicate the log and serve the Consul API. It stays drained until you undrain
        or restart it.


        If data requests are still running after 30 seconds, the response has the status `draining`, and you can repeat
        the request.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/DrainStatus'}
        default: {$ref: '#/components/responses/Error'}

  /admin/undrain:
    post:
      operationId: undrain
      tags: [maintenance]
      summary: Return this node to service
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/DrainStatus'}
        default: {$ref: '#/components/responses/Error'}

  /whoami:
    get:
      operationId: getIdentity
      tags: [security]
      summary: Show the caller's identity
      security: [{bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The caller's name and grants.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Identity'}
        default: {$ref: '#/components/responses/Error'}

  /admin/tokens:
    get:
      operationId: listTokens
      tags: [security]
      summary: List tokens and revoked JWTs
      security: [{bearer: [admin]}]
      parameters:
        - name: hashes
          in: query
          description: Include the hashes and origins of the secrets.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The tokens in this node's state.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TokenList'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createToken
      tags: [security]
      summary: Create a token, or update its grants
      description: >-
        The caller generates the secret and sends only its SHA-256 (see security.md). Creation is idempotent. It fails
        with 409 if a different token has the same name, authentication is disabled, or a member does not support
        tokens. A cluster can have 10,000 tokens. Unlike `raftkvctl token create`, the API sets no default expiry.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CreateTokenRequest'}
      responses:
        '200': {$ref: '#/components/responses/TokenChange'}
        '404': {$ref: '#/components/responses/TokenNotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: rotateToken
      tags: [security]
      summary: Rotate a token's secret
      description: >-
        The previous secret stays valid for `overlap_ms`, but not beyond its original expiry time. Any older secret
        becomes invalid immediately. To end an overlap early, send the current secret's hash with an `overlap_ms` of 0.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RotateTokenRequest'}
      responses:
        '200': {$ref: '#/components/responses/TokenChange'}
        '404': {$ref: '#/components/responses/TokenNotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: revokeToken
      tags: [security]
      summary: Revoke a token or a subject's JWTs
      description: >-
        Works even if authentication is disabled. JWTs whose `iat` is later than the revocation, according to the
        leader's clock, remain valid.
      security: [{bearer: [admin]}]
      parameters:
        - name: name
          in: query
          required: true
          description: The token's name, or the JWT subject.
          schema: {type: string}
        - name: jwt
          in: query
          description: Revoke the JWTs issued so far for this subject.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/Operation'
        - $ref: '#/components/parameters/Operator'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/TokenChange'}
        '404': {$ref: '#/components/responses/TokenNotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Error'}

  /admin/access:
    get:
      operationId: getAccessStatus
      tags: [security]
      summary: Show certificates and unprotected clients
      description: >-
        `unprotected` lists the clients that would be rejected once TLS and authentication are required, most recent
        first. The node tracks them during an access migration, groups similar requests, and keeps the last 100 groups
        in memory for 48 hours. Hellos, members' events and forwarded requests are not listed.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's access status.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessStatus'}
        default: {$ref: '#/components/responses/Error'}

  /admin/usage:
    get:
      operationId: getUsage
      tags: [monitoring]
      summary: Show the clients that use the most of this node
      description: >-
        Returns the limits that this node has reached in the last five minutes, each with the client that had the
        highest demand, and the heaviest writers.
      security: [{bearer: [admin]}]
      parameters:
        - name: prefixes
          in: query
          description: Whether to include the largest key prefixes.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's usage.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Usage'}
        default: {$ref: '#/components/responses/Error'}

  /admin/audit:
    get:
      operationId: getAuditLog
      tags: [security]
      summary: Read the audit log
      description: >-
        To get older entries, set `until` to the time of the last returned entry. A forwarded request is in the audit
        logs of both the forwarding node and the leader.
      security: [{bearer: [admin]}]
      parameters:
        - name: limit
          in: query
          description: The maximum number of entries.
          schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 100}
        - name: since
          in: query
          description: The start of the time range, inclusive, such as `2026-01-02T03:04:05Z`.
          schema: {type: string}
        - $ref: '#/components/parameters/Until'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: This node's audit entries, newest first.
          headers:
            X-Request-ID: {$ref: '#/components/headers/RequestId'}
            X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
            Server-Timing: {$ref: '#/components/headers/Timing'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AuditPage'}
        '404': {$ref: '#/components/responses/AuditDisabled'}
        default: {$ref: '#/components/responses/Error'}

  /admin/consul:
    get:
      operationId: getConsulSettings
      tags: [consul]
      summary: Show whether the Consul API is enabled
      security: [{bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200': {$ref: '#/components/responses/ConsulSettings'}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: enableConsul
      tags: [consul]
      summary: Enable the Consul API permanently
      description: The default of `datacenter` is the current name, or `dc1`.
      security: [{bearer: [admin]}]
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConsulSettings'}
      responses:
        '200': {$ref: '#/components/responses/ConsulSettings'}
        '501': {$ref: '#/components/responses/NotSupported'}
        default: {$ref: '#/components/responses/Error'}

  /v1/kv/{key}:
    get:
      operationId: consulGet
      tags: [consul]
      summary: Read a key or list a prefix
      description: >-
        `ModifyIndex` is the key's revision. `Value` is `null` if it is empty. `Session` is present while the key is
        locked, and `LockIndex` counts the acquisitions.


        `recurse` returns all entries with the prefix, in byte order and from one revision. `keys` returns their names,
        and copies no values out of the database. Both return 404 if nothing matches, but `keys` returns `[]` for the
        empty prefix.


        To compute a list's index, the node first reads the revision of every key and tombstone below the prefix, even
        with `separator`. Identical blocking queries share this scan, but each streamed response needs its own.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/ConsulKey'
        - $ref: '#/components/parameters/ConsulRaw'
        - $ref: '#/components/parameters/ConsulRecurse'
        - $ref: '#/components/parameters/ConsulKeys'
        - $ref: '#/components/parameters/ConsulSeparator'
        - $ref: '#/components/parameters/ConsulSeperator'
        - $ref: '#/components/parameters/ConsulIndex'
        - $ref: '#/components/parameters/ConsulWait'
        - $ref: '#/components/parameters/ConsulStale'
        - $ref: '#/components/parameters/ConsulConsistent'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulKeys'}
        '301': {$ref: '#/components/responses/ConsulRedirect'}
        '404': {$ref: '#/components/responses/ConsulNoKeys'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}
    put:
      operationId: consulPut
      tags: [consul]
      summary: Write, lock or unlock a key
      description: >-
        Sets the value and `flags` (default 0), and returns `true`. Locks are advisory, so the holder stays. A put that
        changes nothing keeps the revision and wakes no blocking query.


        With `cas`, returns `false` unless the key has that revision. `acquire` writes and locks the key, and returns
        `false` if another session holds it or a lock delay is active. Acquiring a key does not renew the session.
        `release` writes and unlocks the key without a lock delay, and returns `false` unless this session holds it.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/ConsulKey'
        - $ref: '#/components/parameters/ConsulFlags'
        - $ref: '#/components/parameters/ConsulCas'
        - $ref: '#/components/parameters/ConsulAcquire'
        - $ref: '#/components/parameters/ConsulRelease'
        - $ref: '#/components/parameters/ConsulDc'
      requestBody:
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '200': {$ref: '#/components/responses/ConsulBoolean'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}
    delete:
      operationId: consulDelete
      tags: [consul]
      summary: Delete a key or prefix
      description: >-
        Returns `true`, even if the key is absent or locked. With `cas`, returns `false` if the key exists with another
        revision.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/ConsulKey'
        - $ref: '#/components/parameters/ConsulCas'
        - $ref: '#/components/parameters/ConsulRecurse'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulBoolean'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/txn:
    put:
      operationId: consulTransact
      tags: [consul]
      summary: Run a transaction
      description: >-
        Steps run in order, and either all or none take effect. A 409 response lists every failed step.


        `set`, `cas`, `lock` and `unlock` fail if the corresponding PUT would not return `true`, and return the entry
        without its value. `delete`, `delete-cas` and `delete-tree` fail if the corresponding DELETE would return
        `false`, and return nothing.


        `get` returns the entry, and fails if the key is absent. `get-or-empty` returns an entry with zeros instead of
        failing. `get-tree` returns one entry per key.


        `check-index` and `check-session` fail if the key is absent or does not match `Index` or `Session`, and return
        the entry without its value. `check-not-exists` fails if the key exists, and returns nothing.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/ConsulStale'
        - $ref: '#/components/parameters/ConsulConsistent'
        - $ref: '#/components/parameters/ConsulDc'
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: array, items: {$ref: '#/components/schemas/ConsulStep'}}
      responses:
        '200': {$ref: '#/components/responses/ConsulTransaction'}
        '409': {$ref: '#/components/responses/ConsulTransaction'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/create:
    put:
      operationId: consulCreateSession
      tags: [consul]
      summary: Create a session
      description: >-
        All fields are optional. Without a `TTL`, the session lasts until it is destroyed. When it expires or is
        destroyed, the `Behavior` `release` unlocks its keys, and `delete` deletes them. The keys then cannot be
        acquired for `LockDelay`, of which at most 60 seconds take effect. If `LockDelay` is a number, it is in seconds
        below 1000, and otherwise in nanoseconds.


        `Name` and `Node` are only labels. `Node` is a member's ID, by default that of the contacted node. `Checks`,
        `NodeChecks` and `ServiceChecks` may contain only `serfHealth`, which has no effect.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/ConsulDc'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ConsulSessionRequest'}
      responses:
        '200': {$ref: '#/components/responses/ConsulSessionId'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/renew/{id}:
    put:
      operationId: consulRenewSession
      tags: [consul]
      summary: Renew a session
      description: >-
        Returns an array with the session, or 404 if it no longer exists.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/ConsulId'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulSessions'}
        '404': {$ref: '#/components/responses/ConsulError'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/destroy/{id}:
    put:
      operationId: consulDestroySession
      tags: [consul]
      summary: Destroy a session
      description: >-
        Returns `true`, even for an expired session.
      security: [{bearer: [write]}]
      parameters:
        - $ref: '#/components/parameters/ConsulId'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulBoolean'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/info/{id}:
    get:
      operationId: consulGetSession
      tags: [consul]
      summary: Read a session
      description: >-
        Returns an empty array if the session does not exist.
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/ConsulId'
        - $ref: '#/components/parameters/ConsulIndex'
        - $ref: '#/components/parameters/ConsulWait'
        - $ref: '#/components/parameters/ConsulStale'
        - $ref: '#/components/parameters/ConsulConsistent'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulSessions'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/list:
    get:
      operationId: consulListSessions
      tags: [consul]
      summary: List sessions
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/ConsulIndex'
        - $ref: '#/components/parameters/ConsulWait'
        - $ref: '#/components/parameters/ConsulStale'
        - $ref: '#/components/parameters/ConsulConsistent'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulSessions'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/session/node/{node}:
    get:
      operationId: consulListNodeSessions
      tags: [consul]
      summary: List a node's sessions
      security: [{bearer: [read]}]
      parameters:
        - $ref: '#/components/parameters/ConsulNode'
        - $ref: '#/components/parameters/ConsulIndex'
        - $ref: '#/components/parameters/ConsulWait'
        - $ref: '#/components/parameters/ConsulStale'
        - $ref: '#/components/parameters/ConsulConsistent'
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulSessions'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/status/leader:
    get:
      operationId: consulGetLeader
      tags: [consul]
      summary: Show the leader
      security: []
      parameters:
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulLeader'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/status/peers:
    get:
      operationId: consulListPeers
      tags: [consul]
      summary: List the voters
      security: []
      parameters:
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulPeers'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

  /v1/agent/self:
    get:
      operationId: consulGetAgent
      tags: [consul]
      summary: Describe this node
      security: [{bearer: [monitor]}]
      parameters:
        - $ref: '#/components/parameters/ConsulDc'
      responses:
        '200': {$ref: '#/components/responses/ConsulAgent'}
        '501': {$ref: '#/components/responses/ConsulError'}
        default: {$ref: '#/components/responses/ConsulError'}

components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: >-
        A token or an HS256 JWT, required only if `auth.enabled` is true. Each operation lists the role that it
        requires. In the order monitor, read, write, admin, each role includes the previous roles. The backup role
        includes read, and admin includes backup.

  parameters:
    Key:
      name: key
      in: path
      required: true
      description: The key, percent-encoded. A slash can be sent as `/` or `%2F`.
      schema: {type: string, minLength: 1}
    Consistency:
      name: consistency
      in: query
      description: With `stale`, the node reads its local state without contacting the leader.
      schema: {type: string, enum: [linearizable, stale], default: linearizable}
    Revision:
      name: revision
      in: query
      description: Read the state at this revision. Requires the revision history.
      schema: {type: integer, format: int64, minimum: 0}
    WaitForChange:
      name: wait
      in: query
      description: >-
        Wait up to this long, such as `30s`, while the key matches `If-None-Match`. Without that header, wait for a
        missing key to be created. The maximum is `10m`. Not allowed with `revision` or `consistency=stale`.
      schema: {type: string}
    ValueType:
      name: type
      in: query
      description: Return the value as `application/json`, as Prometheus `http_sd` requires. The value is not validated.
      schema: {type: string, enum: [json]}
    Prefix:
      name: prefix
      in: query
      description: Select the keys that begin with this prefix.
      schema: {type: string}
    Start:
      name: start
      in: query
      description: The start of the key range, inclusive.
      schema: {type: string}
    End:
      name: end
      in: query
      description: The end of the key range, exclusive.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      description: The maximum page size.
      schema: {type: integer, format: int32, minimum: 1, maximum: 10000, default: 1000}
    Session:
      name: session
      in: query
      required: true
      description: The session ID.
      schema: {$ref: '#/components/schemas/SessionId'}
    Until:
      name: until
      in: query
      description: The end of the time range, exclusive, such as `2026-01-02T03:04:05Z`.
      schema: {type: string}
    IfMatch:
      name: If-Match
      in: header
      description: Require one of these quoted revisions, such as `"12"`. `*` requires that the key exists.
      schema: {type: string}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: Require a revision other than these quoted revisions. `*` requires that the key does not exist.
      schema: {type: string}
    Lease:
      name: X-Raftkv-Lease
      in: header
      description: The caller's lease number. Required while the lease is held.
      schema: {type: integer, format: int64}
    HeldLease:
      name: X-Raftkv-Lease
      in: header
      required: true
      description: The caller's lease number.
      schema: {type: integer, format: int64}
    Operation:
      name: X-Raftkv-Operation
      in: header
      description: The operation that the request belongs to. Recorded in the audit log without verification.
      schema: {type: string}
    Operator:
      name: X-Raftkv-Operator
      in: header
      description: The person who sends the request. Recorded in the audit log without verification.
      schema: {type: string}
    RequestId:
      name: X-Request-ID
      in: header
      description: An ID that identifies the request in the response and in logs. Generated if absent.
      schema: {type: string, maxLength: 128}
    ConsulKey:
      name: key
      in: path
      required: true
      description: The key or prefix.
      schema: {type: string}
    ConsulId:
      name: id
      in: path
      required: true
      description: The session's UUID.
      schema: {type: string}
    ConsulNode:
      name: node
      in: path
      required: true
      description: A member's ID.
      schema: {type: string}
    ConsulDc:
      name: dc
      in: query
      description: The datacenter, which must be the cluster's.
      schema: {type: string}
    ConsulIndex:
      name: index
      in: query
      description: Wait until `X-Consul-Index` exceeds this number.
      schema: {type: integer, format: int64}
    ConsulWait:
      name: wait
      in: query
      description: The longest wait, such as `30s`. The default is `5m` and the maximum is `10m`.
      schema: {type: string}
    ConsulStale:
      name: stale
      in: query
      description: If present, read this node's local state.
      schema: {type: string}
    ConsulConsistent:
      name: consistent
      in: query
      description: If present, read linearizably, which is the default.
      schema: {type: string}
    ConsulRaw:
      name: raw
      in: query
      description: If present, return only the value.
      schema: {type: string}
    ConsulRecurse:
      name: recurse
      in: query
      description: If present, treat the key as a prefix.
      schema: {type: string}
    ConsulKeys:
      name: keys
      in: query
      description: If present, list the key names below the prefix.
      schema: {type: string}
    ConsulSeparator:
      name: separator
      in: query
      description: With `keys`, cut each name after the first separator that follows the prefix.
      schema: {type: string}
    ConsulSeperator:
      name: seperator
      in: query
      description: An alias of `separator`.
      schema: {type: string}
    ConsulFlags:
      name: flags
      in: query
      description: An unsigned 64-bit number to store with the value.
      schema: {type: string}
    ConsulCas:
      name: cas
      in: query
      description: The required `ModifyIndex`, or 0 for a key that does not exist.
      schema: {type: integer, format: int64}
    ConsulAcquire:
      name: acquire
      in: query
      description: Lock the key for this session.
      schema: {type: string}
    ConsulRelease:
      name: release
      in: query
      description: Release this session's lock.
      schema: {type: string}

  headers:
    RequestId:
      description: The request's ID.
      schema: {type: string}
    Cluster:
      description: '`<cluster ID>/<epoch>`, once the node knows both.'
      schema: {type: string}
    Timing:
      description: The duration of each phase in milliseconds, if the request took longer than `log.slow_threshold`. Backup downloads omit it.
      schema: {type: string}
    ETag:
      description: The key's revision, in quotes. For a lock, this is the fencing token.
      schema: {type: string, pattern: '^"[0-9]+"$'}
    ExpiresIn:
      description: The key's remaining TTL in seconds, if it has one.
      schema: {type: integer, format: int64}
    Session:
      description: The session that the key is attached to, if any.
      schema: {type: string}
    Holder:
      description: The session that has locked the key, if the key outlives that session.
      schema: {type: string}
    Flags:
      description: The key's flags as an unsigned 64-bit number, unless they are 0.
      schema: {type: string}
    ConsulIndex:
      description: The `index` for the next blocking query.
      schema: {type: integer, format: int64, minimum: 1}
    ConsulKnownLeader:
      description: Whether the node knows a leader.
      schema: {type: boolean}
    ConsulLastContact:
      description: With `stale`, the milliseconds since the node was last known to be up to date. Otherwise 0.
      schema: {type: integer, format: int32}
    ConsulFiltered:
      description: Present if the token does not cover the whole prefix.
      schema: {type: boolean}
    Location:
      description: The path without consecutive slashes, and the query.
      schema: {type: string}
    RetryAfter:
      description: The number of seconds to wait before retrying.
      schema: {type: integer, format: int32}
    Authenticate:
      description: The authentication scheme, sent with 401.
      schema: {type: string}
    BackupName:
      description: The backup's name.
      required: true
      schema: {type: string}
    BackupLastIndex:
      description: The index of the last log entry in the backup.
      required: true
      schema: {type: integer, format: int64}
    BackupContentBytes:
      description: The size before compression.
      required: true
      schema: {type: integer, format: int64}
    Disposition:
      description: The archive's file name.
      required: true
      schema: {type: string}
    Trailer:
      description: Announces the trailer `X-Raftkv-Backup-SHA256`, the digest of the whole body.
      schema: {type: string}
    Buffering:
      description: Disables buffering of the stream in nginx.
      schema: {type: string, enum: ['no']}

  responses:
    Error:
      description: >-
        An error that is not specific to the operation: 400 (malformed request), 401 (invalid credentials), 403
        (permission denied), 413 (too large), 429 (rate limit), 500 (internal error), 503 (unavailable) or 504
        (timeout or unknown outcome).
      headers:
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
        WWW-Authenticate: {$ref: '#/components/headers/Authenticate'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    KeyNotFound:
      description: '`KEY_NOT_FOUND`: the key does not exist.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    NodeNotFound:
      description: '`NODE_NOT_FOUND`: the node is not a member.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    TokenNotFound:
      description: '`TOKEN_NOT_FOUND`: the token does not exist.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    AuditDisabled:
      description: '`UNKNOWN_PATH`: the audit log is disabled.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    Conflict:
      description: '`CONFLICT`: the request conflicts with the current state. The message gives the reason.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    ChangeRejected:
      description: '`CONFLICT`, `QUORUM_AT_RISK`, `LEASE_HELD` or `LEASE_LOST`: the change was rejected.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    Committed:
      description: The change is committed.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
    LeaseHeld:
      description: '`LEASE_HELD`: another operation holds the lease.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    LeaseLost:
      description: '`LEASE_LOST`: the lease is no longer valid.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    SessionLost:
      description: '`SESSION_LOST`: the session has expired, was closed, never existed or has another owner.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    NoContinuation:
      description: '`NO_CONTINUATION`: this node''s log does not continue the parent backup.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    Compacted:
      description: '`COMPACTED`: the requested revision is no longer available.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    ConditionFailed:
      description: '`CONDITION_FAILED`: a condition was not met. For a single key that exists, `ETag` is its current revision.'
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    UnsupportedBody:
      description: '`UNSUPPORTED_BODY`: the value was sent as a multipart form or with a content encoding.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    NotSupported:
      description: '`NOT_SUPPORTED`: the cluster has an outdated member, or has not enabled the required feature.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    NoSpace:
      description: '`NO_SPACE`: there is too little free disk space.'
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
    NotModified:
      description: The key matches `If-None-Match`.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
        X-Raftkv-Expires-In: {$ref: '#/components/headers/ExpiresIn'}
        X-Raftkv-Session: {$ref: '#/components/headers/Session'}
        X-Raftkv-Holder: {$ref: '#/components/headers/Holder'}
        X-Raftkv-Flags: {$ref: '#/components/headers/Flags'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
    Lease:
      description: The current state of the lease.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Lease'}
    DrainStatus:
      description: This node's drain status.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/DrainStatus'}
    TokenChange:
      description: The change was committed.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/TokenChange'}
    Revisions:
      description: The extent and limits of the revision history.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Revisions'}
    ConsulSettings:
      description: The current settings.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ConsulSettings'}
    ConsulError:
      description: An error in plain text. The body is JSON only if the request line or headers were rejected.
      headers:
        X-Consul-Results-Filtered-By-ACLs: {$ref: '#/components/headers/ConsulFiltered'}
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ApiError'}
        text/plain:
          schema: {type: string}
    ConsulKeys:
      description: The entries, the names with `keys`, or the value with `raw`. A large list is streamed.
      headers:
        X-Consul-Index: {$ref: '#/components/headers/ConsulIndex'}
        X-Consul-KnownLeader: {$ref: '#/components/headers/ConsulKnownLeader'}
        X-Consul-LastContact: {$ref: '#/components/headers/ConsulLastContact'}
        X-Consul-Results-Filtered-By-ACLs: {$ref: '#/components/headers/ConsulFiltered'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: array, items: {$ref: '#/components/schemas/ConsulListedKey'}}
        application/octet-stream:
          schema: {type: string, format: binary}
    ConsulNoKeys:
      description: No such key exists.
      headers:
        X-Consul-Index: {$ref: '#/components/headers/ConsulIndex'}
        X-Consul-KnownLeader: {$ref: '#/components/headers/ConsulKnownLeader'}
        X-Consul-LastContact: {$ref: '#/components/headers/ConsulLastContact'}
        X-Consul-Results-Filtered-By-ACLs: {$ref: '#/components/headers/ConsulFiltered'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
    ConsulRedirect:
      description: The path contains consecutive slashes.
      headers:
        Location: {$ref: '#/components/headers/Location'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
    ConsulBoolean:
      description: Whether the request succeeded.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: boolean}
    ConsulTransaction:
      description: The results with 200, or the failed steps with 409.
      headers:
        X-Consul-Index: {$ref: '#/components/headers/ConsulIndex'}
        X-Consul-KnownLeader: {$ref: '#/components/headers/ConsulKnownLeader'}
        X-Consul-LastContact: {$ref: '#/components/headers/ConsulLastContact'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ConsulTransactionResponse'}
    ConsulSessionId:
      description: The new session.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: object, required: [ID], properties: {ID: {type: string}}}
    ConsulSessions:
      description: The matching sessions.
      headers:
        X-Consul-Index: {$ref: '#/components/headers/ConsulIndex'}
        X-Consul-KnownLeader: {$ref: '#/components/headers/ConsulKnownLeader'}
        X-Consul-LastContact: {$ref: '#/components/headers/ConsulLastContact'}
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: array, items: {$ref: '#/components/schemas/ConsulSession'}}
    ConsulLeader:
      description: The leader's Raft address, or an empty string.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: string}
    ConsulPeers:
      description: The voters' Raft addresses.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {type: array, items: {type: string}}
    ConsulAgent:
      description: The node's name, address and datacenter.
      headers:
        X-Request-ID: {$ref: '#/components/headers/RequestId'}
        X-Raftkv-Cluster: {$ref: '#/components/headers/Cluster'}
        Server-Timing: {$ref: '#/components/headers/Timing'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ConsulAgent'}

  schemas:
    ErrorCode:
      description: >-
        After `INTERNAL` or `OUTCOME_UNKNOWN`, the request may have taken effect. After any other code, the request
        changed nothing.
      type: string
      enum:
        - BAD_REQUEST
        - UNAUTHENTICATED
        - FORBIDDEN
        - KEY_NOT_FOUND
        - NODE_NOT_FOUND
        - TOKEN_NOT_FOUND
        - UNKNOWN_PATH
        - METHOD_NOT_ALLOWED
        - CONFLICT
        - QUORUM_AT_RISK
        - NO_CONTINUATION
        - LEASE_HELD
        - LEASE_LOST
        - SESSION_LOST
        - COMPACTED
        - CONDITION_FAILED
        - TOO_LARGE
        - UNSUPPORTED_BODY
        - RATE_LIMITED
        - INTERNAL
        - NOT_SUPPORTED
        - OVERLOADED
        - NOT_READY
        - DRAINING
        - SUPERSEDED
        - NO_LEADER
        - OUTCOME_UNKNOWN
        - TIMEOUT
        - NO_SPACE

    Encoding:
      description: >-
        The encoding of a key or value in JSON. An absent encoding means `utf8`. Responses use `base64` for data that is
        not UTF-8.
      type: string
      enum: [utf8, base64]

    KeyOperation:
      type: string
      enum: [put, delete]

    SessionId:
      description: A session ID. It is a string so that JSON parsers do not round it.
      type: string
      pattern: ^[1-9][0-9]{0,17}$

    Flags:
      description: An unsigned 64-bit number that Consul clients store with a value. Absent means 0.
      type: string
      pattern: ^[0-9]{1,20}$

    Suffrage:
      type: string
      enum: [Voter, Nonvoter]

    RaftState:
      type: string
      enum: [Leader, Follower, Candidate, Learner]

    MemberStatus:
      type: string
      enum: [up, down, promoting, joining, leaving, unknown]

    TokenName:
      type: string
      pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$

    SecretDigest:
      description: The SHA-256 of a token's secret, in hexadecimal.
      type: string
      pattern: ^[0-9a-f]{64}$

    ApiError:
      type: object
      required: [error, code, request_id]
      properties:
        error:
          type: string
          description: A message for people. Its wording may change.
        code: {$ref: '#/components/schemas/ErrorCode'}
        request_id: {type: string}
        revision:
          type: integer
          format: int64
          description: >-
            With `CONDITION_FAILED`, the key's current revision, or 0 if the key does not exist. With `COMPACTED`, the
            oldest valid value of `after`.
        details:
          type: object
          additionalProperties: {type: string}
          description: >-
            Values from the message, by name: `holder`, `lease` and `operation` with `LEASE_HELD`, and the permitted
            `prefix` if a list or watch is `FORBIDDEN`. A rejected join may have a `reason` and a `remedy`.
        current: {$ref: '#/components/schemas/KeyValue'}

    KeyValue:
      description: >-
        A key or value that is not UTF-8 is Base64-encoded. `holder` is the session that has locked the key, if the key
        outlives that session.
      type: object
      required: [key, value, encoding, revision]
      properties:
        key: {type: string}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        value: {type: string}
        encoding: {$ref: '#/components/schemas/Encoding'}
        revision: {type: integer, format: int64}
        expires_in_ms:
          type: integer
          format: int64
          description: The remaining TTL, if the key has one.
        session: {$ref: '#/components/schemas/SessionId'}
        holder: {$ref: '#/components/schemas/SessionId'}
        flags: {$ref: '#/components/schemas/Flags'}

    KeyPage:
      type: object
      required: [keys, count, has_more]
      properties:
        keys: {type: array, items: {$ref: '#/components/schemas/ListedKey'}}
        count:
          type: integer
          format: int32
          description: The number of keys on this page.
        has_more: {type: boolean}
        next_cursor:
          type: string
          description: The `cursor` for the next page. Absent on the last page.
        revision:
          type: integer
          format: int64
          description: The revision at which the page was read. Absent if the range cannot contain a key.
        percent_encoded:
          type: array
          items: {type: integer, format: int32}
          description: The positions of the key names that are percent-encoded because they are not UTF-8.

    ListedKey:
      description: A key name, or an object if `values=true`.
      oneOf:
        - type: string
        - $ref: '#/components/schemas/KeyValue'

    WatchEvent:
      description: One line of a watch stream, or the whole response to a long poll.
      type: object
      properties:
        revision:
          type: integer
          format: int64
          description: A bookmark. All changes up to this revision have been sent.
        reset:
          type: boolean
          description: Discard your copy. The changes up to the next bookmark contain all current keys.
        changes: {type: array, items: {$ref: '#/components/schemas/Change'}}
        end: {$ref: '#/components/schemas/ErrorCode'}
        error:
          type: string
          description: The reason why the stream ends. Sent together with `end`.

    Change:
      type: object
      required: [op, key, revision]
      properties:
        op: {$ref: '#/components/schemas/KeyOperation'}
        key: {type: string}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        value: {type: string}
        encoding: {$ref: '#/components/schemas/Encoding'}
        omitted:
          type: boolean
          description: The value exceeds 64 KiB and must be read separately.
        revision: {type: integer, format: int64}
        previous:
          type: integer
          format: int64
          description: The key's previous revision. Absent for a new key and in the contents after a reset.
        cause:
          type: string
          enum: [expired, session]
          description: The reason for an automatic delete.
        previous_value:
          type: string
          description: The replaced value, with `previous_values=true`.
        previous_encoding: {$ref: '#/components/schemas/Encoding'}
        previous_omitted:
          type: boolean
          description: The replaced value exceeds 64 KiB.

    ChangePage:
      type: object
      required: [changes, has_more, next_after, current]
      properties:
        changes: {type: array, items: {$ref: '#/components/schemas/StoredChange'}}
        has_more: {type: boolean}
        next_after: {type: integer, format: int64, description: The `after` for the next page.}
        oldest: {$ref: '#/components/schemas/RevisionPoint'}
        current: {$ref: '#/components/schemas/RevisionPoint'}

    StoredChange:
      type: object
      required: [op, key, revision, index, time_ms]
      properties:
        op: {$ref: '#/components/schemas/KeyOperation'}
        key: {type: string}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        revision: {type: integer, format: int64}
        previous: {type: integer, format: int64, description: The replaced revision. Absent for a new key.}
        index: {type: integer, format: int64, description: The log index.}
        time_ms: {type: integer, format: int64, description: The leader's timestamp.}
        cause: {type: string, enum: [expired, session], description: The reason for an automatic delete.}

    RevisionPoint:
      type: object
      required: [revision, index, time_ms]
      properties:
        revision: {type: integer, format: int64}
        index: {type: integer, format: int64, description: All changes of later log entries have higher revisions.}
        time_ms: {type: integer, format: int64, description: The leader's timestamp at that index.}

    Revisions:
      type: object
      required: [enabled, revision]
      properties:
        enabled: {type: boolean}
        revision: {type: integer, format: int64}
        oldest_revision: {type: integer, format: int64, description: The oldest readable revision.}
        changes: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        max_age_ms: {type: integer, format: int64}
        max_bytes: {type: integer, format: int64}
        nested_transactions: {type: boolean}

    RevisionSettings:
      type: object
      properties:
        max_age_ms: {type: integer, format: int64, description: From 10 seconds to 366 days.}
        max_bytes: {type: integer, format: int64, description: From 1 MiB to 1 TiB.}
        revision_above: {type: integer, format: int64, description: A number that all later revisions exceed.}
        nested_transactions: {type: boolean, description: Also enables the etcd API's nested transactions.}

    BatchRequest:
      description: A batch needs at least one operation or condition.
      type: object
      additionalProperties: false
      properties:
        operations: {type: array, items: {$ref: '#/components/schemas/BatchOperation'}}
        conditions: {type: array, items: {$ref: '#/components/schemas/BatchCondition'}}
        show_current:
          type: boolean
          description: Include the key whose condition failed in the 412 response, as `current`.

    BatchOperation:
      description: A put requires `value` and may have `flags` and either `ttl` or `session`. A delete has none of these.
      type: object
      additionalProperties: false
      required: [op, key]
      properties:
        op: {$ref: '#/components/schemas/KeyOperation'}
        key: {type: string, minLength: 1}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        value: {type: string}
        encoding: {$ref: '#/components/schemas/Encoding'}
        ttl:
          type: string
          description: A duration from `1s` to `366d`.
        session: {$ref: '#/components/schemas/SessionId'}
        flags: {$ref: '#/components/schemas/Flags'}

    BatchCondition:
      description: Set exactly one of `revision`, `exists` and `value`.
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: {type: string, minLength: 1}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        revision:
          type: integer
          format: int64
          minimum: 0
          description: The required revision. 0 requires that the key does not exist.
        exists: {type: boolean}
        value:
          type: string
          description: The required value. A batch can have at most 128 value conditions.
        encoding: {$ref: '#/components/schemas/Encoding'}

    BatchResponse:
      type: object
      required: [revision, results]
      properties:
        revision:
          type: integer
          format: int64
          description: The cluster's revision after the batch.
        results: {type: array, items: {$ref: '#/components/schemas/BatchResult'}}

    BatchGetRequest:
      type: object
      required: [keys]
      additionalProperties: false
      properties:
        keys: {type: array, minItems: 1, maxItems: 1000, items: {type: string}}
        key_encoding: {$ref: '#/components/schemas/Encoding'}

    BatchGetResponse:
      type: object
      required: [keys, revision]
      properties:
        keys:
          description: A key that does not exist is null.
          type: array
          items:
            oneOf: [{$ref: '#/components/schemas/KeyValue'}, {type: 'null'}]
        revision: {type: integer, format: int64}

    BatchResult:
      type: object
      required: [op, revision, existed]
      properties:
        op: {$ref: '#/components/schemas/KeyOperation'}
        revision:
          type: integer
          format: int64
          description: The key's new revision, or 0 after a delete.
        existed: {type: boolean}

    Session:
      description: Creating or renewing a session returns only `session` and `ttl_ms`.
      type: object
      required: [session, ttl_ms]
      properties:
        session: {$ref: '#/components/schemas/SessionId'}
        ttl_ms:
          type: integer
          format: int64
          description: For a session that was created through the Consul API, this is twice the requested TTL.
        name: {type: string}
        by:
          type: string
          description: The session's owner. Absent if the session was created without credentials.
        expires_in_ms:
          type: integer
          format: int64
          description: Absent for a session without a TTL, whose `ttl_ms` is 0.
        behavior:
          type: string
          enum: [release, delete]
          description: Present only if the session was created through the Consul API, like `lock_delay_ms`.
        lock_delay_ms:
          type: integer
          format: int64
          description: The time after the session's end during which Consul clients cannot lock its keys.
        keys:
          type: array
          items: {type: string}
          description: The first 1,000 attached keys, percent-encoded if they are not UTF-8. Absent in lists.
        has_more:
          type: boolean
          description: Whether more keys are attached.

    SessionPage:
      type: object
      required: [sessions, has_more]
      properties:
        sessions: {type: array, items: {$ref: '#/components/schemas/Session'}}
        has_more:
          type: boolean
          description: If true, pass the last session ID as `after`.

    SessionOrPage:
      oneOf:
        - $ref: '#/components/schemas/Session'
        - $ref: '#/components/schemas/SessionPage'

    MemberList:
      type: object
      required: [nodes, count]
      properties:
        nodes: {type: array, items: {$ref: '#/components/schemas/Member'}}
        count: {type: integer, format: int32}
        removed: {type: array, items: {$ref: '#/components/schemas/RemovedNode'}}
        placement: {$ref: '#/components/schemas/Placement'}

    Placement:
      type: object
      description: The spares and zones. Absent if the cluster has none, and no related setting.
      required: [zones, spares, swap_after_ms]
      properties:
        zones: {type: object, additionalProperties: {type: string}}
        spares: {type: array, items: {type: string}}
        absent_spares: {type: array, items: {type: string}, description: The nodes that will join as spares.}
        swap_after_ms: {type: integer, format: int64}
        leader_zone: {type: string}
        swap: {$ref: '#/components/schemas/VoterSwap'}
        waiting: {$ref: '#/components/schemas/SwapWait'}
        next: {$ref: '#/components/schemas/PlacementStep'}

    PlacementStep:
      type: object
      description: The leader's next automatic step. Only the leader reports it.
      required: [action, from, remaining_ms, members]
      properties:
        action:
          type: string
          enum: [REPLACE_VOTER, RESTORE_SPREAD, MOVE_LEADER, PROMOTE_SPARE, TAKE_OUT_VOTER, FINISH_SWAP, CANCEL_SWAP]
        from: {type: string, description: The member that gives up its vote or leadership.}
        to: {type: string, description: The member that gains it. Absent if there is no candidate.}
        reason: {$ref: '#/components/schemas/PlacementReason'}
        remaining_ms: {type: integer, format: int64}
        members: {type: array, items: {type: string}, description: The members that cause the reason.}

    PlacementReason:
      type: string
      description: The reason to wait, or to cancel a swap.
      enum: [WAITING_PERIOD, LEASE, OPERATION, NO_READY_SPARE, NO_READY_VOTER, BROKEN_LINK, MANUAL_TRANSFER,
        MEMBERSHIP_CHANGE, MEMBER_FAILED, VOTER_RETURNED]

    VoterSwap:
      type: object
      description: The latest swap of a voter with a spare.
      required: [voter, spare]
      properties:
        voter: {type: string}
        spare: {type: string}
        finished_ms: {type: integer, format: int64}
        returned: {type: boolean, description: Whether the former voter has responded since.}
        cause: {type: string, enum: [FAILURE, SPREAD, OPERATOR]}

    SwapWait:
      type: object
      description: The reason that a failed voter has not been swapped. Only the leader reports it.
      required: [voter, reason, remaining_ms, members]
      properties:
        voter: {type: string}
        reason: {$ref: '#/components/schemas/PlacementReason'}
        remaining_ms: {type: integer, format: int64}
        members: {type: array, items: {type: string}}

    RemovedNode:
      type: object
      required: [id, removed_ms]
      properties:
        id: {type: string}
        http: {type: string}
        removed_ms: {type: integer, format: int64}

    Member:
      type: object
      required: [id, address, suffrage, role, status]
      properties:
        id: {type: string}
        address:
          type: string
          description: The Raft address.
        suffrage: {$ref: '#/components/schemas/Suffrage'}
        http:
          type: string
          description: The base URL for clients.
        role: {type: string, enum: [leader, follower, learner]}
        status: {$ref: '#/components/schemas/MemberStatus'}
        match_index:
          type: integer
          format: int64
          description: The member's highest log index. Only the leader reports it.
        lag:
          type: integer
          format: int64
          description: The replication lag in entries. Only the leader reports it.
        version: {type: string}
        etcd:
          type: string
          description: The URL of the etcd API. Absent if the member has no such port.

    Leader:
      type: object
      required: [leader, state, term]
      properties:
        leader:
          type: string
          description: The leader's node ID, or an empty string if no leader is known.
        state: {$ref: '#/components/schemas/RaftState'}
        leader_address: {type: string}
        leader_http: {type: string}
        term: {type: integer, format: int64}

    JoinRequest:
      type: object
      required: [node_id, addr]
      properties:
        node_id: {type: string}
        addr:
          type: string
          description: The Raft address, as `host:port`.
        http:
          type: string
          description: The node's base URL. Defaults to port 8080 on the host in `addr`.
        nonvoter:
          type: boolean
          description: Do not promote the node after it has caught up.
        cluster_id:
          type: string
          description: The cluster that the node's data belongs to.
        auto:
          type: boolean
          description: Set only by a joining agent.
        instance_id:
          type: string
          description: Set only by a joining agent.
        boot_id:
          type: string
          description: Set only by a joining agent.
        version:
          type: string
          description: Set only by a joining agent.
        reads: {$ref: '#/components/schemas/ReadableFormats'}
        etcd:
          type: string
          description: Set only by a joining agent.

    ReadableFormats:
      description: The format versions that a joining agent can read.
      type: object
      properties:
        newest: {type: object, additionalProperties: {type: integer, format: int32}}
        oldest: {type: object, additionalProperties: {type: integer, format: int32}}

    JoinResponse:
      type: object
      required: [cluster_id, epoch, node_id, suffrage, already_member]
      properties:
        cluster_id: {type: string}
        epoch: {type: integer, format: int64}
        node_id: {type: string}
        suffrage: {$ref: '#/components/schemas/Suffrage'}
        already_member: {type: boolean}
        warning: {type: string}

    RemoveRequest:
      type: object
      additionalProperties: false
      required: [node_id]
      properties:
        node_id: {type: string}
        accept_data_loss:
          type: string
          description: Set this to the cluster ID to remove the member even if quorum would be lost.

    RemoveResponse:
      type: object
      required: [removed, voters, tolerates]
      properties:
        removed: {type: string}
        voters:
          type: integer
          format: int32
          description: The number of remaining voters.
        tolerates:
          type: integer
          format: int32
          description: The number of reachable voters that can still fail.
        warning: {type: string}

    PromoteRequest:
      type: object
      additionalProperties: false
      required: [node_id]
      properties:
        node_id: {type: string}
        instead_of:
          type: string
          description: A voter to swap with this spare. The response is `promoting`, and `GET /cluster/nodes` shows the swap.

    PromoteResponse:
      type: object
      required: [node_id, suffrage, status]
      properties:
        node_id: {type: string}
        suffrage: {$ref: '#/components/schemas/Suffrage'}
        status: {$ref: '#/components/schemas/MemberStatus'}

    TransferRequest:
      type: object
      additionalProperties: false
      properties:
        node_id:
          type: string
          description: The new leader. By default, the current leader chooses.

    TransferResponse:
      type: object
      required: [leader, term, duration_ms]
      properties:
        leader: {type: string}
        term: {type: integer, format: int64}
        duration_ms: {type: integer, format: int64}

    Health:
      type: object
      required: [status, reasons, problems]
      properties:
        status: {type: string, enum: [healthy, degraded, ready, not ready, joining, founding]}
        node_id: {type: string}
        reasons: {type: array, items: {type: string}}
        votes:
          type: boolean
          description: Whether the node can vote. Absent from `/ready`, and while the health check hangs.
        problems: {type: array, items: {$ref: '#/components/schemas/Problem'}}

    Problem:
      type: object
      required: [code, message]
      properties:
        code:
          type: string
          description: A stable code, listed in api.md. Later versions may add codes.
        message: {type: string, description: The wording may change between versions.}
        remedy: {type: string}
        details: {type: object, additionalProperties: {type: string}}

    Version:
      type: object
      required: [version, revision, engine, java, node_id, cluster_id, epoch, formats, oldest]
      properties:
        version: {type: string}
        revision:
          type: string
          description: The source revision of the build.
        engine: {type: string}
        java: {type: string}
        node_id: {type: string}
        cluster_id: {type: string}
        epoch: {type: integer, format: int64}
        formats:
          type: object
          additionalProperties: {type: integer, format: int32}
          description: The version of each format that the cluster currently writes.
        oldest:
          type: object
          additionalProperties: {type: integer, format: int32}
          description: The oldest version of each format that the node can read.
        limits:
          type: object
          description: The largest key and request body that the node accepts.
          required: [max_key_bytes, max_request_bytes]
          properties:
            max_key_bytes: {type: integer, format: int64}
            max_request_bytes: {type: integer, format: int64}

    Stats:
      type: object
      required: [node, store, cache, wal, raft, snapshot, disk]
      properties:
        node: {$ref: '#/components/schemas/NodeStats'}
        store: {$ref: '#/components/schemas/StoreStats'}
        cache: {$ref: '#/components/schemas/CacheStats'}
        wal: {$ref: '#/components/schemas/WalStats'}
        raft: {$ref: '#/components/schemas/RaftStats'}
        snapshot: {$ref: '#/components/schemas/SnapshotStats'}
        disk: {$ref: '#/components/schemas/DiskStats'}

    NodeStats:
      type: object
      required: [id, version, cluster_id, epoch, uptime_seconds, boot_id, draining]
      properties:
        id: {type: string}
        version: {type: string}
        cluster_id: {type: string}
        epoch: {type: integer, format: int64}
        uptime_seconds: {type: integer, format: int64}
        boot_id:
          type: string
          description: A decimal number that increases with each start.
        draining: {type: boolean}
        standalone:
          type: boolean
          description: Whether `raft.enabled` is false.

    StoreStats:
      type: object
      required: [key_count, data_bytes, revision, state_hash]
      properties:
        key_count: {type: integer, format: int64}
        data_bytes: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        state_hash: {type: string}
        last_stamp_millis:
          type: integer
          format: int64
          description: The highest timestamp of any applied log entry, in Unix milliseconds.

    CacheStats:
      type: object
      required: [enabled, entries, max_entries, bytes, hits, misses, hit_rate, evictions]
      properties:
        enabled: {type: boolean}
        entries: {type: integer, format: int64}
        max_entries: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        hits: {type: integer, format: int64}
        misses: {type: integer, format: int64}
        hit_rate: {type: number, format: double, minimum: 0, maximum: 1}
        evictions: {type: integer, format: int64}

    WalStats:
      type: object
      required: [size_bytes, segments, first_index, last_index, fsyncs, appended_entries, appended_bytes]
      properties:
        size_bytes: {type: integer, format: int64}
        segments: {type: integer, format: int32}
        first_index: {type: integer, format: int64}
        last_index: {type: integer, format: int64}
        fsyncs: {type: integer, format: int64}
        appended_entries: {type: integer, format: int64}
        appended_bytes: {type: integer, format: int64}

    RaftStats:
      type: object
      required:
        - state
        - leader
        - term
        - commit_index
        - applied_index
        - last_index
        - log_entries
        - voters
        - nonvoters
        - tolerates
      properties:
        state: {$ref: '#/components/schemas/RaftState'}
        leader: {type: string}
        term: {type: integer, format: int64}
        commit_index: {type: integer, format: int64}
        applied_index: {type: integer, format: int64}
        last_index: {type: integer, format: int64}
        log_entries: {type: integer, format: int64}
        voters: {type: integer, format: int32}
        nonvoters: {type: integer, format: int32}
        log_voters:
          type: array
          items: {type: string}
          description: The voters' Raft addresses at the end of this node's log, whether or not that entry is committed.
        tolerates:
          type: integer
          format: int32
          description: >-
            The number of voters that can still fail. The leader counts reachable voters. Other nodes count all
            configured voters.

    SnapshotStats:
      type: object
      required: [count, last_index, last_size_bytes, last_timestamp_millis]
      properties:
        count: {type: integer, format: int32}
        last_index: {type: integer, format: int64}
        last_size_bytes: {type: integer, format: int64}
        last_timestamp_millis: {type: integer, format: int64}

    DiskStats:
      type: object
      required: [free_bytes, total_bytes, reserve_bytes]
      properties:
        free_bytes: {type: integer, format: int64}
        total_bytes: {type: integer, format: int64}
        reserve_bytes: {type: integer, format: int64}

    Snapshot:
      type: object
      required: [snapshot, message, index, term, size_bytes, sha256, duration_ms]
      properties:
        snapshot:
          type: string
          description: The snapshot's path on the node.
        message: {type: string}
        index: {type: integer, format: int64}
        term: {type: integer, format: int64}
        size_bytes: {type: integer, format: int64}
        sha256:
          type: string
          description: The digest of the snapshot's manifest.
        duration_ms: {type: integer, format: int64}
        warning: {type: string}

    Compaction:
      type: object
      required: [node_id, free_bytes_before, free_bytes_after, duration_ms]
      properties:
        node_id: {type: string}
        free_bytes_before: {type: integer, format: int64}
        free_bytes_after: {type: integer, format: int64}
        duration_ms: {type: integer, format: int64}
        warning:
          type: string
          description: Describes `retained`, unless it is empty.
        retained:
          type: array
          description: The files that may still hold deleted values.
          items:
            type: object
            required: [paths, reason, remedy]
            properties:
              paths: {type: array, items: {type: string}}
              reason: {type: string}
              remedy: {type: string}

    StateHash:
      type: object
      required: [node_id, index, term, revision, key_count, state_hash]
      properties:
        node_id: {type: string}
        index: {type: integer, format: int64}
        term: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        key_count: {type: integer, format: int64}
        state_hash: {type: string}

    Wal:
      type: object
      required: [first_index, last_index, size_bytes, segments]
      properties:
        first_index: {type: integer, format: int64}
        last_index: {type: integer, format: int64}
        size_bytes: {type: integer, format: int64}
        segments: {type: array, items: {$ref: '#/components/schemas/WalSegment'}}

    WalSegment:
      type: object
      required: [file, first_index, last_index, size_bytes]
      properties:
        file: {type: string}
        first_index: {type: integer, format: int64}
        last_index: {type: integer, format: int64}
        size_bytes: {type: integer, format: int64}

    NodeConfig:
      type: object
      required: [node_id, settings, doubts]
      properties:
        node_id: {type: string}
        file: {type: string}
        settings: {type: array, items: {$ref: '#/components/schemas/Setting'}}
        doubts:
          type: array
          items: {type: string}
          description: Probable configuration mistakes that would prevent a new node from starting.

    Setting:
      type: object
      required: [key, source, per_node]
      properties:
        key: {type: string}
        value:
          type: string
          description: Absent if the key is unset. Secrets are masked.
        source: {type: string, enum: [default, file, environment, flag]}
        origin:
          type: string
          description: The file and line, the environment variable or the command line.
        per_node:
          type: boolean
          description: Whether the value is expected to differ between nodes.

    ClientUsage:
      type: object
      required: [amount]
      properties:
        token: {type: string, description: "The token's name or the JWT's `sub`."}
        address: {type: string, description: The IP address of clients without credentials.}
        amount: {type: integer, format: int64}
    Usage:
      type: object
      required: [limits, writers, writers_ms, prefixes]
      properties:
        limits:
          type: array
          description: The limits that were reached in the last five minutes.
          items:
            type: object
            required: [limit, max, rejected, delayed, ago_ms, top_client]
            properties:
              limit: {type: string, description: 'For example, `watches` or `response_memory`.'}
              max: {type: integer, format: int64, description: The limit without its reserve.}
              rejected: {type: integer, format: int64, description: The rejected requests or closed connections.}
              delayed: {type: integer, format: int64, description: How often a request had to wait.}
              ago_ms: {type: integer, format: int64}
              top_client: {$ref: '#/components/schemas/ClientUsage'}
        writers:
          type: array
          description: The ten clients that sent the most bytes in writes to this node.
          items: {$ref: '#/components/schemas/ClientUsage'}
        writers_ms: {type: integer, format: int64, description: The period that `writers` covers.}
        prefixes:
          type: array
          items:
            type: object
            required: [prefix, bytes]
            properties:
              prefix: {type: string, description: 'Percent-encoded, except for slashes and colons.'}
              bytes: {type: integer, format: int64, description: The estimated size in the database files.}
    AccessStatus:
      type: object
      required: [node_id, certificates, unprotected, watched_ms]
      properties:
        node_id: {type: string}
        certificates: {type: array, items: {$ref: '#/components/schemas/Certificate'}}
        unprotected: {type: array, items: {$ref: '#/components/schemas/UnprotectedClient'}}
        watched_ms:
          type: integer
          format: int64
          description: How long the node has tracked unprotected clients, or 0 if it does not track them.

    Certificate:
      type: object
      required: [port, file, sha256, issuer, names, not_after_ms, trusted, warnings]
      properties:
        port: {type: string, enum: [http, raft]}
        file: {type: string}
        sha256: {type: string, description: The fingerprint of the certificate that the port presents to new connections.}
        issuer: {type: string}
        names: {type: array, items: {type: string}}
        not_after_ms: {type: integer, format: int64}
        ca_file: {type: string}
        trusted:
          type: array
          items: {type: string}
          description: The fingerprint of each CA in `ca_file`.
        problem:
          type: string
          description: The reason why changed certificate files cannot be loaded.
        first_to_expire: {$ref: '#/components/schemas/CertificateValidity'}
        warnings:
          type: array
          items: {type: string}
          description: Reasons why peers may reject the certificate.

    CertificateValidity:
      description: The chain's earliest-expiring certificate.
      type: object
      required: [subject, not_before_ms, not_after_ms]
      properties:
        subject: {type: string}
        not_before_ms: {type: integer, format: int64}
        not_after_ms: {type: integer, format: int64}

    UnprotectedClient:
      description: A client that a secured node would reject.
      type: object
      required: [address, lacks, count, ago_ms]
      properties:
        address: {type: string}
        lacks:
          type: array
          items: {type: string, enum: [tls, credentials, handshake]}
          description: >-
            `tls` means that the client used plaintext, and `credentials` that it called a protected route without valid
            credentials. `handshake` means that the TLS handshake failed, usually because the client does not trust the
            CA. Such an entry has no `route` or `program`.
        route: {type: string}
        program:
          type: string
          description: The beginning of the `User-Agent` header.
        token:
          type: string
          description: The name of the token, or the JWT subject, that was sent in plaintext.
        count: {type: integer, format: int64}
        ago_ms:
          type: integer
          format: int64
          description: The time since the last request.

    LogLevel:
      type: object
      required: [level]
      properties:
        level: {type: string, enum: [trace, debug, info, warn, error]}
        logger:
          type: string
          description: Either `io.raftkv`, which is the default, or a name that begins with `io.raftkv.`.

    AuditPage:
      type: object
      required: [node_id, entries, more, damaged_lines]
      properties:
        node_id: {type: string}
        entries: {type: array, items: {$ref: '#/components/schemas/AuditEntry'}}
        more:
          type: boolean
          description: Whether older entries exist.
        damaged_lines:
          type: integer
          format: int32
          description: The number of corrupt lines that were skipped.

    AuditEntry:
      description: See formats/audit.md for the meaning of each field.
      type: object
      required: [v, time, node, request_id, principal, action, status, duration_ms]
      properties:
        v: {type: integer, format: int32}
        time: {type: string, format: date-time}
        node: {type: string}
        request_id: {type: string}
        principal: {type: string}
        operator: {type: string}
        address: {type: string}
        forwarded_by: {type: string}
        forwarded_for: {type: string}
        forwarded: {type: boolean}
        action: {type: string}
        target: {type: object, additionalProperties: {type: string}}
        lease: {type: integer, format: int64}
        operation: {type: string}
        status: {type: integer, format: int32}
        code: {type: string}
        duration_ms: {type: number, format: double}
        suppressed: {type: integer, format: int32}

    NodeHistory:
      description: See formats/history.md for the columns and event codes.
      type: object
      required: [now_millis, step, columns, rows, events, damaged]
      properties:
        now_millis: {type: integer, format: int64}
        oldest_millis: {type: integer, format: int64, description: The oldest recorded hour.}
        step: {type: string, enum: [minute, hour]}
        columns: {type: array, items: {type: string}}
        rows:
          type: array
          items: {type: array, items: {type: integer, format: int64}}
          description: One row per minute or hour, oldest first, with one number per column.
        events: {type: array, items: {$ref: '#/components/schemas/NodeEvent'}}
        damaged:
          type: integer
          format: int32
          description: The number of corrupt records that were skipped.

    EventLog:
      type: object
      required: [records, gaps]
      properties:
        records: {type: array, items: {$ref: '#/components/schemas/EventRecord'}}
        gaps: {type: array, items: {$ref: '#/components/schemas/EventLogGap'}}

    EventRecord:
      description: Contains either an event or a request. See formats/event-log.md.
      type: object
      required: [v, cluster_id, node]
      properties:
        v: {type: integer, format: int32}
        cluster_id: {type: string}
        node: {type: string}
        event: {$ref: '#/components/schemas/NodeEvent'}
        request: {$ref: '#/components/schemas/AuditEntry'}

    EventLogGap:
      description: A period in which a size or rate limit was reached.
      type: object
      required: [since_millis, until_millis, reason]
      properties:
        since_millis: {type: integer, format: int64}
        until_millis: {type: integer, format: int64}
        reason: {type: string}

    NodeEvent:
      type: object
      required: [time_millis, code, details]
      properties:
        time_millis: {type: integer, format: int64}
        code: {type: string}
        details: {type: object, additionalProperties: {type: string}}

    Identity:
      type: object
      required: [name, kind, grants, superseded]
      properties:
        name: {type: string}
        kind: {type: string, enum: [token, jwt, none], description: The kind is `none` if authentication is disabled.}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        expires_ms: {type: integer, format: int64}
        superseded:
          type: boolean
          description: Whether the caller used the older of two secrets during a rotation.

    Grant:
      type: object
      required: [role]
      properties:
        role: {type: string, enum: [monitor, read, backup, write, admin]}
        prefix:
          type: string
          description: Limits a `read` or `write` grant to a key prefix of at most 256 bytes. Empty means all keys.

    TokenList:
      type: object
      required: [node_id, cluster_id, revision, since_ms, tokens, denied]
      properties:
        node_id: {type: string}
        cluster_id: {type: string}
        revision:
          type: integer
          format: int64
          description: A token change is active on this node once this revision has reached that of the change.
        since_ms:
          type: integer
          format: int64
          description: The time at which this node began to track token use. `last_used_ms` covers only this node.
        tokens: {type: array, items: {$ref: '#/components/schemas/Token'}}
        denied: {type: array, items: {$ref: '#/components/schemas/RevokedSubject'}}
        origins: {type: array, items: {$ref: '#/components/schemas/SecretOrigin'}}

    SecretOrigin:
      description: Records who issued a secret. See formats/access.md.
      type: object
      required: [sha256, token, issued_by, traced, updated_ms]
      properties:
        sha256: {type: string}
        token: {type: string}
        issued_by: {type: array, items: {type: string}}
        traced: {type: boolean}
        updated_ms: {type: integer, format: int64}

    Token:
      type: object
      required: [name, cluster, grants, created_ms, created_by]
      properties:
        name: {$ref: '#/components/schemas/TokenName'}
        cluster: {type: string}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        created_ms: {type: integer, format: int64}
        created_by: {type: string}
        expires_ms: {type: integer, format: int64}
        secrets:
          type: array
          items: {$ref: '#/components/schemas/SecretHash'}
          description: Present only with `hashes=true`.
        last_used_ms: {type: integer, format: int64}

    SecretHash:
      type: object
      required: [sha256, since_ms]
      properties:
        sha256: {$ref: '#/components/schemas/SecretDigest'}
        since_ms: {type: integer, format: int64}
        until_ms: {type: integer, format: int64}

    RevokedSubject:
      description: JWTs with this subject are rejected unless they were issued after `before_ms`.
      type: object
      required: [name, before_ms]
      properties:
        name: {type: string}
        before_ms: {type: integer, format: int64}

    CreateTokenRequest:
      type: object
      additionalProperties: false
      required: [name, sha256, grants]
      properties:
        name: {$ref: '#/components/schemas/TokenName'}
        sha256: {$ref: '#/components/schemas/SecretDigest'}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}, minItems: 1, maxItems: 16}
        expires_ms:
          type: integer
          format: int64
          description: The expiry time in Unix milliseconds. By default, the token never expires.
        update:
          type: boolean
          description: >-
            Replace only the grants of an existing token. It fails with 404 if the token does not exist, and with 409
            unless `sha256` is the hash of its current secret.

    RotateTokenRequest:
      type: object
      additionalProperties: false
      required: [name, sha256, overlap_ms]
      properties:
        name: {$ref: '#/components/schemas/TokenName'}
        sha256: {$ref: '#/components/schemas/SecretDigest'}
        overlap_ms:
          type: integer
          format: int64
          minimum: 0
          description: How long the previous secret stays valid.
        expires_ms:
          type: integer
          format: int64
          description: The new expiry time in Unix milliseconds. By default, the token never expires.

    TokenChange:
      type: object
      required: [name, revision]
      properties:
        name: {type: string}
        revision: {type: integer, format: int64}

    Records:
      type: object
      required: [records]
      properties:
        records: {type: object, additionalProperties: {$ref: '#/components/schemas/ClusterRecord'}}
    ClusterRecord:
      type: object
      required: [value, updated_ms, updated_by]
      properties:
        value: {type: object, additionalProperties: true}
        updated_ms: {type: integer, format: int64}
        updated_by: {type: string}
    BackupPosition:
      type: object
      required: [repository, name, cluster_id, epoch, index, stamp_ms, keep_index, interval_ms]
      properties:
        repository: {type: string, description: The repository's ID.}
        name: {type: string, description: The repository's display name.}
        cluster_id: {type: string}
        epoch: {type: integer, format: int64, description: The epoch that the indexes refer to.}
        index:
          type: integer
          format: int64
          description: The last archived entry, or 0 before the first backup. All members retain the WAL after it.
        stamp_ms: {type: integer, format: int64, description: That entry's timestamp.}
        keep_index:
          type: integer
          format: int64
          description: Another entry that a later backup continues from, such as the start of a merge.
        interval_ms: {type: integer, format: int64, description: The interval of a continuous backup. Otherwise 0.}
        last_error: {type: string, description: The cause of a failing upload.}
    BackupPositionStatus:
      type: object
      required: [position, lag_ms, retained, behind]
      properties:
        position: {$ref: '#/components/schemas/BackupPosition'}
        lag_ms: {type: integer, format: int64}
        retained: {type: boolean}
        behind: {type: boolean}
    BackupPositions:
      type: object
      required: [cluster_id, epoch, applied_index, positions]
      properties:
        cluster_id: {type: string}
        epoch: {type: integer, format: int64}
        applied_index: {type: integer, format: int64}
        lag_ms: {type: integer, format: int64}
        positions: {type: array, items: {$ref: '#/components/schemas/BackupPositionStatus'}}
        history:
          type: object
          description: The node's current state, which identifies the backups of the same branch.
          required: [cluster_id, epoch, position, stamp_millis, lineage]
          properties:
            cluster_id: {type: string}
            epoch: {type: integer, format: int64}
            position:
              type: object
              required: [term, index]
              properties:
                term: {type: integer, format: int64}
                index: {type: integer, format: int64}
            stamp_millis: {type: integer, format: int64}
            state_hash: {type: string}
            lineage: {type: string}
    LeaseRequest:
      type: object
      additionalProperties: false
      required: [holder, operation]
      properties:
        holder: {type: string}
        operation: {type: string}
        ttl_ms: {type: integer, format: int64, minimum: 1000, maximum: 600000, default: 60000}
        take_over:
          type: integer
          format: int64
          description: The number of another holder's lease to revoke. That holder loses the lease immediately.

    Lease:
      type: object
      required: [lease, held]
      properties:
        lease:
          type: integer
          format: int64
          description: The lease number, or 0 if the lease has never been acquired.
        held: {type: boolean}
        holder: {type: string}
        operation: {type: string}
        since: {type: string, format: date-time}
        ttl_ms: {type: integer, format: int64}
        expires_in_ms:
          type: integer
          format: int64
          description: The remaining TTL. Only the leader reports it. At 0, any operation can acquire the lease.

    DrainStatus:
      type: object
      required: [node_id, status, leader, in_flight, duration_ms]
      properties:
        node_id: {type: string}
        status: {type: string, enum: [serving, draining, drained]}
        leader:
          type: string
          description: The leader's node ID, or an empty string if no leader is known.
        in_flight:
          type: integer
          format: int32
          description: The number of data requests that are still running.
        duration_ms: {type: integer, format: int64}

    ConsulSettings:
      type: object
      properties:
        enabled: {type: boolean, description: Ignored in a request.}
        datacenter: {type: string, pattern: '^[a-z0-9_-]{1,64}$'}

    ConsulEntry:
      type: object
      required: [Key, Value, Flags, LockIndex, CreateIndex, ModifyIndex]
      properties:
        Key: {type: string}
        Value: {type: [string, 'null'], description: The value in Base64.}
        Flags: {type: integer, format: uint64, minimum: 0}
        Session: {type: string}
        LockIndex: {type: integer, format: int64}
        CreateIndex: {type: integer, format: int64}
        ModifyIndex: {type: integer, format: int64}

    ConsulListedKey:
      oneOf:
        - type: string
        - $ref: '#/components/schemas/ConsulEntry'

    ConsulStep:
      type: object
      required: [KV]
      properties:
        KV:
          type: object
          required: [Verb]
          properties:
            Verb:
              type: string
              enum: [set, cas, lock, unlock, delete, delete-cas, delete-tree, get, get-or-empty, get-tree, check-index,
                check-session, check-not-exists]
            Key: {type: string}
            Value: {type: string, description: The value in Base64.}
            Flags: {type: integer, format: uint64, minimum: 0}
            Index: {type: integer, format: int64}
            Session: {type: string}

    ConsulTransactionResponse:
      type: object
      required: [Results, Errors]
      properties:
        Results:
          type: [array, 'null']
          items:
            type: object
            properties:
              KV: {$ref: '#/components/schemas/ConsulEntry'}
        Errors:
          type: [array, 'null']
          items:
            type: object
            properties:
              OpIndex: {type: integer, format: int32}
              What: {type: string}

    ConsulSessionRequest:
      type: object
      properties:
        Name: {type: string}
        Node: {type: string}
        TTL: {type: string, description: From `1s` to `24h`. The session expires after twice this time.}
        LockDelay: {type: string, default: 15s}
        Behavior: {type: string, enum: [release, delete], default: release}

    ConsulSession:
      type: object
      required: [ID, Name, Node, LockDelay, Behavior, TTL, CreateIndex, ModifyIndex]
      properties:
        ID: {type: string}
        Name: {type: string}
        Node: {type: string}
        LockDelay: {type: integer, format: int64, description: The delay in nanoseconds.}
        Behavior: {type: string, enum: [release, delete]}
        TTL: {type: string}
        NodeChecks: {type: array, items: {type: string}}
        ServiceChecks: {type: [array, 'null'], items: {type: string}}
        CreateIndex: {type: integer, format: int64}
        ModifyIndex: {type: integer, format: int64}

    ConsulAgent:
      type: object
      required: [Config, Member]
      properties:
        Config:
          type: object
          properties:
            Datacenter: {type: string}
            NodeName: {type: string}
            Server: {type: boolean}
            Version: {type: string}
        Member:
          type: object
          properties:
            Name: {type: string}
            Addr: {type: string}
