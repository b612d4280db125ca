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
    group: {name: group, in: path, required: true, schema: {type: string}}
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
