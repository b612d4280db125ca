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
