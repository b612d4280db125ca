openapi: 3.0.3
info:
  title: Floe admin API
  version: "1"
  description: >-
    Inspects and changes a Floe cluster. Any node answers. Later releases may add routes, fields and
    enumeration values. Times are milliseconds since 1970 UTC.
  license: {name: Apache-2.0}
tags:
  - name: Cluster
  - name: Nodes
  - name: Topics
  - name: Records
  - name: Groups
  - name: Diagnostics
paths:
  # Cluster

  # Nodes

  # Topics

  # Records

  # Groups

  /v1/groups:
    get:
      tags: [Groups]
      operationId: listGroups
      summary: List the consumer groups with their lag
      description: The numbers are about a second old.
      parameters:
        - {name: search, in: query, description: "A part of the id, in any case.", schema: {type: string}}
        - name: topic
          in: query
          description: >-
            Only groups that have offsets or an assignment in this topic. Their lag is then that of
            this topic.
          schema: {type: string}
        - {name: state, in: query, description: Only groups in this state., schema: {$ref: "#/components/schemas/GroupState"}}
        - name: sort
          in: query
          description: >-
            By id, or by lag with the greatest first and unknown lag last. A group whose lag changes
            between two requests may appear on both pages or on neither.
          schema: {type: string, enum: [id, lagRecords, lagSeconds], default: id}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of groups.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/groups/{group}:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/groupId"
    get:
      tags: [Groups]
      operationId: getGroup
      summary: Describe a group, its members and its lag in each topic
      responses:
        "200":
          description: The group.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Group"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Groups]
      operationId: deleteGroup
      summary: Delete a group and its committed offsets
      description: Refused with 409 while the group has members.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The offsets that were deleted with the group.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupOffsetChanges"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/groups/{group}/offsets:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/groupId"
    get:
      tags: [Groups]
      operationId: listGroupOffsets
      summary: List a group's committed offset and lag in each partition
      description: >-
        Lists every partition of the topics in which the group has offsets or an assignment, ordered
        by topic and partition.
      parameters:
        - {name: topic, in: query, description: Only this topic., schema: {type: string}}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of partitions.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupOffsetPage"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Groups]
      operationId: deleteGroupOffsets
      summary: Delete a group's committed offsets in one topic
      description: Refused with 409 while a member subscribes to the topic.
      parameters:
        - {name: topic, in: query, required: true, schema: {type: string}}
        - {name: partition, in: query, description: Only this partition., schema: {type: integer, minimum: 0}}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The offsets that were deleted.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupOffsetChanges"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/groups/{group}/offsets/reset:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/groupId"
    post:
      tags: [Groups]
      operationId: resetGroupOffsets
      summary: Move a group's committed offsets
      description: >-
        An offset outside the log becomes the log's start or end. A group that does not exist is
        created. Refused with 409, also in a dry run, while the group has members.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GroupReset"}
      responses:
        "200":
          description: The offsets before and after.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupOffsetChanges"}
        default: {$ref: "#/components/responses/Problem"}

  # Statistics

  # Diagnostics

  /v1/nodes/{node}/log-levels:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: listLogLevels
      summary: List the loggers that have a level of their own
      description: >-
        Any other logger inherits the level of the nearest name above it, or of `ROOT`.
      parameters:
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: The loggers, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LogLevelPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/log-levels/{logger}:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
      - name: logger
        in: path
        required: true
        description: A package or class such as `io.floe.gateway`, or `ROOT`.
        schema: {type: string}
    put:
      tags: [Diagnostics]
      operationId: setLogLevel
      summary: Set the level of a logger
      description: >-
        The level lasts until it expires or is reset, or the process ends.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [level]
              properties:
                level: {$ref: "#/components/schemas/Level"}
                durationSeconds: {type: integer, minimum: 1, maximum: 604800, nullable: true}
            example: {level: debug, durationSeconds: 600}
      responses:
        "200":
          description: The logger with its new level.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LogLevel"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Diagnostics]
      operationId: resetLogLevel
      summary: Give a logger the level that it had at the start
      responses:
        "200":
          description: The logger with the level now in effect.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LogLevel"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/logs:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: listLogLines
      summary: List the recent log lines
      description: >-
        The process keeps its last 1,000 lines, and its last 200 warnings and errors before them.
      parameters:
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: The lines, oldest first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LogLinePage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/config:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: listNodeSettings
      summary: List the settings of a node, without secrets
      parameters:
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
        - {name: search, in: query, description: A part of the key., schema: {type: string}}
      responses:
        "200":
          description: The settings, by key.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeSettingPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/process:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: getProcess
      summary: Get the versions of a node and facts about its machine
      responses:
        "200":
          description: The process.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Process"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/threads:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: getThreads
      summary: Get a dump of all threads, including virtual ones
      responses:
        "200":
          description: The thread dump.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/metrics:
    parameters:
      - {$ref: "#/components/parameters/nodeOrSelf"}
    get:
      tags: [Diagnostics]
      operationId: getNodeMetrics
      summary: Get what /metrics of a node returns
      responses:
        "200":
          description: The metrics in Prometheus's text format.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}

  /v1/openapi.yaml:
    get:
      tags: [Diagnostics]
      operationId: getOpenApi
      summary: Get this document
      responses:
        "200":
          description: The OpenAPI document.
          content:
            application/yaml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}

components:
  parameters:
    topic: {name: topic, in: path, required: true, schema: {type: string}}
    partition: {name: partition, in: path, required: true, schema: {type: integer, minimum: 0}}
    node: {name: node, in: path, required: true, schema: {type: integer, minimum: 0}}
    nodeOrSelf:
      name: node
      in: path
      required: true
      description: A node id, or `self` for the process that is asked, which answers while it starts.
      schema: {type: string, pattern: "^([0-9]+|self)$"}
    group:
      name: group
      in: path
      required: true
      description: The group's id, percent-encoded; or `-` with the parameter `id`.
      schema: {type: string}
    groupId:
      name: id
      in: query
      description: >-
        The group's id, if the path has `-` in its place. Works for every id, also for those that a
        path cannot hold: `.`, `..` and the empty one.
      schema: {type: string}
    after:
      name: after
      in: query
      description: The `next` of the previous page.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: The most items on the page.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    dryRun:
      name: dryRun
      in: query
      description: Check the request and describe its effect, but change nothing.
      schema: {type: boolean, default: false}

  responses:
    Problem:
      description: The request failed.
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}

  schemas:
    Problem:
      description: An error, as RFC 9457 defines it.
      type: object
      required: [type, title, status, detail, outcome]
      properties:
        type: {type: string, description: The kind of error., example: "urn:floe:problem:unknown-topic"}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        outcome:
          type: string
          enum: [refused, unknown]
          description: A refused request changed nothing. Otherwise it may have taken effect.
        field: {type: string, description: "The field, parameter or header that is wrong."}
        limit: {type: integer, format: int64, description: The limit that the request exceeds.}

    # Cluster

    # Nodes

    # Topics

    # Records

    # Groups

    GroupState:
      type: string
      enum: [Empty, Stable, PreparingRebalance, CompletingRebalance, Assigning, Reconciling, NotReady, Dead]
    GroupType:
      type: string
      enum: [classic, consumer, streams]
    LagRecords:
      type: integer
      format: int64
      nullable: true
      description: >-
        The offsets between the committed offset and the end of the log. Without a committed offset,
        or with one below the log's start, they are counted from the start. Null if the leader of a
        partition did not answer.
    LagSeconds:
      type: number
      nullable: true
      description: >-
        The age of the first record that is not committed, in the partition where that is greatest;
        0 without lag. Null if it is not known for a partition.
    GroupPage:
      type: object
      required: [items, next, total, unavailableCoordinators, complete]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/GroupSummary"}}
        next: {type: string, nullable: true}
        total: {type: integer}
        complete: {type: boolean, description: False if groups may be missing because a coordinator is unavailable.}
        unavailableCoordinators:
          type: array
          description: The nodes that did not answer, or that are still loading their groups.
          items: {type: integer}
    GroupSummary:
      type: object
      required: [id, type, state, coordinator, memberCount, topicCount, lagRecords, lagSeconds]
      properties:
        id: {type: string}
        type: {$ref: "#/components/schemas/GroupType"}
        state: {$ref: "#/components/schemas/GroupState"}
        coordinator: {type: integer}
        memberCount: {type: integer}
        topicCount: {type: integer}
        lagRecords: {$ref: "#/components/schemas/LagRecords"}
        lagSeconds: {$ref: "#/components/schemas/LagSeconds"}
    Group:
      type: object
      required: [id, type, state, coordinator, assignor, lagRecords, lagSeconds, members, topics]
      properties:
        id: {type: string}
        type: {$ref: "#/components/schemas/GroupType"}
        state: {$ref: "#/components/schemas/GroupState"}
        coordinator: {type: integer}
        assignor: {type: string, nullable: true}
        lagRecords: {$ref: "#/components/schemas/LagRecords"}
        lagSeconds: {$ref: "#/components/schemas/LagSeconds"}
        members:
          type: array
          items:
            type: object
            required: [id, instanceId, clientId, host, assignment]
            properties:
              id: {type: string}
              instanceId: {type: string, nullable: true}
              clientId: {type: string}
              host: {type: string}
              assignment:
                type: array
                items:
                  type: object
                  required: [topic, partitions]
                  properties:
                    topic: {type: string}
                    partitions: {type: array, items: {type: integer}}
        topics:
          type: array
          items:
            type: object
            required: [topic, partitionCount, lagRecords, lagSeconds]
            properties:
              topic: {type: string}
              partitionCount: {type: integer}
              lagRecords: {$ref: "#/components/schemas/LagRecords"}
              lagSeconds: {$ref: "#/components/schemas/LagSeconds"}
    GroupOffsetPage:
      type: object
      required: [items, next, total]
      properties:
        items:
          type: array
          items:
            type: object
            required: [topic, partition, committedOffset, startOffset, endOffset, lagRecords, lagSeconds, memberId]
            properties:
              topic: {type: string}
              partition: {type: integer}
              committedOffset: {type: integer, format: int64, nullable: true}
              startOffset: {type: integer, format: int64, nullable: true}
              endOffset: {type: integer, format: int64, nullable: true}
              lagRecords: {$ref: "#/components/schemas/LagRecords"}
              lagSeconds: {$ref: "#/components/schemas/LagSeconds"}
              memberId: {type: string, nullable: true}
        next: {type: string, nullable: true}
        total: {type: integer}
    GroupReset:
      description: Has either `to` or `offsets`.
      type: object
      additionalProperties: false
      properties:
        to:
          type: string
          enum: [earliest, latest, timestamp, offset, shift]
          description: The last three need the field of the same name.
        timestamp:
          type: integer
          format: int64
          minimum: 0
          description: The first record at or after this time, or the end if there is none.
        offset: {type: integer, format: int64, minimum: 0}
        shift:
          type: integer
          format: int64
          description: Added to the committed offset, which every selected partition must have.
        topics:
          type: array
          description: Limits `to`. The default is every topic in which the group has offsets.
          items:
            type: object
            required: [topic]
            additionalProperties: false
            properties:
              topic: {type: string}
              partitions: {type: array, description: The default is all., items: {type: integer, minimum: 0}}
        offsets:
          type: array
          description: An offset for each partition, such as those that a dry run gave.
          items:
            type: object
            required: [topic, partition, offset]
            additionalProperties: false
            properties:
              topic: {type: string}
              partition: {type: integer, minimum: 0}
              offset: {type: integer, format: int64, minimum: 0}
    GroupOffsetChanges:
      type: object
      required: [group, dryRun, offsets]
      properties:
        group: {type: string}
        dryRun: {type: boolean}
        offsets:
          type: array
          items:
            type: object
            required: [topic, partition, before, after, lagRecordsBefore, lagRecordsAfter]
            properties:
              topic: {type: string}
              partition: {type: integer}
              before: {type: integer, format: int64, nullable: true, description: Null if there was no offset.}
              after: {type: integer, format: int64, nullable: true, description: Null if it is deleted.}
              lagRecordsBefore: {type: integer, format: int64, nullable: true, description: Null for a deletion.}
              lagRecordsAfter: {type: integer, format: int64, nullable: true, description: Null for a deletion.}

    # Statistics

    # Diagnostics

    Level: {type: string, enum: [trace, debug, info, warn, error, "off"]}
    LogLevel:
      type: object
      required: [logger, level, changed, expiresAt]
      properties:
        logger: {type: string}
        level: {$ref: "#/components/schemas/Level"}
        changed: {type: boolean, description: Whether the level was set at run time.}
        expiresAt: {type: integer, format: int64, nullable: true}
    LogLevelPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/LogLevel"}}
        next: {type: string, nullable: true}
        total: {type: integer}
    LogLine:
      type: object
      required: [sequence, time, level, logger, thread, message, exception, fields]
      properties:
        sequence: {type: integer, format: int64, description: Counts the lines of the process.}
        time: {type: integer, format: int64}
        level: {$ref: "#/components/schemas/Level"}
        logger: {type: string}
        thread: {type: string}
        message: {type: string}
        exception: {type: string, nullable: true, description: A stack trace.}
        fields: {type: object, additionalProperties: {type: string}}
    LogLinePage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/LogLine"}}
        next: {type: string, nullable: true}
        total: {type: integer}
    NodeSetting:
      type: object
      required: [key, value, redacted, source, origin, changed]
      properties:
        key: {type: string}
        value: {type: string, nullable: true, description: Null if it is redacted.}
        redacted: {type: boolean}
        source: {type: string, enum: [option, set, environment, property, file, default]}
        origin: {type: string, description: "The option, the variable, or FILE:LINE."}
        changed: {type: boolean, description: Whether it differs from the default.}
    NodeSettingPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/NodeSetting"}}
        next: {type: string, nullable: true}
        total: {type: integer}
    Process:
      type: object
      required: [node, version, javaVersion, pid, startedAt, time, jvmArguments, system]
      properties:
        node: {type: integer, nullable: true, description: Null until the node's id is known.}
        version: {type: string}
        javaVersion: {type: string}
        pid: {type: integer, format: int64}
        startedAt: {type: integer, format: int64}
        time: {type: integer, format: int64, description: The node's clock.}
        jvmArguments: {type: array, items: {type: string}, description: Without secrets.}
        system:
          type: object
          description: Facts for a person to read, such as the kernel, memory, limits and file system.
          additionalProperties: {type: string}
