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
  - name: Transactions
  - name: Schemas
  - name: Mirrors
  - name: Schedules
  - name: Tables
  - name: Security
  - name: Diagnostics
# The last entry is a node without security, or a client certificate.
security:
  - password: []
  - token: []
  - session: []
  - {}
paths:
  # Cluster

  /v1/cluster:
    get:
      tags: [Cluster]
      operationId: getCluster
      summary: Describe the cluster
      responses:
        "200":
          description: The cluster, as the answering node sees it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cluster"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/cluster/traffic:
    get:
      tags: [Cluster]
      operationId: getClusterTraffic
      summary: Get the bytes that have crossed racks, by topic and cause
      description: >-
        Adds up what each node has counted since its start. It counts whole batches, without the
        headers of messages and packets.
      responses:
        "200":
          description: The topics with traffic; most crossed bytes first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ClusterTraffic"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/health:
    get:
      tags: [Cluster]
      operationId: getHealth
      summary: List what is wrong, and which nodes are safe to stop
      description: >-
        The same report as `floe doctor --json`. The status is 200 also if the cluster is not
        healthy.
      responses:
        "200":
          description: The report.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/features:
    get:
      tags: [Cluster]
      operationId: getFeatures
      summary: Get the feature level and the levels that each node supports
      description: >-
        Takes two seconds if a node does not answer.
      responses:
        "200":
          description: The feature levels.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Features"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/features/finalize:
    post:
      tags: [Cluster]
      operationId: finalizeUpgrade
      summary: Raise the feature level permanently
      description: >-
        Afterwards no node can run a release that does not support the level.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Finalization"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/metadata/backup:
    get:
      tags: [Cluster]
      operationId: getMetadataBackup
      summary: Download a backup of the metadata
      description: >-
        The file that `floe metadata backup` writes. It has neither records nor committed offsets.
      responses:
        "200":
          description: The backup file.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        default: {$ref: "#/components/responses/Problem"}

  /v1/rebalance:
    get:
      tags: [Cluster]
      operationId: getRebalancePlan
      summary: List the moves that would even out leaders and replicas
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The moves, in order.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MovePage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Cluster]
      operationId: startRebalance
      summary: Plan a rebalance and carry it out
      description: >-
        The answering node runs the rebalance, one at a time. If that node stops, moves that have
        not started are skipped.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RebalanceOptions"}
      responses:
        "200":
          description: The moves of a dry run.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rebalance"}
        "202":
          description: The rebalance has started.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rebalance"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/rebalance/{run}:
    get:
      tags: [Cluster]
      operationId: getRebalance
      summary: Get the progress of a rebalance
      parameters:
        - $ref: "#/components/parameters/run"
      responses:
        "200":
          description: The rebalance.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rebalance"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Cluster]
      operationId: cancelRebalance
      summary: Skip the moves of a rebalance that have not started
      parameters:
        - $ref: "#/components/parameters/run"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/reassignments:
    get:
      tags: [Cluster]
      operationId: listReassignments
      summary: List the partitions whose replicas are being added or moved
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The partitions, by topic and number.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ReassignmentPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/verifications:
    post:
      tags: [Cluster]
      operationId: startVerification
      summary: Verify the replicas of sealed segments on every node
      description: >-
        Damaged, differing and missing replicas are repaired from other nodes.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VerificationScope"}
      responses:
        "200":
          description: A dry run.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: The verification has started.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Verification"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/verifications/{run}:
    get:
      tags: [Cluster]
      operationId: getVerification
      summary: Get the progress and results of a verification
      parameters:
        - $ref: "#/components/parameters/run"
      responses:
        "200":
          description: The verification on all nodes.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Verification"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tiering:
    get:
      tags: [Cluster]
      operationId: getTiering
      summary: Get the upload backlog, the restore points and the pins
      responses:
        "200":
          description: Tiered storage as this node sees it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tiering"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tiering/verification:
    get:
      tags: [Cluster]
      operationId: getObjectVerification
      summary: Get this node's latest verification of the object store
      responses:
        "200":
          description: Its progress or result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ObjectVerification"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Cluster]
      operationId: verifyObjects
      summary: Check that the object store has every object that the cluster needs
      description: A damaged object is uploaded again if its segment still has replicas.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ObjectVerificationRequest"}
      responses:
        "200":
          description: It would start.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: It has started on this node.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ObjectVerification"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tiering/pins/{cluster}:
    delete:
      tags: [Cluster]
      operationId: unpinCluster
      summary: Stop keeping objects for a cluster that was restored from this one
      description: That cluster loses records. Refused with 409 while it writes restore points.
      parameters:
        - {name: cluster, in: path, required: true, description: The other cluster's id., schema: {type: string}}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tiering/retired/{cluster}:
    put:
      tags: [Cluster]
      operationId: retireCluster
      summary: Sweep the objects of a dead, related cluster
      description: It can no longer be restored. Refused with 409 while it writes restore points.
      parameters:
        - {name: cluster, in: path, required: true, description: The other cluster's id., schema: {type: string}}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/losses:
    get:
      tags: [Cluster]
      operationId: listLosses
      summary: List the partitions that lose records if nodes never return
      parameters:
        - name: lostNodes
          in: query
          required: true
          description: "The ids of the nodes, separated by commas."
          schema: {type: string, example: "2,3"}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The partitions, by topic and number.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LossPage"}
        default: {$ref: "#/components/responses/Problem"}

  # Nodes

  /v1/nodes:
    get:
      tags: [Nodes]
      operationId: listNodes
      summary: List the nodes
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The nodes, by id.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodePage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}:
    get:
      tags: [Nodes]
      operationId: getNode
      summary: Describe a node
      parameters:
        - $ref: "#/components/parameters/node"
      responses:
        "200":
          description: The node.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Node"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Nodes]
      operationId: removeNode
      summary: Remove a node from the cluster permanently
      description: >-
        Refused while the node holds a replica. Drain it first.
      parameters:
        - $ref: "#/components/parameters/node"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/drain:
    put:
      tags: [Nodes]
      operationId: drainNode
      summary: Move a node's leaders and replicas to the other nodes
      description: >-
        The node is `drained` when nothing is left on it.
      parameters:
        - $ref: "#/components/parameters/node"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Nodes]
      operationId: undrainNode
      summary: Let a node take leaders and replicas again
      parameters:
        - $ref: "#/components/parameters/node"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/voter:
    put:
      tags: [Nodes]
      operationId: addVoter
      summary: Promote an observer of the metadata quorum to a voter
      parameters:
        - $ref: "#/components/parameters/node"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/nodes/{node}/leadership:
    put:
      tags: [Nodes]
      operationId: transferLeadership
      summary: Make a voter the leader of the metadata quorum
      parameters:
        - $ref: "#/components/parameters/node"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  # Topics

  /v1/topics:
    get:
      tags: [Topics]
      operationId: listTopics
      summary: List the topics
      parameters:
        - name: search
          in: query
          description: "Only topics whose name contains this text, in any case."
          schema: {type: string}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The topics, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TopicPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Topics]
      operationId: createTopic
      summary: Create a topic
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewTopic"}
      responses:
        "200":
          description: The topic that a dry run would create.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Topic"}
        "201":
          description: The topic can be used.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Topic"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}:
    get:
      tags: [Topics]
      operationId: getTopic
      summary: Describe a topic
      parameters:
        - $ref: "#/components/parameters/topic"
      responses:
        "200":
          description: The topic.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Topic"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Topics]
      operationId: deleteTopic
      summary: Delete a topic and all its records
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/config:
    get:
      tags: [Topics]
      operationId: getTopicConfig
      summary: List all settings of a topic
      parameters:
        - $ref: "#/components/parameters/topic"
      responses:
        "200":
          description: The settings.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TopicConfig"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Topics]
      operationId: alterTopicConfig
      summary: Change a topic's settings, all or none
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TopicConfigChange"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topic-defaults:
    get:
      tags: [Topics]
      operationId: getTopicDefaults
      summary: List the cluster's defaults of topic settings
      responses:
        "200":
          description: The defaults.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TopicDefaults"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Topics]
      operationId: alterTopicDefaults
      summary: Change defaults of topic settings, all or none
      description: >-
        The change also applies to existing topics, and can remove their records. A dry run lists
        the affected topics. Needs feature level 6.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TopicDefaultsChange"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TopicDefaultsChanged"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/assignment:
    get:
      tags: [Topics]
      operationId: getAssignment
      summary: List the preferred replicas of the partitions
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The partitions, by number.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AssignmentPage"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Topics]
      operationId: assignReplicas
      summary: Set the preferred replicas of partitions, all or none
      description: >-
        Segments then move in the background. `/v1/reassignments` lists those that have not arrived.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AssignmentChange"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/assignment/cancel:
    post:
      tags: [Topics]
      operationId: cancelReassignments
      summary: Restore the assignments from before unfinished reassignments
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartitionSelection"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/leader-election:
    post:
      tags: [Topics]
      operationId: electPreferredLeaders
      summary: Ask the preferred leaders of partitions to take over
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartitionSelection"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/segments:
    get:
      tags: [Topics]
      operationId: listSegments
      summary: List the segments of a topic or partition
      parameters:
        - $ref: "#/components/parameters/topic"
        - name: partition
          in: query
          description: Only the segments of this partition.
          schema: {type: integer, minimum: 0}
        - name: order
          in: query
          description: The order within a partition.
          schema: {type: string, enum: [oldest, newest], default: oldest}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The segments, by partition and offset.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SegmentPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/tiers:
    get:
      tags: [Topics]
      operationId: getTiers
      summary: Get how much of a topic is in the object store
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The sums, and the partitions by number.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tiers"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/compaction:
    get:
      tags: [Topics]
      operationId: getCompaction
      summary: Get the dirty ratio, last pass and progress of a topic's compaction
      parameters:
        - $ref: "#/components/parameters/topic"
        - name: partitions
          in: query
          description: "Only these partitions, separated by commas."
          schema: {type: string, example: "0,3"}
        - name: request
          in: query
          description: The id in a status URL. Adds the state of that request.
          schema: {type: integer, format: int64, minimum: 1}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A summary, and the partitions by number.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Compaction"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Topics]
      operationId: compactTopic
      summary: Compact a topic now, whatever its dirty ratio
      description: >-
        Seals the open segments and starts a pass over all partitions, or up to 500 chosen ones.
        `min.compaction.lag.ms` and `delete.retention.ms` still apply.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartitionSelection"}
      responses:
        "200":
          description: A dry run.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: The leaders have accepted the request.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}/move:
    post:
      tags: [Topics]
      operationId: movePartition
      summary: Move a partition's leader, or a replica of its open segment
      description: >-
        The leader rolls to a new segment. The status URL lists that segment once the move is made.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PartitionMove"}
      responses:
        "200":
          description: A dry run.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: The leader has accepted the request.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}/force-seal:
    post:
      tags: [Topics]
      operationId: forceSeal
      summary: Seal the open segment without its recovery quorum
      description: >-
        Acknowledged records may be lost permanently. Refused with 409 if `segment` is no longer the
        open segment. A dry run may omit `segment` and `reason`.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ForceSeal"}
      responses:
        "200":
          description: What a dry run puts at stake.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcceptedLoss"}
        "202":
          description: The seal has started. The status URL lists the next segment once it is complete.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcceptedLoss"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}/give-up:
    post:
      tags: [Topics]
      operationId: giveUp
      summary: Remove the sealed segments that only lost nodes had
      description: >-
        Their records are lost permanently. Refused with 409 if `segment` is not the newest segment
        that would be removed. A dry run may omit `segment` and `reason`.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GiveUp"}
      responses:
        "200":
          description: The segments are removed, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcceptedLoss"}
        default: {$ref: "#/components/responses/Problem"}

  # Records

  /v1/topics/{topic}/partitions:
    post:
      tags: [Topics]
      operationId: addPartitions
      summary: Add partitions to a topic
      description: >-
        New records of a key may then go to another partition than its older records.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MorePartitions"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      tags: [Records]
      operationId: listPartitions
      summary: List the partitions of a topic with their offsets
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of partitions, by index.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartitionPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}:
    get:
      tags: [Records]
      operationId: getPartition
      summary: Get a partition with its offsets
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
      responses:
        "200":
          description: The partition.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Partition"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/keys:
    get:
      tags: [Records]
      operationId: readKey
      summary: Read a key's latest record or its history
      description: >-
        The topic needs `floe.keys`. The response has every committed record that was acknowledged
        before the request. A key without records gives no items. If an indexed topic has the key in
        several partitions, the latest timestamp decides, and a history lists one partition after
        another. Records are returned uncompressed.
      parameters:
        - $ref: "#/components/parameters/topic"
        - {name: key, in: query, required: true, description: The whole key., schema: {type: string}}
        - {name: keyEncoding, in: query, description: How the key is written., schema: {type: string, enum: [text, base64], default: text}}
        - {name: partition, in: query, description: Only this partition., schema: {type: integer, minimum: 0}}
        - {name: history, in: query, description: "All records, oldest first. A compacted topic offers only the latest.", schema: {type: boolean, default: false}}
        - {name: from, in: query, description: The first offset of a history in one partition., schema: {type: integer, format: int64, minimum: 0}}
        - {name: fromVersion, in: query, description: The first version of a history., schema: {type: integer, format: int64, minimum: 0}}
        - {name: cursor, in: query, description: The `cursor` of the previous response., schema: {type: string}}
        - $ref: "#/components/parameters/limit"
        - {name: truncateBytes, in: query, description: "The most bytes to return of each key, value and header.", schema: {type: integer, minimum: 0}}
        - $ref: "#/components/parameters/recordsDecode"
      responses:
        "200":
          description: The key's records.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/KeyRecords"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/key-index:
    get:
      tags: [Records]
      operationId: getKeyIndex
      summary: Show the key index of each partition's leader
      parameters:
        - $ref: "#/components/parameters/topic"
      responses:
        "200":
          description: The indexes.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/KeyIndex"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/records:
    get:
      tags: [Records]
      operationId: readTopic
      summary: Read, tail or search the records of all partitions
      description: >-
        Give at most one of `from`, `last`, `timestamp` and `cursor`. Each response is merged by
        time, oldest first, and each partition's records are in offset order. To continue, repeat
        the request with `cursor` in place of the start. A partition whose leader is down is listed
        in `unavailable` and keeps its position.
      parameters:
        - $ref: "#/components/parameters/topic"
        - name: from
          in: query
          description: Where to start in each partition.
          schema: {type: string, enum: [earliest, latest], default: earliest}
        - name: cursor
          in: query
          description: The `cursor` of the previous response.
          schema: {type: string}
        - name: before
          in: query
          description: With `last`, the `older.before` of the previous response, to page backward.
          schema: {type: string}
        - name: partitions
          in: query
          description: >-
            A range of at most 1000 partitions, such as `0-999`. Required if the topic has more.
            A cursor keeps its range.
          schema: {type: string}
        - $ref: "#/components/parameters/recordsLast"
        - $ref: "#/components/parameters/recordsTimestamp"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/recordsMaxBytes"
        - $ref: "#/components/parameters/recordsTruncateBytes"
        - $ref: "#/components/parameters/recordsWaitMillis"
        - $ref: "#/components/parameters/recordsSearch"
        - $ref: "#/components/parameters/recordsKey"
        - $ref: "#/components/parameters/recordsHeader"
        - $ref: "#/components/parameters/recordsField"
        - $ref: "#/components/parameters/recordsIgnoreCase"
        - $ref: "#/components/parameters/recordsScanBytes"
        - $ref: "#/components/parameters/recordsDecode"
        - $ref: "#/components/parameters/recordsIsolation"
      responses:
        "200":
          description: Records, and the position after them.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TopicRecords"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Records]
      operationId: produce
      summary: Produce records
      description: >-
        A JSON body lists records. A body of any other media type is the value of one record.
        Nothing is written unless all records are valid. The records of one partition form one
        batch, which is written whole or not at all. If a batch is not known to be written, the
        response is a problem with the member `records`, a list of `ProducedRecord`. Its status is
        503 or 507 if nothing was written, 504 if an outcome is unknown, and otherwise 409.
      parameters:
        - $ref: "#/components/parameters/topic"
        - name: key
          in: query
          description: The key for a body that is not JSON.
          schema: {type: string}
        - name: partition
          in: query
          description: The partition for a body that is not JSON.
          schema: {type: integer, minimum: 0}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ProduceRequest"}
          "*/*":
            schema: {type: string, format: binary}
      responses:
        "200":
          description: All records are written.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ProduceResult"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/replay:
    post:
      tags: [Records]
      operationId: replayDeadLetters
      summary: Send dead letters back to their topics and partitions
      description: >-
        One request handles up to 1000 letters; repeat it with `cursor` until that is null. A letter
        that any earlier replay has sent is left out. Needs feature level 12.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/recordsSearch"
        - $ref: "#/components/parameters/recordsKey"
        - $ref: "#/components/parameters/recordsHeader"
        - $ref: "#/components/parameters/recordsField"
        - $ref: "#/components/parameters/recordsIgnoreCase"
        - {name: cursor, in: query, description: The `cursor` of the previous response., schema: {type: string}}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: What this request has sent, or would.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ReplayStep"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}/records:
    get:
      tags: [Records]
      operationId: readPartition
      summary: Read, tail or search the records of a partition
      description: >-
        Give at most one of `from`, `last` and `timestamp`. To continue, repeat the request with
        `from` set to `nextOffset`. An offset outside the log gets the problem
        `offset-out-of-range` (416), with the members `logStartOffset` and `highWatermark`.
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - name: from
          in: query
          description: An offset, `earliest` or `latest`.
          schema: {type: string, default: earliest}
        - $ref: "#/components/parameters/recordsLast"
        - name: before
          in: query
          description: >-
            With `last`, return the records before this offset instead of the newest, to page
            backward. Cannot be combined with `waitMillis`.
          schema: {type: integer, format: int64, minimum: 0}
        - $ref: "#/components/parameters/recordsTimestamp"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/recordsMaxBytes"
        - $ref: "#/components/parameters/recordsTruncateBytes"
        - $ref: "#/components/parameters/recordsWaitMillis"
        - $ref: "#/components/parameters/recordsSearch"
        - $ref: "#/components/parameters/recordsKey"
        - $ref: "#/components/parameters/recordsHeader"
        - $ref: "#/components/parameters/recordsField"
        - $ref: "#/components/parameters/recordsIgnoreCase"
        - $ref: "#/components/parameters/recordsScanBytes"
        - $ref: "#/components/parameters/recordsDecode"
        - $ref: "#/components/parameters/recordsIsolation"
      responses:
        "200":
          description: Records in offset order, and the position after them.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartitionRecords"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Records]
      operationId: deleteRecords
      summary: Delete the records before an offset
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - name: before
          in: query
          required: true
          description: The first offset to keep, or `latest` to delete all records.
          schema: {type: string}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: What was deleted, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeletedRecords"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/topics/{topic}/partitions/{partition}/records/{offset}/value:
    get:
      tags: [Records]
      operationId: downloadValue
      summary: Download the whole value of a record
      description: >-
        A transaction marker is not a record (404). With `read_committed` an aborted record is none
        either, and one at or beyond the last stable offset gets the problem `unstable-record` (409).
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/partition"
        - {name: offset, in: path, required: true, schema: {type: integer, format: int64, minimum: 0}}
        - $ref: "#/components/parameters/recordsIsolation"
      responses:
        "200":
          description: The value, as an attachment.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        "204":
          description: The value is null.
        default: {$ref: "#/components/responses/Problem"}

  # Groups

  /v1/groups:
    get:
      tags: [Groups]
      operationId: listGroups
      summary: List the consumer groups and share groups with their lag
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
        by topic and partition. For a share group it also lists the records that block their key.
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
      description: >-
        Refused with 409 while a member subscribes to the topic. A share group must have no members,
        and takes no `partition`.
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

  /v1/groups/{group}/obstacles:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/groupId"
    get:
      tags: [Groups]
      operationId: getGroupObstacles
      summary: Find why a group does not advance, or is about to lose records
      responses:
        "200":
          description: The causes that were found.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupObstacles"}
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
        created. Refused with 409, also in a dry run, while the group has members. A share group
        forgets its finished records and delivery counts in the selected partitions.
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

  /v1/groups/{group}/config:
    parameters:
      - $ref: "#/components/parameters/group"
      - $ref: "#/components/parameters/groupId"
    get:
      tags: [Groups]
      operationId: getGroupConfig
      summary: List all settings of a group, which need not exist
      responses:
        "200":
          description: The settings.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GroupConfig"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Groups]
      operationId: alterGroupConfig
      summary: Change a group's settings, all or none
      description: The group need not exist.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GroupConfigChange"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  # Statistics

  /v1/statistics:
    get:
      tags: [Cluster]
      operationId: getStatistics
      summary: Get the counters and gauges of every node
      description: >-
        Counters start at zero when a node starts. To get a rate, subtract two answers for the same
        node and divide by the difference of its `timestamp`; skip a node whose `startTime` has
        changed or that is unavailable in either answer, and add up the rates of the nodes. Sizes are
        refreshed every `floe.metrics.refresh-interval`.
      parameters:
        - name: topics
          in: query
          description: Up to 100 topic names, separated by commas. Unknown topics are left out.
          schema: {type: string}
        - name: node
          in: query
          description: Report only this node.
          schema: {type: integer, minimum: 0}
      responses:
        "200":
          description: One entry for each registered node, ordered by id.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Statistics"}
        default: {$ref: "#/components/responses/Problem"}

  # Transactions

  /v1/transactions:
    get:
      tags: [Transactions]
      operationId: listTransactions
      summary: List the transactional ids
      description: Fails with 503 if a transaction coordinator does not answer.
      parameters:
        - {name: search, in: query, description: "A part of the id, in any case.", schema: {type: string}}
        - {name: state, in: query, description: Only ids in this state., schema: {$ref: "#/components/schemas/TransactionState"}}
        - {name: open, in: query, description: Only ids whose transaction has begun and is not complete., schema: {type: boolean, default: false}}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of ids, in order.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TransactionPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/transactions/{transaction}:
    get:
      tags: [Transactions]
      operationId: getTransaction
      summary: Describe a transactional id and its open transaction
      parameters:
        - name: transaction
          in: path
          required: true
          description: The transactional id, percent-encoded; or `-` with the parameter `id`.
          schema: {type: string}
        - name: id
          in: query
          description: The transactional id, if the path has `-` in its place. Also works for `.` and `..`.
          schema: {type: string}
      responses:
        "200":
          description: The id.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Transaction"}
        default: {$ref: "#/components/responses/Problem"}

  # Schemas

  /v1/subjects:
    get:
      tags: [Schemas]
      operationId: listSubjects
      summary: List the subjects of the schema registry
      description: Confluent's API, which also changes them, is under `/registry`.
      parameters:
        - {name: search, in: query, description: "A part of the name, in any case.", schema: {type: string}}
        - {name: deleted, in: query, description: Include soft-deleted subjects., schema: {type: boolean, default: false}}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of subjects, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubjectPage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/subjects/{subject}:
    get:
      tags: [Schemas]
      operationId: getSubject
      summary: Describe a subject and its versions
      parameters:
        - {name: subject, in: path, required: true, description: "The subject, percent-encoded.", schema: {type: string}}
      responses:
        "200":
          description: The subject, including its soft-deleted versions.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subject"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/subjects/{subject}/skeleton:
    get:
      tags: [Schemas]
      operationId: getSubjectSkeleton
      summary: Get a value of the latest version with a placeholder in each field
      parameters:
        - {name: subject, in: path, required: true, description: "The subject, percent-encoded.", schema: {type: string}}
      responses:
        "200":
          description: The skeleton.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SchemaSkeleton"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/subjects/{subject}/versions:
    post:
      tags: [Schemas]
      operationId: registerSchema
      summary: Register a schema, or check its compatibility in a dry run
      description: A schema with references is given as the body of a request to `/registry`.
      parameters:
        - {name: subject, in: path, required: true, description: "The subject, percent-encoded.", schema: {type: string}}
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [format, schema]
              additionalProperties: false
              properties:
                format: {type: string, enum: [AVRO, PROTOBUF, JSON]}
                schema: {type: string}
      responses:
        "200":
          description: The version, or the result of the check.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SchemaRegistration"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/subjects/{subject}/versions/{version}:
    get:
      tags: [Schemas]
      operationId: getSubjectVersion
      summary: Get a version with its schema
      parameters:
        - {name: subject, in: path, required: true, description: "The subject, percent-encoded.", schema: {type: string}}
        - {name: version, in: path, required: true, schema: {type: integer, minimum: 1}}
      responses:
        "200":
          description: The version.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SchemaVersion"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/schema-ids:
    get:
      tags: [Schemas]
      operationId: listSchemaIds
      summary: List every schema id that has been used, for an import
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of ids, in order.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SchemaIdPage"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Schemas]
      operationId: skipSchemaIds
      summary: Make new schemas get ids from a number on
      description: The next id never falls. Needs feature level 9.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [nextId]
              properties:
                nextId: {type: integer, minimum: 1, maximum: 2000000001}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  # Security

  /v1/session:
    get:
      tags: [Security]
      operationId: getSession
      summary: Say who the caller is, and what it may do
      responses:
        "200":
          description: The caller.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Session"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Security]
      operationId: logIn
      summary: Open a session
      description: >-
        For browsers. The session is known only to the answering node.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Login"}
      responses:
        "200":
          description: The session is open.
          headers:
            Set-Cookie: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Session"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Security]
      operationId: logOut
      summary: End the session of this request
      responses:
        "204":
          description: The session has ended.
          headers:
            Set-Cookie: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/users:
    get:
      tags: [Security]
      operationId: listUsers
      summary: List the users who have a password
      parameters:
        - {name: search, in: query, description: Only names with this text., schema: {type: string}}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The users, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/UserPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Security]
      operationId: createUser
      summary: Create a user
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewUser"}
      responses:
        "200":
          description: A dry run.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "201":
          description: The user is created.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/users/{user}:
    get:
      tags: [Security]
      operationId: getUser
      summary: Describe a user
      parameters:
        - $ref: "#/components/parameters/user"
      responses:
        "200":
          description: The user.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Security]
      operationId: deleteUser
      summary: Delete a user
      description: >-
        Ends the user's sessions and connections. ACLs and quotas remain.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/users/{user}/password:
    put:
      tags: [Security]
      operationId: setPassword
      summary: Change a user's password
      description: >-
        Ends the user's sessions.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewPassword"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/acls:
    get:
      tags: [Security]
      operationId: listAcls
      summary: List ACLs
      parameters:
        - $ref: "#/components/parameters/aclPrincipal"
        - $ref: "#/components/parameters/aclResourceType"
        - $ref: "#/components/parameters/aclResourceName"
        - $ref: "#/components/parameters/aclPatternType"
        - $ref: "#/components/parameters/aclOperation"
        - $ref: "#/components/parameters/aclPermission"
        - $ref: "#/components/parameters/aclHost"
        - {name: search, in: query, description: Only principals or names with this text., schema: {type: string}}
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The matching ACLs, by principal.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AclPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Security]
      operationId: createAcls
      summary: Add ACLs, all or none
      description: >-
        An ACL that exists is no error.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewAcls"}
      responses:
        "200":
          description: The ACLs are in place, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AclChange"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Security]
      operationId: deleteAcls
      summary: Delete the matching ACLs
      description: >-
        `principal` or `resourceType` is required. An absent parameter matches anything.
      parameters:
        - $ref: "#/components/parameters/aclPrincipal"
        - $ref: "#/components/parameters/aclResourceType"
        - $ref: "#/components/parameters/aclResourceName"
        - $ref: "#/components/parameters/aclPatternType"
        - $ref: "#/components/parameters/aclOperation"
        - $ref: "#/components/parameters/aclPermission"
        - $ref: "#/components/parameters/aclHost"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The ACLs that are deleted, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AclChange"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/quotas:
    get:
      tags: [Security]
      operationId: listQuotas
      summary: List quotas
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The quotas.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/QuotaPage"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Security]
      operationId: alterQuota
      summary: Set or remove limits of one quota
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/QuotaChange"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Security]
      operationId: deleteQuota
      summary: Remove all limits of one quota
      description: >-
        The parameters name exactly one quota. An empty value names the default.
      parameters:
        - {name: user, in: query, description: The user., schema: {type: string}}
        - {name: clientId, in: query, description: The client id., schema: {type: string}}
        - {name: ip, in: query, description: The IP address., schema: {type: string}}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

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

  # Mirrors

  /v1/mirrors:
    get:
      tags: [Mirrors]
      operationId: listMirrors
      summary: List the mirrors
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The mirrors, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      tags: [Mirrors]
      operationId: createMirror
      summary: Start to copy the topics of another cluster at their offsets
      description: >-
        The status is 502 if the source cannot be reached, refuses the login or denies a right.
      parameters:
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewMirror"}
      responses:
        "200":
          description: What it would copy.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorPlan"}
        "201":
          description: What it copies.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorPlan"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}:
    get:
      tags: [Mirrors]
      operationId: getMirror
      summary: Get a mirror's state and lag
      parameters:
        - $ref: "#/components/parameters/mirror"
      responses:
        "200":
          description: The mirror, as the leaders of its partitions report it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Mirror"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      tags: [Mirrors]
      operationId: alterMirror
      summary: Change what a mirror copies, or how it connects
      description: >-
        A missing field stays as it is. Topics that no longer match stay mirrored.
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorChange"}
      responses:
        "200":
          description: What it copies, or would.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorPlan"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Mirrors]
      operationId: deleteMirror
      summary: Delete a mirror whose topics are promoted or deleted
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/pause:
    post:
      tags: [Mirrors]
      operationId: pauseMirror
      summary: Stop copying
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorTopics"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/resume:
    post:
      tags: [Mirrors]
      operationId: resumeMirror
      summary: Continue with paused and failed topics
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorTopics"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/promote:
    post:
      tags: [Mirrors]
      operationId: promoteMirror
      summary: Make topics writable once nothing uses their source
      description: >-
        Makes one attempt, which takes at least five seconds if it succeeds. Repeat it while
        `promoted` is false and `retriable` is true.
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorTopics"}
      responses:
        "200":
          description: Whether the topics are promoted, or what keeps them from it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cutover"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/failover:
    post:
      tags: [Mirrors]
      operationId: failOverMirror
      summary: Make topics writable without contacting their source
      description: >-
        Whatever was not copied is lost.
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorTopics"}
      responses:
        "200":
          description: What was last known of the topics.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cutover"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/verifications:
    post:
      tags: [Mirrors]
      operationId: verifyMirror
      summary: Compare records, settings, group offsets and ACLs with the source
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MirrorTopics"}
      responses:
        "200":
          description: It would start.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: It has started on this node.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorVerification"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mirrors/{mirror}/verifications/{run}:
    get:
      tags: [Mirrors]
      operationId: getMirrorVerification
      summary: Get the progress or the result of a verification
      parameters:
        - $ref: "#/components/parameters/mirror"
        - $ref: "#/components/parameters/run"
      responses:
        "200":
          description: The verification.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MirrorVerification"}
        default: {$ref: "#/components/responses/Problem"}

  # Schedules

  /v1/schedules:
    get:
      tags: [Schedules]
      operationId: listSchedules
      summary: List the schedule topics
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: A page of schedule topics, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SchedulePage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/schedules/{topic}:
    get:
      tags: [Schedules]
      operationId: getSchedule
      summary: Show what a schedule topic has yet to deliver
      parameters:
        - $ref: "#/components/parameters/topic"
      responses:
        "200":
          description: The schedule topic.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Schedule"}
        default: {$ref: "#/components/responses/Problem"}

  # Tables

  /v1/tables:
    get:
      tags: [Tables]
      operationId: listTables
      summary: List the Iceberg tables
      parameters:
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The tables whose topics the caller may describe, by name.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TablePage"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tables/{table}:
    get:
      tags: [Tables]
      operationId: getTable
      summary: Get a table's state, lag and columns
      parameters:
        - $ref: "#/components/parameters/table"
      responses:
        "200":
          description: The table, as its worker reports it.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Table"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      tags: [Tables]
      operationId: dropTable
      summary: Drop a table whose topic is deleted or has `floe.table=off`
      description: >-
        Its state is `dropping` until its files are deleted.
      parameters:
        - $ref: "#/components/parameters/table"
        - name: keepFiles
          in: query
          description: Keep its files, and its entry in an external catalog.
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tables/{table}/flush:
    post:
      tags: [Tables]
      operationId: flushTable
      summary: Start a commit without waiting for the interval
      description: >-
        The table has all earlier records once it has `contents`, and each `offset` has reached the
        `endOffset` of this response. Repeat the request if its `worker` changes.
      parameters:
        - $ref: "#/components/parameters/table"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: It would start.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: It is requested.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Table"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tables/{table}/resume:
    post:
      tags: [Tables]
      operationId: resumeTable
      summary: Continue a stopped table
      description: >-
        Without `acceptLoss`, the status is 409 while the cause lasts.
      parameters:
        - $ref: "#/components/parameters/table"
        - $ref: "#/components/parameters/dryRun"
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TableResumption"}
      responses:
        "200":
          description: The change is made, or would be.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tables/{table}/verifications:
    post:
      tags: [Tables]
      operationId: verifyTable
      summary: Compare the table with the records that its topic still has
      parameters:
        - $ref: "#/components/parameters/table"
        - $ref: "#/components/parameters/dryRun"
      responses:
        "200":
          description: It would start.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Change"}
        "202":
          description: It has started on this node.
          headers:
            Location: {schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TableVerification"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/tables/{table}/verifications/{run}:
    get:
      tags: [Tables]
      operationId: getTableVerification
      summary: Get the progress or the result of a verification
      parameters:
        - $ref: "#/components/parameters/table"
        - $ref: "#/components/parameters/run"
      responses:
        "200":
          description: The verification.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TableVerification"}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    password: {type: http, scheme: basic, description: Only over TLS.}
    token: {type: http, scheme: bearer, bearerFormat: JWT}
    session:
      type: apiKey
      in: cookie
      name: __Host-floe-1-9640
      description: Set by `POST /v1/session`. The name ends with the node's id and the port.

  parameters:
    user: {name: user, in: path, required: true, schema: {type: string}}
    aclPrincipal: {name: principal, in: query, schema: {type: string, example: "User:alice"}}
    aclResourceType: {name: resourceType, in: query, schema: {$ref: "#/components/schemas/AclResourceType"}}
    aclResourceName: {name: resourceName, in: query, schema: {type: string}}
    aclPatternType:
      name: patternType
      in: query
      description: "`match` selects the ACLs that apply to `resourceName`, with wildcards and prefixes."
      schema: {type: string, enum: [literal, prefixed, match]}
    aclOperation: {name: operation, in: query, schema: {$ref: "#/components/schemas/AclOperation"}}
    aclPermission: {name: permission, in: query, schema: {type: string, enum: [allow, deny]}}
    aclHost: {name: host, in: query, schema: {type: string}}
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
    recordsLast:
      name: last
      in: query
      description: >-
        Return the newest records, this many or as many as fit in `maxBytes`, and continue at
        the end, or backward with `older`. Cannot be combined with `limit`. With a filter, it
        searches backward, and cannot be combined with `waitMillis`.
      schema: {type: integer, minimum: 1, maximum: 1000}
    recordsTimestamp:
      name: timestamp
      in: query
      description: Start at the first record with this timestamp or a later one.
      schema: {type: integer, format: int64, minimum: 0}
    recordsMaxBytes:
      name: maxBytes
      in: query
      description: >-
        The most bytes of keys, values and headers to return, before encoding. A first record
        that is larger is truncated to this size.
      schema: {type: integer, minimum: 1024, maximum: 4194304, default: 2097152}
    recordsTruncateBytes:
      name: truncateBytes
      in: query
      description: Return at most this many bytes of each key and value, including those of headers.
      schema: {type: integer, minimum: 0, maximum: 4194304}
    recordsWaitMillis:
      name: waitMillis
      in: query
      description: At the end of the log, wait this long for a record.
      schema: {type: integer, minimum: 0, maximum: 30000, default: 0}
    recordsSearch:
      name: search
      in: query
      description: >-
        Return only records with this text in their key, value or headers. A record must also meet
        `key`, `header` and `field`. A search with any of these stops after `scanBytes` or about a
        second; continue it until `atEnd`, or backward while there is `older`.
      schema: {type: string, minLength: 1, maxLength: 256}
    recordsIsolation:
      name: isolation
      in: query
      description: >-
        `read_committed` skips the records of aborted transactions and ends at the last stable
        offset, also for `latest` and `last`. `read_uncommitted` ends at the high watermark.
      schema: {type: string, enum: [read_committed, read_uncommitted], default: read_committed}
    recordsDecode:
      name: decode
      in: query
      description: Also decode keys and values with their registered schemas, and search that JSON.
      schema: {type: boolean, default: false}
    recordsKey:
      name: key
      in: query
      description: The whole key, or its decoded JSON. Case always matters.
      schema: {type: string, maxLength: 1024}
    recordsHeader:
      name: header
      in: query
      description: "`NAME=VALUE`, or `NAME` for any value."
      schema: {type: array, maxItems: 8, items: {type: string, maxLength: 1024}}
    recordsField:
      name: field
      in: query
      description: "`PATH=VALUE` in the JSON or decoded value, such as `items.sku=A7`, or `PATH` for any value."
      schema: {type: array, maxItems: 8, items: {type: string, maxLength: 1024}}
    recordsIgnoreCase:
      name: ignoreCase
      in: query
      description: Applies to `search`, `header` and `field`.
      schema: {type: boolean, default: false}
    recordsScanBytes:
      name: scanBytes
      in: query
      description: A search starts no further batch after this many uncompressed bytes.
      schema: {type: integer, minimum: 1, maximum: 1073741824, default: 67108864}
    table: {name: table, in: path, required: true, description: The name of its topic., schema: {type: string}}
    mirror: {name: mirror, in: path, required: true, schema: {type: string}}
    run: {name: run, in: path, required: true, schema: {type: string}}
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
        logStartOffset: {type: integer, format: int64, description: For an offset outside the log.}
        highWatermark: {type: integer, format: int64, description: For an offset outside the log.}
        loginMethods:
          type: array
          description: With status 401, how a client can log in.
          items: {type: string, enum: [password, token, certificate]}
        retryAfterMillis: {type: integer, format: int64, description: "With status 429, how long to wait."}
        errorCode: {type: integer, description: "For a schema, the code that `/registry` would give."}
        records:
          type: array
          description: What became of each record that was to be produced.
          items: {$ref: "#/components/schemas/ProducedRecord"}

    # Cluster

    Change:
      description: The result of a change or of its dry run.
      type: object
      required: [dryRun, message]
      properties:
        dryRun: {type: boolean}
        message: {type: string, description: "What was done or would be done, for a person."}
        statusUrl: {type: string, description: Where to follow work that continues.}

    Cluster:
      type: object
      required:
        [id, node, version, featureLevel, metadataLeader, metadataTerm, nodes, liveNodes, topics,
         partitions, segments]
      properties:
        id: {type: string}
        node: {type: integer, description: The node that answers.}
        version: {type: string, description: The release that this node runs.}
        featureLevel: {type: integer}
        metadataLeader: {type: integer, nullable: true, description: "Null while there is none, or without `describe` on the cluster."}
        metadataTerm: {type: integer, format: int64, nullable: true}
        nodes: {type: integer}
        liveNodes: {type: integer}
        topics: {type: integer, description: "Those that the caller may see, including internal ones."}
        partitions: {type: integer}
        segments: {type: integer}

    Health:
      type: object
      required: [healthy, safeToStop, findings]
      properties:
        healthy: {type: boolean, description: No finding is an error or a warning.}
        safeToStop:
          type: array
          items: {type: integer}
          description: Nodes that can be stopped now, one at a time.
        findings:
          type: array
          items: {$ref: "#/components/schemas/Finding"}
          description: Worst first.

    Finding:
      type: object
      required: [severity, kind, nodes, partitionCount, partitions, what, advice]
      properties:
        severity: {type: string, enum: [ERROR, WARN, INFO]}
        kind: {type: string, example: NODE_DOWN}
        nodes: {type: array, items: {type: integer}}
        partitionCount: {type: integer}
        partitions:
          type: array
          items: {type: string}
          description: The first 100, as `topic-number`.
        what: {type: string}
        advice: {type: string}

    ClusterTraffic:
      type: object
      required: [nodes, topics]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [id, rack, since]
            properties:
              id: {type: integer}
              rack: {type: string, nullable: true}
              since:
                type: integer
                format: int64
                nullable: true
                description: When its counts began. Null if it did not answer.
        topics:
          type: array
          items:
            type: object
            required: [name, transit, bytes]
            properties:
              name: {type: string}
              transit: {type: string, enum: [direct, store]}
              bytes: {$ref: "#/components/schemas/RackBytes"}

    RackBytes:
      type: object
      required: [replication, repair, produce, fetch, producedWithoutRack, fetchedWithoutRack, throughStore]
      properties:
        replication: {type: integer, format: int64, description: From leaders to followers.}
        repair: {type: integer, format: int64, description: Stored batches that other nodes asked for.}
        produce: {type: integer, format: int64, description: From Kafka producers that name their rack.}
        fetch: {type: integer, format: int64, description: To Kafka consumers that name their rack.}
        producedWithoutRack: {type: integer, format: int64, description: "By other clients, which may have crossed."}
        fetchedWithoutRack: {type: integer, format: int64, description: "By other clients, which may have crossed."}
        throughStore: {type: integer, format: int64, description: Replicated through the object store instead.}

    Features:
      type: object
      required: [level, targetLevel, finalized, canFinalize, changes, topicsToCompact, nodes]
      properties:
        level: {type: integer}
        targetLevel:
          type: integer
          description: The highest level that the answering node supports.
        finalized: {type: boolean}
        canFinalize: {type: boolean}
        changes: {type: array, items: {type: string}, description: What finalizing would change.}
        topicsToCompact:
          type: array
          items: {type: string}
          description: The topics whose compaction finalizing would start.
        nodes: {type: array, items: {$ref: "#/components/schemas/NodeFeatures"}}

    NodeFeatures:
      type: object
      required: [node, lowestLevel, highestLevel, obstacle]
      properties:
        node: {type: integer}
        lowestLevel: {type: integer, nullable: true, description: Null if the node did not answer.}
        highestLevel: {type: integer, nullable: true}
        obstacle:
          type: string
          nullable: true
          description: Why it keeps the cluster from the target level.

    Finalization:
      type: object
      required: [level]
      properties:
        level: {type: integer, minimum: 1, description: "The `targetLevel` of the features."}

    Move:
      type: object
      required: [topic, partition, segment, kind, from, to, reason, state, problem]
      properties:
        topic: {type: string}
        partition: {type: integer}
        segment: {type: integer, format: int64}
        kind: {type: string, enum: [leader, replica]}
        from: {type: integer}
        to: {type: integer}
        reason: {type: string, enum: [draining, balance]}
        state: {type: string, enum: [planned, running, made, failed, skipped]}
        problem: {type: string, nullable: true, description: Why it failed.}

    MovePage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Move"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    RebalanceOptions:
      type: object
      properties:
        maxMoves: {type: integer, minimum: 1, description: Make only the first moves of the plan.}
        parallel:
          type: integer
          minimum: 1
          maximum: 1000
          default: 5
          description: Concurrent moves.
        timeoutSeconds:
          type: integer
          minimum: 1
          maximum: 3600
          default: 30
          description: For each move.

    Rebalance:
      type: object
      required: [id, statusUrl, state, total, made, failed, moves]
      properties:
        id: {type: string, nullable: true, description: Null in a dry run.}
        statusUrl: {type: string, nullable: true}
        state: {type: string, enum: [planned, running, done, cancelled]}
        total: {type: integer}
        made: {type: integer}
        failed: {type: integer}
        moves:
          type: array
          items: {$ref: "#/components/schemas/Move"}
          description: "At most 1,000: failed moves first, then in order."

    Reassignment:
      type: object
      required: [topic, partition, adding, removing]
      properties:
        topic: {type: string}
        partition: {type: integer}
        adding: {type: array, items: {type: integer}}
        removing: {type: array, items: {type: integer}}

    ReassignmentPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Reassignment"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    VerificationScope:
      type: object
      properties:
        topic: {type: string, description: All topics if absent.}

    Verification:
      type: object
      required: [id, statusUrl, done, sound, nodes]
      properties:
        id: {type: string}
        statusUrl: {type: string}
        done: {type: boolean, description: No node is still verifying.}
        sound:
          type: boolean
          nullable: true
          description: Every node finished and found nothing. Null until done.
        nodes: {type: array, items: {$ref: "#/components/schemas/NodeVerification"}}

    NodeVerification:
      type: object
      required:
        [node, state, problem, replicas, checkedReplicas, checkedBytes, openSegments, badReplicas,
         bad]
      properties:
        node: {type: integer}
        state: {type: string, enum: [running, done, unknown]}
        problem: {type: string, nullable: true, description: Why the state is unknown.}
        replicas: {type: integer, nullable: true, description: The replicas to verify.}
        checkedReplicas: {type: integer, nullable: true}
        checkedBytes: {type: integer, format: int64, nullable: true}
        openSegments:
          type: integer
          nullable: true
          description: Replicas of open segments, which are skipped.
        badReplicas: {type: integer, nullable: true}
        bad:
          type: array
          items: {$ref: "#/components/schemas/BadReplica"}
          description: At most 1,000.

    BadReplica:
      type: object
      required: [topic, partition, segment, baseOffset, endOffset, verdict, problem]
      properties:
        topic: {type: string}
        partition: {type: integer}
        segment: {type: integer, format: int64}
        baseOffset: {type: integer, format: int64}
        endOffset: {type: integer, format: int64}
        verdict: {type: string, enum: [damaged, differs, missing, unfinished, unknown]}
        problem: {type: string}

    Loss:
      type: object
      required: [topic, partition, sealedSegment, openSegment, offsets]
      properties:
        topic: {type: string}
        partition: {type: integer}
        sealedSegment:
          type: integer
          format: int64
          nullable: true
          description: The `segment` for `give-up`, if sealed segments are lost.
        openSegment:
          type: integer
          format: int64
          nullable: true
          description: The `segment` for `force-seal`, if that is needed.
        offsets: {type: array, items: {$ref: "#/components/schemas/OffsetsAtStake"}}

    LossPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Loss"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    OffsetsAtStake:
      type: object
      required: [fromOffset, toOffset, certain]
      properties:
        fromOffset: {type: integer, format: int64}
        toOffset:
          type: integer
          format: int64
          nullable: true
          description: Exclusive. Null for all offsets to the end of the log.
        certain:
          type: boolean
          description: False if the records that a live replica has are kept.

    # Nodes

    Node:
      type: object
      required:
        [id, live, rack, kafkaListeners, nativeAddress, dataAddress, role, metadataLagEntries,
         draining, drained, safeToStop, leaders, openReplicas, sealedReplicas]
      properties:
        id: {type: integer}
        live: {type: boolean}
        rack: {type: string, nullable: true}
        kafkaListeners:
          type: array
          items: {$ref: "#/components/schemas/KafkaListener"}
          description: The default listener first.
        nativeAddress: {type: string, nullable: true}
        dataAddress: {type: string, nullable: true}
        role:
          type: string
          enum: [leader, voter, observer, null]
          nullable: true
          description: Its part in the metadata quorum.
        metadataLagEntries:
          type: integer
          format: int64
          nullable: true
          description: Committed entries that it lacks. Null if the metadata leader does not answer.
        draining: {type: boolean}
        drained: {type: boolean, description: "It is draining, and nothing is left on it."}
        safeToStop: {type: boolean}
        leaders: {type: integer, description: Partitions that it leads.}
        openReplicas: {type: integer}
        sealedReplicas: {type: integer}

    KafkaListener:
      type: object
      required: [name, address]
      properties:
        name: {type: string}
        address: {type: string}

    NodePage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Node"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    # Topics

    Topic:
      type: object
      required:
        [name, id, internal, compacted, sparse, tiered, scheduled, keys, partitions, replicationFactor, replicas,
         configs, authorizedOperations]
      properties:
        name: {type: string}
        id: {type: string, nullable: true, description: Null in a dry run.}
        internal: {type: boolean}
        compacted: {type: boolean, description: Compaction applies to it.}
        tiered: {type: boolean, description: Its segments may be in the object store.}
        scheduled: {type: boolean, description: It is a schedule topic.}
        keys: {type: string, enum: ["off", indexed, versioned], description: Its `floe.keys`.}
        sparse:
          type: boolean
          description: >-
            It has been compacted, so offsets may have no record, and a difference of offsets is
            only an upper bound of a number of records.
        partitions: {type: integer}
        replicationFactor: {type: integer, description: As configured.}
        replicas:
          type: integer
          description: The replication factor, capped at the number of nodes.
        configs:
          type: object
          additionalProperties: {type: string}
          description: The settings that are set; empty without the right `describe_configs`.
        authorizedOperations: {$ref: "#/components/schemas/AuthorizedOperations"}

    TopicPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Topic"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    NewTopic:
      type: object
      required: [name]
      properties:
        name: {type: string}
        partitions: {type: integer, minimum: 1, maximum: 10000, default: 1}
        replicationFactor:
          type: integer
          minimum: 1
          maximum: 15
          description: The node's default if absent.
        configs:
          type: object
          additionalProperties: {type: string}
          description: By Kafka's names, in milliseconds and bytes.
        assignment:
          type: array
          items: {type: array, items: {type: integer, minimum: 0}}
          description: The preferred nodes of each partition, the leader first. Replaces the two numbers.

    TopicConfig:
      type: object
      required: [version, replicationFactor, configs]
      properties:
        version: {type: integer, format: int64, description: Changes with the topic's settings.}
        replicationFactor: {type: integer}
        configs:
          type: array
          items: {$ref: "#/components/schemas/TopicSetting"}
          description: By name.

    TopicSetting:
      type: object
      required: [name, value, defaultValue, set, source, type, allowed, hasEffect, description, note]
      properties:
        name: {type: string}
        value: {type: string}
        defaultValue: {type: string, description: The value if the topic does not set one.}
        set: {type: boolean, description: False if the default applies.}
        source:
          type: string
          enum: [topic, cluster, file, built_in]
          description: Where the value comes from. See `TopicDefault`.
        type: {type: string, enum: [boolean, int, long, double, string, list]}
        allowed: {type: array, items: {type: string}, description: Empty for numbers.}
        hasEffect:
          type: boolean
          description: False if it is accepted only for the sake of Kafka's tools.
        description: {type: string}
        note:
          type: string
          nullable: true
          description: Why the value does not apply as it is written.

    TopicConfigChange:
      type: object
      properties:
        configs:
          type: object
          additionalProperties: {type: string, nullable: true}
          description: Null restores a default. Other settings stay.
        replicationFactor: {type: integer, minimum: 1, maximum: 15}
        version:
          type: integer
          format: int64
          minimum: 0
          description: Refuse with 409 unless the topic has this version.

    TopicDefaults:
      type: object
      required: [configs]
      properties:
        configs:
          type: array
          items: {$ref: "#/components/schemas/TopicDefault"}
          description: By name.

    TopicDefault:
      type: object
      required: [name, brokerName, value, source, hasEffect, description, note]
      properties:
        name: {type: string, description: Of the topic setting., example: retention.ms}
        brokerName: {type: string, description: Kafka's name for the default., example: log.retention.ms}
        value: {type: string}
        source:
          type: string
          enum: [cluster, file, built_in]
          description: Set at run time, in the nodes' `floe.topic-defaults`, or nowhere.
        hasEffect:
          type: boolean
          description: False if it is accepted only for the sake of Kafka's tools.
        description: {type: string}
        note:
          type: string
          nullable: true
          description: Why the value does not apply as it is written.

    TopicDefaultsChange:
      type: object
      required: [configs]
      properties:
        configs:
          type: object
          additionalProperties: {type: string, nullable: true}
          description: >-
            By either name. Null restores the default from the configuration file, or else the
            built-in one. Other defaults stay.

    TopicDefaultsChanged:
      type: object
      required: [dryRun, message, affectedTopics, hiddenTopics]
      properties:
        dryRun: {type: boolean}
        message: {type: string, description: "What was done or would be done, for a person."}
        affectedTopics:
          type: array
          description: >-
            The topics that can remove or lose records earlier, or whose `cleanup.policy` changes.
          items:
            type: object
            required: [topic, effects]
            properties:
              topic: {type: string}
              effects:
                type: array
                items: {type: string, example: "retention.ms: 604800000 -> 86400000"}
        hiddenTopics:
          type: integer
          description: How many more are affected whose settings the caller may not read.

    MorePartitions:
      type: object
      required: [total]
      properties:
        total:
          type: integer
          minimum: 1
          maximum: 10000
          description: The new number of partitions.
        assignment:
          type: array
          items: {type: array, items: {type: integer, minimum: 0}}
          description: The preferred nodes of each new partition, the leader first.

    Assignment:
      type: object
      required: [partition, replicas, reassigning]
      properties:
        partition: {type: integer}
        replicas:
          type: array
          items: {type: integer}
          description: The preferred leader first. Empty for automatic placement.
        reassigning: {type: boolean}

    AssignmentPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Assignment"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    AssignmentChange:
      type: object
      required: [partitions]
      properties:
        partitions: {type: array, items: {$ref: "#/components/schemas/PreferredReplicas"}}
        replicationFactor:
          type: integer
          minimum: 1
          maximum: 15
          description: Changes it in the same step.

    PreferredReplicas:
      type: object
      required: [partition, replicas]
      properties:
        partition: {type: integer, minimum: 0}
        replicas:
          type: array
          items: {type: integer}
          description: The preferred leader first. Empty for automatic placement.

    PartitionSelection:
      type: object
      properties:
        partitions:
          type: array
          items: {type: integer}
          description: If absent, all partitions to which the operation applies.

    Tiering:
      type: object
      required:
        [clusterId, url, problem, topics, remoteSegments, remoteBytes, evictedBytes,
         backlogSegments, points, behind, lastSweepAt, pins, ancestors, retired, paused,
         untieredTopics, storeUnread, transitBytes]
      properties:
        clusterId: {type: string}
        url: {type: string, nullable: true, description: "Null if this node has no object store."}
        problem: {type: string, nullable: true, description: "Why this node cannot tier, or the worst of its findings about tiering."}
        topics: {type: integer, description: "How many are tiered."}
        remoteSegments: {type: integer, format: int64}
        remoteBytes: {type: integer, format: int64}
        evictedBytes: {type: integer, format: int64, description: "Bytes that only the object store has."}
        backlogSegments: {type: integer, format: int64}
        points: {type: array, items: {$ref: "#/components/schemas/RestorePoint"}, description: "Oldest first."}
        behind: {type: array, items: {type: string}, description: "Up to 100 partitions that the newest point has in part."}
        paused: {type: array, items: {type: string}, description: "Up to 100 tiered topics whose uploads are disabled. No point has their newer records."}
        untieredTopics: {type: integer, description: "How many topics have no records in any point, apart from internal ones."}
        storeUnread: {type: boolean, description: "The object store could not be read, so `pins` and `behind` are unknown."}
        transitBytes:
          type: object
          additionalProperties: {type: integer, format: int64}
          description: "What topics with `floe.transit=store` replicated from this node to other racks in the last minute: under `store`, or under the cause for going directly."
        lastSweepAt: {type: integer, format: int64, nullable: true, description: "When the last sweep began."}
        pins: {type: array, items: {type: string}, description: "The clusters for which objects are kept."}
        ancestors: {type: array, items: {type: string}, description: "The clusters that this one was restored from."}
        retired: {type: array, items: {type: string}}

    RestorePoint:
      type: object
      required:
        [number, takenAt, sizeBytes, partitionsBehind]
      properties:
        number: {type: integer, format: int64}
        takenAt: {type: integer, format: int64, description: "It has what was committed before."}
        sizeBytes: {type: integer}
        partitionsBehind: {type: integer}

    ObjectVerificationRequest:
      type: object
      properties:
        deep: {type: boolean, description: "Also download every object and verify its checksums."}

    ObjectVerification:
      type: object
      required:
        [startedAt, deep, running, objects, bytes, damaged, damage, restorePoints, otherDamage, problem]
      properties:
        startedAt: {type: integer, format: int64}
        deep: {type: boolean}
        running: {type: boolean}
        objects: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        damaged: {type: integer, format: int64}
        damage: {type: array, items: {$ref: "#/components/schemas/DamagedObject"}, description: "The first 100."}
        restorePoints: {type: integer, description: "How many retained restore points were read."}
        otherDamage: {type: array, items: {type: string}, description: "Missing or corrupt restore points and pins. They count in `damaged`."}
        problem: {type: string, nullable: true, description: "Why the run could not finish."}

    DamagedObject:
      type: object
      required:
        [topic, partition, baseOffset, endOffset, key, repairable, problem]
      properties:
        topic: {type: string}
        partition: {type: integer}
        baseOffset: {type: integer, format: int64}
        endOffset: {type: integer, format: int64}
        key: {type: string}
        repairable: {type: boolean, description: "Its segment still has replicas."}
        problem: {type: string}

    Tiers:
      type: object
      required:
        [tiered, remoteBytes, evictedBytes, backlogSegments, items, next, total]
      properties:
        tiered: {type: boolean}
        remoteBytes: {type: integer, format: int64}
        evictedBytes: {type: integer, format: int64}
        backlogSegments: {type: integer, format: int64}
        items: {type: array, items: {$ref: "#/components/schemas/PartitionTiers"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    PartitionTiers:
      type: object
      required:
        [partition, logStartOffset, localStartOffset, uploadedEndOffset, remoteSegments,
         remoteBytes, evictedBytes, backlogSegments]
      properties:
        partition: {type: integer}
        logStartOffset: {type: integer, format: int64}
        localStartOffset: {type: integer, format: int64, description: "Nothing is evicted from here on."}
        uploadedEndOffset: {type: integer, format: int64, description: "Everything below it is uploaded."}
        remoteSegments: {type: integer, format: int64}
        remoteBytes: {type: integer, format: int64}
        evictedBytes: {type: integer, format: int64}
        backlogSegments: {type: integer}

    Segment:
      type: object
      required:
        [partition, id, epoch, state, damaged, rewritten, tier, baseOffset, endOffset, writer,
         sealer, ackQuorum, sizeBytes, maxTimestamp, replicas]
      properties:
        partition: {type: integer}
        id: {type: integer, format: int64}
        epoch: {type: integer}
        state: {type: string, enum: [open, sealing, sealed]}
        damaged: {type: boolean, description: Some of its records cannot be read on any replica.}
        rewritten: {type: boolean, description: "Compaction wrote it, so offsets may have no record."}
        tier:
          type: string
          enum: [local, both, remote, archive]
          description: >-
            Whether it has replicas, an object or both. An archive stands for many remote segments.
        baseOffset: {type: integer, format: int64}
        endOffset:
          type: integer
          format: int64
          nullable: true
          description: Exclusive. Null until it is sealed.
        writer: {type: integer}
        sealer: {type: integer, nullable: true, description: Null unless it is sealing.}
        ackQuorum: {type: integer}
        sizeBytes:
          type: integer
          format: int64
          nullable: true
          description: Of its largest replica that answered.
        maxTimestamp:
          type: integer
          format: int64
          nullable: true
          description: Of its newest record.
        replicas: {type: array, items: {$ref: "#/components/schemas/SegmentReplica"}}

    SegmentReplica:
      type: object
      required: [node, status, lagging, sizeBytes]
      properties:
        node: {type: integer}
        status:
          type: string
          enum: [live, down, lost]
          description: A lost replica's disk was wiped, or its node was removed.
        lagging: {type: boolean, description: It is behind the writer of an open segment.}
        sizeBytes: {type: integer, format: int64, nullable: true}

    Gap:
      description: "Offsets without records, left by a forced seal or by giving up segments."
      type: object
      required: [partition, segment, fromOffset, toOffset, reason]
      properties:
        partition: {type: integer}
        segment:
          type: integer
          format: int64
          description: The segment that was sealed by force, or the last one given up.
        fromOffset: {type: integer, format: int64}
        toOffset: {type: integer, format: int64, description: Exclusive.}
        reason: {type: string}

    SegmentPage:
      type: object
      required: [items, next, total, gaps]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Segment"}}
        next: {type: string, nullable: true}
        total: {type: integer}
        gaps:
          type: array
          items: {$ref: "#/components/schemas/Gap"}
          description: All gaps of the partitions on this page.

    Compaction:
      description: The summary covers all selected partitions, not only those of the page.
      type: object
      required:
        [compacted, dirtyRatio, lastPassAt, queued, running, blocked, request, items, next, total]
      properties:
        compacted: {type: boolean, description: "If false, there are no items."}
        dirtyRatio: {type: number, nullable: true, description: The highest that is known.}
        lastPassAt:
          type: integer
          format: int64
          nullable: true
          description: When the latest pass finished, in milliseconds since 1970.
        queued: {type: integer, description: Partitions that wait for their turn.}
        running: {type: integer}
        blocked: {type: integer}
        request: {$ref: "#/components/schemas/CompactionRequestState"}
        items: {type: array, items: {$ref: "#/components/schemas/PartitionCompaction"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    CompactionRequestState:
      description: >-
        Null without the parameter `request`. `lost`: a leader does not know the request, usually
        because it is a new one; start again. `unknown`: a leader did not answer; ask again. The
        summary has the first of these states that a partition has.
      type: string
      nullable: true
      enum: [lost, pending, unknown, failed, ended, null]

    PartitionCompaction:
      type: object
      required:
        [partition, leader, state, cleanOffset, cleanBytes, dirtyBytes, dirtyRatio, progress,
         lastPass, problem, request]
      properties:
        partition: {type: integer}
        leader: {type: integer}
        state:
          type: string
          enum: [idle, queued, scanning, rewriting, blocked, unknown]
          description: "`unknown`: the leader did not answer, so the sizes and the ratio are null."
        cleanOffset:
          type: integer
          format: int64
          description: Below it, each key has at most one record.
        cleanBytes: {type: integer, format: int64, nullable: true}
        dirtyBytes:
          type: integer
          format: int64
          nullable: true
          description: Of the sealed segments above the clean offset that a pass may cover now.
        dirtyRatio: {type: number, nullable: true}
        progress: {type: number, nullable: true, description: "Of a running pass, from 0 to 1."}
        lastPass:
          type: object
          nullable: true
          required: [finishedAt, durationMillis, bytesBefore, bytesAfter]
          properties:
            finishedAt: {type: integer, format: int64, description: In milliseconds since 1970.}
            durationMillis: {type: integer, format: int64}
            bytesBefore: {type: integer, format: int64}
            bytesAfter: {type: integer, format: int64}
        problem: {type: string, nullable: true, description: Why a pass cannot go on.}
        request: {$ref: "#/components/schemas/CompactionRequestState"}

    PartitionMove:
      type: object
      required: [to]
      properties:
        to: {type: integer, minimum: 0, description: The node that gets the leader or the replica.}
        from:
          type: integer
          minimum: 0
          description: Moves this node's replica instead of the leader.
        segment:
          type: integer
          format: int64
          minimum: 1
          description: Refuse with 409 unless this is the open segment.

    ForceSeal:
      type: object
      properties:
        segment:
          type: integer
          format: int64
          minimum: 1
          description: The open segment. Required unless it is a dry run.
        reason:
          type: string
          maxLength: 1024
          description: Stored with the gap. Required unless it is a dry run.

    GiveUp:
      type: object
      required: [lostNodes]
      properties:
        lostNodes:
          type: array
          items: {type: integer}
          description: The nodes that never return. Wiped disks count without being named.
        segment:
          type: integer
          format: int64
          minimum: 1
          description: The newest segment to remove. Required unless it is a dry run.
        reason:
          type: string
          maxLength: 1024
          description: Stored with the gap. Required unless it is a dry run.

    AcceptedLoss:
      type: object
      required: [dryRun, message, segment, offsets]
      properties:
        dryRun: {type: boolean}
        message: {type: string}
        segment:
          type: integer
          format: int64
          description: The `segment` that the call requires.
        offsets: {type: array, items: {$ref: "#/components/schemas/OffsetsAtStake"}}
        statusUrl: {type: string}

    # Records

    Partition:
      type: object
      required: [partition, leader, epoch, replicas, logStartOffset, highWatermark, lastStableOffset,
                 records]
      properties:
        partition: {type: integer}
        leader: {type: integer, nullable: true, description: Null while a leader is being chosen.}
        epoch: {type: integer, description: The leader epoch.}
        replicas: {type: array, items: {type: integer}, description: The nodes of the last segment.}
        logStartOffset: {type: integer, format: int64}
        highWatermark: {type: integer, format: int64, nullable: true, description: Null if the leader does not answer.}
        records: {type: integer, format: int64, nullable: true, description: The offsets of the log that are in no gap.}
        lastStableOffset:
          type: integer
          format: int64
          nullable: true
          description: >-
            The first offset of the oldest open transaction, or else the high watermark. Null if the
            leader does not answer or does not know it yet.

    PartitionPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Partition"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    KeyRecords:
      type: object
      required: [items, cursor]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Record"}}
        cursor: {type: string, nullable: true, description: Continues the history; null at its end.}

    KeyIndex:
      type: object
      required: [partitions]
      properties:
        partitions:
          type: array
          items:
            type: object
            required: [partition, state, lagOffsets, runs, diskBytes, conflicts, problem]
            properties:
              partition: {type: integer}
              state:
                type: string
                enum: [ready, behind, copying, unknown]
                description: With `copying`, another node answers for older offsets. With `unknown`, the numbers are 0.
              lagOffsets: {type: integer, format: int64}
              runs: {type: integer, description: The files of the index.}
              diskBytes: {type: integer, format: int64}
              conflicts: {type: integer, format: int64, description: Batches that this node has refused for their versions.}
              problem: {type: string, nullable: true}

    Record:
      description: >-
        A key or value is text if it is valid UTF-8, and base64 otherwise. If it is null, so are its
        encoding and size. Sizes are those before truncation.
      type: object
      required:
        [partition, offset, timestamp, timestampType, compression, key, keyEncoding, keySizeBytes,
         keyTruncated, value, valueEncoding, valueSizeBytes, valueTruncated, headers, headerCount]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, nullable: true}
        timestampType: {type: string, enum: [create-time, log-append-time]}
        compression: {type: string, enum: [none, gzip, snappy, lz4, zstd]}
        version: {type: integer, format: int64, description: Only in a read by key of a versioned topic.}
        key: {type: string, nullable: true}
        keyEncoding: {type: string, nullable: true, enum: [text, base64, null]}
        keySizeBytes: {type: integer, nullable: true}
        keyTruncated: {type: boolean}
        value: {type: string, nullable: true}
        valueEncoding: {type: string, nullable: true, enum: [text, base64, null]}
        valueSizeBytes: {type: integer, nullable: true}
        valueTruncated: {type: boolean}
        headers: {type: array, items: {$ref: "#/components/schemas/RecordHeader"}}
        headerCount: {type: integer, description: More than are listed if the record exceeds `maxBytes`.}
        decodedKey: {$ref: "#/components/schemas/DecodedField"}
        decodedValue: {$ref: "#/components/schemas/DecodedField"}

    DecodedField:
      description: A key or value that is not null, if the read has `decode`.
      type: object
      required: [schemaId, json, truncated, error]
      properties:
        schemaId: {type: integer, nullable: true}
        json: {type: string, nullable: true, description: "JSON text, or null if it cannot be decoded."}
        truncated: {type: boolean}
        error: {type: string, nullable: true, description: Why it cannot be decoded.}

    RecordHeader:
      type: object
      required:
        [key, keyEncoding, keySizeBytes, keyTruncated, value, valueEncoding, valueSizeBytes, valueTruncated]
      properties:
        key: {type: string}
        keyEncoding: {type: string, enum: [text, base64]}
        keySizeBytes: {type: integer}
        keyTruncated: {type: boolean}
        value: {type: string, nullable: true}
        valueEncoding: {type: string, nullable: true, enum: [text, base64, null]}
        valueSizeBytes: {type: integer, nullable: true}
        valueTruncated: {type: boolean}

    SkippedOffsets:
      description: Offsets that the read passed without returning their records.
      type: object
      required: [partition, fromOffset, toOffset, reason, detail]
      properties:
        partition: {type: integer}
        fromOffset: {type: integer, format: int64}
        toOffset: {type: integer, format: int64, description: The first offset after the range.}
        reason: {type: string, enum: [gap, damaged, deleted, lost]}
        detail: {type: string}

    PartitionRecords:
      type: object
      required:
        [items, nextOffset, atEnd, logStartOffset, highWatermark, lastStableOffset, scannedRecords,
         scannedBytes, skipped, remainingRecords]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Record"}}
        nextOffset: {type: integer, format: int64}
        atEnd: {type: boolean, description: Whether `nextOffset` has reached the end for this isolation.}
        remainingRecords: {type: integer, format: int64, description: "Offsets from `nextOffset` to that end, without gaps."}
        logStartOffset: {type: integer, format: int64}
        highWatermark: {type: integer, format: int64}
        lastStableOffset: {type: integer, format: int64, nullable: true, description: Null with `read_uncommitted`.}
        scannedRecords: {type: integer, format: int64}
        scannedBytes: {type: integer, format: int64}
        skipped: {type: array, items: {$ref: "#/components/schemas/SkippedOffsets"}}
        older: {$ref: "#/components/schemas/OlderRecords"}

    OlderRecords:
      description: Present after `last`, unless the read has reached the start of the log.
      type: object
      required: [before, remainingRecords]
      properties:
        before: {type: string, description: The parameter that continues backward.}
        remainingRecords: {type: integer, format: int64, description: "Offsets before that, without gaps."}

    ScheduleState:
      type: string
      enum: [running, loading, waiting, failing, unknown, blocked]
      description: It is `unknown`, and the numbers are 0, if the leader does not answer.

    Schedule:
      type: object
      required: [topic, target, replacesByKey, state, pending, pendingExact, nextDueMillis, lateMillis, heldBytes, partitions]
      properties:
        topic: {type: string}
        target: {type: string}
        replacesByKey: {type: boolean}
        state: {$ref: "#/components/schemas/ScheduleState"}
        pending: {type: integer, format: int64}
        pendingExact: {type: boolean, description: False if `pending` is a lower bound.}
        nextDueMillis: {type: integer, format: int64, nullable: true}
        lateMillis: {type: integer, format: int64, description: For how long a pending record has been due.}
        heldBytes: {type: integer, format: int64, description: An estimate of what retention must keep.}
        partitions:
          type: array
          items:
            type: object
            required: [partition, state, problem, pending, pendingExact, next, lateMillis, heldFrom, heldBytes, unscannedOffsets]
            properties:
              partition: {type: integer}
              state: {$ref: "#/components/schemas/ScheduleState"}
              problem: {type: string, nullable: true}
              pending: {type: integer, format: int64}
              pendingExact: {type: boolean}
              next:
                type: array
                description: The earliest pending records, up to five.
                items:
                  type: object
                  required: [offset, dueMillis]
                  properties:
                    offset: {type: integer, format: int64}
                    dueMillis: {type: integer, format: int64}
              lateMillis: {type: integer, format: int64}
              heldFrom: {type: integer, format: int64, description: The first offset that retention must keep.}
              heldBytes: {type: integer, format: int64}
              unscannedOffsets: {type: integer, format: int64}

    SchedulePage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    ReplayStep:
      type: object
      required: [dryRun, targets, alreadyReplayed, skipped, problems, scannedRecords, cursor]
      properties:
        dryRun: {type: boolean}
        targets:
          type: array
          items:
            type: object
            required: [topic, records, compacted]
            properties:
              topic: {type: string}
              records: {type: integer, format: int64}
              compacted: {type: boolean, description: The records replace newer ones with their keys.}
        alreadyReplayed: {type: integer, format: int64}
        skipped: {type: integer, format: int64, description: Letters that cannot be replayed.}
        problems:
          type: array
          description: The first ten of them.
          items:
            type: object
            required: [partition, offset, reason]
            properties:
              partition: {type: integer}
              offset: {type: integer, format: int64}
              reason: {type: string}
        scannedRecords: {type: integer, format: int64}
        cursor: {type: string, nullable: true}

    GroupObstacles:
      type: object
      required: [group, obstacles]
      properties:
        group: {type: string}
        obstacles:
          type: array
          items:
            type: object
            required: [kind, topic, partitions, message]
            properties:
              kind:
                type: string
                enum: [NO_LEADER, NO_MEMBER, OPEN_TRANSACTION, NOT_COMMITTING, RETENTION_NEAR, RECORDS_DELETED, UNCHECKED]
              topic: {type: string}
              partitions: {type: array, items: {type: integer}}
              message: {type: string}

    SchemaSkeleton:
      type: object
      required: [id, version, json]
      properties:
        id: {type: integer}
        version: {type: integer}
        json: {type: string}

    SchemaRegistration:
      type: object
      required: [dryRun, incompatibilities, warnings, version, id]
      properties:
        dryRun: {type: boolean}
        incompatibilities: {type: array, description: Why a registration would be refused., items: {type: string}}
        warnings: {type: array, items: {type: string}}
        version: {type: integer, nullable: true, description: Null in a dry run.}
        id: {type: integer, nullable: true, description: Null in a dry run.}

    TopicRecords:
      type: object
      required: [items, cursor, atEnd, remainingRecords, scannedRecords, scannedBytes, skipped, unavailable]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Record"}}
        cursor: {type: string, description: Opaque and URL-safe.}
        atEnd: {type: boolean, description: Whether every available partition is read to its end.}
        remainingRecords: {type: integer, format: int64, description: "Offsets after the cursor in the available partitions, without gaps."}
        scannedRecords: {type: integer, format: int64}
        scannedBytes: {type: integer, format: int64}
        skipped: {type: array, items: {$ref: "#/components/schemas/SkippedOffsets"}}
        older: {$ref: "#/components/schemas/OlderRecords"}
        unavailable:
          type: array
          items:
            type: object
            required: [partition, detail]
            properties:
              partition: {type: integer}
              detail: {type: string}

    ProduceRequest:
      type: object
      required: [records]
      additionalProperties: false
      properties:
        records: {type: array, minItems: 1, maxItems: 10000, items: {$ref: "#/components/schemas/NewRecord"}}

    NewRecord:
      description: >-
        Without an encoding, a string is stored as UTF-8, null as null, and any other JSON value
        byte for byte as it is written. The encoding `json` also keeps a string's quotes, and stores
        null as `null`.
      type: object
      required: [value]
      additionalProperties: false
      properties:
        key: {description: Any JSON value.}
        keyEncoding: {$ref: "#/components/schemas/NewEncoding"}
        value: {description: Any JSON value.}
        valueEncoding: {$ref: "#/components/schemas/NewEncoding"}
        keySchemaId: {type: integer, minimum: 1, description: "Read the key as JSON, and encode it with this schema."}
        valueSchemaId: {type: integer, minimum: 1, description: The same for the value. Of Protobuf it takes the first message.}
        headers:
          type: array
          items:
            type: object
            required: [key, value]
            additionalProperties: false
            properties:
              key: {type: string}
              value: {description: Any JSON value.}
              valueEncoding: {$ref: "#/components/schemas/NewEncoding"}
        timestamp: {type: integer, format: int64, minimum: 0, description: The default is the node's clock.}
        partition:
          type: integer
          minimum: 0
          description: >-
            The default is the partition that Kafka's Java producer chooses for the key. The records
            without a key share one partition.

    NewEncoding: {type: string, enum: [text, base64, json]}

    ProduceResult:
      type: object
      required: [records]
      properties:
        records:
          type: array
          description: In the order of the request.
          items: {$ref: "#/components/schemas/ProducedRecord"}
        warnings: {type: array, description: Present if a timestamp is beyond the retention., items: {type: string}}

    ProducedRecord:
      type: object
      required: [partition, offset, timestamp, outcome, detail]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64, nullable: true}
        timestamp: {type: integer, format: int64, nullable: true}
        outcome: {type: string, enum: [written, refused, unknown]}
        detail: {type: string, nullable: true, description: Why it is not known to be written.}

    DeletedRecords:
      type: object
      required: [dryRun, deletedRecords, logStartOffset, highWatermark]
      properties:
        dryRun: {type: boolean}
        deletedRecords: {type: integer, format: int64, description: "The offsets by which the log start advances, without gaps."}
        logStartOffset: {type: integer, format: int64, description: After the deletion.}
        highWatermark: {type: integer, format: int64}

    # Groups

    TransactionState:
      type: string
      enum: [Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort]
    TransactionPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/TransactionSummary"}}
        next: {type: string, nullable: true}
        total: {type: integer}
    TransactionSummary:
      type: object
      required: [id, state, producerId, producerEpoch, timeoutMillis, ageSeconds]
      properties:
        id: {type: string}
        state: {$ref: "#/components/schemas/TransactionState"}
        producerId: {type: integer, format: int64}
        producerEpoch: {type: integer}
        timeoutMillis: {type: integer}
        ageSeconds: {type: number, nullable: true, description: Of the open transaction; null without one.}
    Transaction:
      type: object
      required: [id, state, producerId, producerEpoch, timeoutMillis, ageSeconds, partitions]
      properties:
        id: {type: string}
        state: {$ref: "#/components/schemas/TransactionState"}
        producerId: {type: integer, format: int64}
        producerEpoch: {type: integer}
        timeoutMillis: {type: integer}
        ageSeconds: {type: number, nullable: true, description: Of the open transaction; null without one.}
        partitions:
          type: array
          description: Those in which the transaction is not complete, of topics that the caller may describe.
          items:
            type: object
            required: [topic, partition]
            properties:
              topic: {type: string}
              partition: {type: integer}

    GroupState:
      type: string
      enum: [Empty, Stable, PreparingRebalance, CompletingRebalance, Assigning, Reconciling, NotReady, Dead]
    GroupType:
      type: string
      enum: [classic, consumer, streams, share]
    LagRecords:
      type: integer
      format: int64
      nullable: true
      description: >-
        The offsets between the committed offset and the end of the log. Without a committed offset,
        or with one below the log's start, they are counted from the start. A partition in which only
        transaction markers and aborted records are left counts 0. Null if the leader of a partition
        did not answer. A share group counts its unfinished records, and 0 in a partition where it has
        no start offset.
    LagSeconds:
      type: number
      nullable: true
      description: >-
        The age of the first record that is not committed, or of a share group's oldest unfinished
        record, in the partition where that is greatest; 0 without lag. Null if it is not known for a partition.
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
      required:
        [id, type, state, coordinator, assignor, lagRecords, lagSeconds, members, topics,
         authorizedOperations]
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
        authorizedOperations: {$ref: "#/components/schemas/AuthorizedOperations"}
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
              committedOffset: {type: integer, format: int64, nullable: true, description: "In a share group, its start offset."}
              startOffset: {type: integer, format: int64, nullable: true, description: The start of the log.}
              endOffset: {type: integer, format: int64, nullable: true}
              lagRecords: {$ref: "#/components/schemas/LagRecords"}
              lagSeconds: {$ref: "#/components/schemas/LagSeconds"}
              memberId: {type: string, nullable: true, description: Null in a share group.}
              queue: {$ref: "#/components/schemas/Queue"}
        next: {type: string, nullable: true}
        total: {type: integer}
    Queue:
      description: >-
        The records that a partition's leader tracks for a share group; absent in other groups. Each
        record is counted once, and the counts are null unless `state` is `active`.
      type: object
      required: [state, available, acquired, delayed, blocked, archiving, windowFull, problem, blockers]
      properties:
        state:
          type: string
          enum: [active, idle, unknown]
          description: "`idle` while no member reads the partition; `unknown` if its leader did not answer or has not loaded the group's state."
        available: {type: integer, nullable: true, description: A member could acquire them now.}
        acquired: {type: integer, nullable: true, description: A member holds their lock.}
        delayed: {type: integer, nullable: true, description: They wait for their retry backoff.}
        blocked: {type: integer, nullable: true, description: They wait for an earlier record with their key.}
        archiving: {type: integer, nullable: true, description: Their dead letter is not written yet.}
        windowFull: {type: boolean, description: True if no later record is read until one of these is finished.}
        problem: {type: string, nullable: true, description: Why the partition makes no progress.}
        blockers:
          type: array
          description: At most 10; first those that have failed, then those that block the most records.
          items: {$ref: "#/components/schemas/QueueBlocker"}
    QueueBlocker:
      description: The oldest unfinished record of a key for which later records wait.
      type: object
      required: [offset, key, keyEncoding, keyTruncated, state, deliveryCount, memberId, remainingSeconds, blockedRecords]
      properties:
        offset: {type: integer, format: int64}
        key: {type: string, nullable: true, description: "Null without READ on the topic, or if it could not be read."}
        keyEncoding: {type: string, nullable: true, description: "`text` if the key is UTF-8, else `base64`."}
        keyTruncated: {type: boolean, description: "True if the key has 256 bytes or more, of which these are the first."}
        state:
          type: string
          enum: [available, acquired, delayed, archiving, finished]
          description: A finished record blocks its key until that state is committed.
        deliveryCount: {type: integer}
        memberId: {type: string, nullable: true, description: The holder of its lock.}
        remainingSeconds: {type: number, nullable: true, description: Until its lock or its delay ends.}
        blockedRecords: {type: integer, description: The tracked records that wait for it.}
    GroupConfig:
      type: object
      required: [group, configs]
      properties:
        group: {type: string}
        configs:
          type: array
          description: By name.
          items:
            type: object
            required: [name, value, defaultValue, set, type, description]
            properties:
              name: {type: string}
              value: {type: string, nullable: true}
              defaultValue: {type: string, nullable: true, description: The value if the group does not set one.}
              set: {type: boolean, description: False if the default applies.}
              type: {type: string, description: "Kafka's name of the type in lower case, such as `int`."}
              description: {type: string}
    GroupConfigChange:
      type: object
      required: [configs]
      additionalProperties: false
      properties:
        configs:
          type: object
          additionalProperties: {type: string, nullable: true}
          description: Null restores a default. Other settings stay.
    GroupReset:
      description: Has either `to` or `offsets`.
      type: object
      additionalProperties: false
      properties:
        to:
          type: string
          enum: [earliest, latest, timestamp, offset, shift, group, file]
          description: All but the first two need the field of the same name.
        group: {type: string, description: The group whose offsets are copied.}
        file:
          type: string
          description: Lines of `TOPIC,PARTITION,OFFSET`, or the output of `floe group describe --json`.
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
        share:
          type: boolean
          default: false
          description: >-
            Create a share group if the group does not exist, and refuse a group of another type. An
            existing share group is reset without this field too.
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

    # Schemas

    SchemaFormat: {type: string, enum: [AVRO, PROTOBUF, JSON]}
    CompatibilityLevel:
      type: string
      enum: [NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FORWARD_TRANSITIVE, FULL, FULL_TRANSITIVE]
    SubjectPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/SubjectSummary"}}
        next: {type: string, nullable: true}
        total: {type: integer}
    SubjectSummary:
      description: A subject with its newest version, which is soft-deleted only if all are.
      type: object
      required: [name, format, version, id, versionCount, deleted, compatibility, ownMode]
      properties:
        name: {type: string}
        format: {$ref: "#/components/schemas/SchemaFormat"}
        version: {type: integer}
        id: {type: integer}
        versionCount: {type: integer, description: Without soft-deleted versions.}
        deleted: {type: boolean}
        compatibility: {$ref: "#/components/schemas/CompatibilityLevel"}
        ownMode: {type: string, nullable: true, enum: [READWRITE, READONLY, READONLY_OVERRIDE, IMPORT, null]}
    Subject:
      type: object
      required: [name, compatibility, mode, versions]
      properties:
        name: {type: string}
        compatibility: {$ref: "#/components/schemas/CompatibilityLevel"}
        mode: {type: string, enum: [READWRITE, READONLY, READONLY_OVERRIDE, IMPORT]}
        versions:
          type: array
          items:
            type: object
            required: [version, id, format, deleted]
            properties:
              version: {type: integer}
              id: {type: integer}
              format: {$ref: "#/components/schemas/SchemaFormat"}
              deleted: {type: boolean}
    SchemaVersion:
      type: object
      required: [version, id, format, deleted, schema, references, referencedBy]
      properties:
        version: {type: integer}
        id: {type: integer}
        format: {$ref: "#/components/schemas/SchemaFormat"}
        deleted: {type: boolean}
        schema: {type: string}
        references:
          type: array
          items:
            type: object
            required: [name, subject, version]
            properties:
              name: {type: string}
              subject: {type: string}
              version: {type: integer}
        referencedBy:
          type: array
          items:
            type: object
            required: [subject, version]
            properties:
              subject: {type: string}
              version: {type: integer}
    SchemaIdPage:
      type: object
      required: [items, next, total]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, fingerprint, sizeBytes, versions]
            properties:
              id: {type: integer}
              fingerprint: {type: string, description: Equal for equal schemas.}
              sizeBytes: {type: integer, format: int64, description: What counts against the registry's limit.}
              versions:
                description: Empty after a permanent deletion.
                type: array
                items:
                  type: object
                  required: [subject, version, deleted]
                  properties:
                    subject: {type: string}
                    version: {type: integer}
                    deleted: {type: boolean}
        next: {type: string, nullable: true}
        total: {type: integer}

    # Statistics

    Statistics:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items: {$ref: "#/components/schemas/NodeStatistics"}
    NodeStatistics:
      type: object
      required: [id, available, version, startTime, timestamp, inBytes, inRecords, outBytes,
        appends, appendSeconds, diskFreeBytes, diskSizeBytes, partitionsLed, connections, topics]
      properties:
        id: {type: integer}
        available:
          type: boolean
          description: If false, the node did not answer; `topics` is empty and the rest is null.
        version: {type: string, nullable: true}
        startTime: {type: integer, format: int64, nullable: true, description: When the counters began.}
        timestamp:
          type: integer
          format: int64
          nullable: true
          description: When the node read the values. It is `startTime` plus a monotonic duration.
        inBytes:
          type: integer
          format: int64
          nullable: true
          description: Bytes that the node appended as leader, including those of deleted topics.
        inRecords: {type: integer, format: int64, nullable: true}
        outBytes: {type: integer, format: int64, nullable: true, description: Bytes read for clients.}
        appends: {type: integer, format: int64, nullable: true, description: Batches acknowledged.}
        appendSeconds:
          type: number
          nullable: true
          description: >-
            The sum of their latencies. Its increase, divided by that of `appends`, is the mean
            latency.
        diskFreeBytes: {type: integer, format: int64, nullable: true}
        diskSizeBytes: {type: integer, format: int64, nullable: true}
        partitionsLed: {type: integer, nullable: true}
        connections:
          type: integer
          nullable: true
          description: Open connections of all listeners but HTTP.
        topics:
          type: array
          items: {$ref: "#/components/schemas/TopicStatistics"}
    TopicStatistics:
      description: >-
        One node's share of a topic. The counters start again at zero when the topic is re-created,
        which changes its `id`.
      type: object
      required: [name, id, inBytes, inRecords, outBytes, sizeBytes]
      properties:
        name: {type: string}
        id: {type: string}
        inBytes: {type: integer, format: int64}
        inRecords: {type: integer, format: int64}
        outBytes: {type: integer, format: int64}
        sizeBytes:
          type: integer
          format: int64
          nullable: true
          description: The size of this node's replicas; null until the first refresh.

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

    # Security

    Session:
      type: object
      required: [principal, loginMethod, canLogOut, authorization, clusterOperations, canCreateTopics]
      properties:
        principal: {type: string, example: "User:alice"}
        loginMethod: {type: string, enum: [password, token, certificate, none]}
        canLogOut: {type: boolean, description: The request belongs to a session.}
        authorization:
          type: string
          enum: ["off", log, enforce]
          description: What ACLs do on the answering node.
        clusterOperations: {$ref: "#/components/schemas/AuthorizedOperations"}
        canCreateTopics: {type: boolean, description: There is a name under which the caller may.}

    AuthorizedOperations:
      description: What the caller may do with the resource.
      type: array
      items: {$ref: "#/components/schemas/AclOperation"}

    Login:
      description: Either a user and a password, or a token.
      type: object
      properties:
        user: {type: string}
        password: {type: string, format: password}
        token: {type: string, format: password}

    User:
      type: object
      required: [name, credentials]
      properties:
        name: {type: string}
        credentials:
          type: array
          items:
            type: object
            required: [mechanism, iterations]
            properties:
              mechanism: {type: string, example: SCRAM-SHA-512}
              iterations: {type: integer}

    UserPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/User"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    NewUser:
      type: object
      required: [name, password]
      properties:
        name: {type: string}
        password: {type: string, format: password, minLength: 1, maxLength: 1024}

    NewPassword:
      type: object
      required: [password]
      properties:
        password: {type: string, format: password, minLength: 1, maxLength: 1024}

    AclOperation:
      type: string
      enum:
        [all, read, write, create, delete, alter, describe, cluster_action, describe_configs,
         alter_configs, idempotent_write, create_tokens, describe_tokens, two_phase_commit]

    AclResourceType:
      type: string
      enum: [topic, group, cluster, transactional_id, delegation_token, user]

    Acl:
      type: object
      required: [principal, resourceType, resourceName, patternType, operation, permission, host]
      properties:
        principal: {type: string, description: "`User:*` is every user.", example: "User:alice"}
        resourceType: {$ref: "#/components/schemas/AclResourceType"}
        resourceName: {type: string, description: "The literal `*` matches every name."}
        patternType: {type: string, enum: [literal, prefixed]}
        operation: {$ref: "#/components/schemas/AclOperation"}
        permission: {type: string, enum: [allow, deny]}
        host: {type: string, description: "The client's IP address, or `*`."}

    AclPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Acl"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    NewAcl:
      type: object
      required: [principal, resourceType, resourceName, operation]
      properties:
        principal: {type: string, example: "User:alice"}
        resourceType: {$ref: "#/components/schemas/AclResourceType"}
        resourceName: {type: string, description: "The name of the cluster is `kafka-cluster`."}
        patternType: {type: string, enum: [literal, prefixed], default: literal}
        operation: {$ref: "#/components/schemas/AclOperation"}
        permission: {type: string, enum: [allow, deny], default: allow}
        host: {type: string, default: "*"}

    NewAcls:
      type: object
      required: [acls]
      properties:
        acls: {type: array, minItems: 1, maxItems: 200, items: {$ref: "#/components/schemas/NewAcl"}}

    AclChange:
      type: object
      required: [dryRun, message, acls]
      properties:
        dryRun: {type: boolean}
        message: {type: string}
        acls: {type: array, items: {$ref: "#/components/schemas/Acl"}}

    Quota:
      description: >-
        The limits of a user, a client id, both together, or an IP address. An empty name is the
        default, which applies to each that has no quota of its own.
      type: object
      required: [user, clientId, ip, limits]
      properties:
        user: {type: string, nullable: true}
        clientId: {type: string, nullable: true}
        ip: {type: string, nullable: true}
        limits: {$ref: "#/components/schemas/QuotaLimits"}

    QuotaLimits:
      description: Rates per second and per node, by Kafka's names. In a change, null removes one.
      type: object
      properties:
        producer_byte_rate: {type: number, nullable: true}
        consumer_byte_rate: {type: number, nullable: true}
        controller_mutation_rate: {type: number, nullable: true, description: Partitions created or deleted.}
        connection_creation_rate: {type: number, nullable: true, description: Only for an IP address.}
        request_percentage: {type: number, nullable: true, description: "Time spent on Kafka requests, as a percentage of one thread."}

    QuotaPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Quota"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    QuotaChange:
      type: object
      required: [limits]
      properties:
        user: {type: string}
        clientId: {type: string}
        ip: {type: string}
        limits: {$ref: "#/components/schemas/QuotaLimits"}

    # Mirrors

    NewMirror:
      type: object
      required: [name, source, topics]
      properties:
        name: {type: string}
        source: {type: string, description: The source's bootstrap servers., example: "kafka-1:9092"}
        sourceProfile: {type: string, description: "A profile in `floe.mirror.profiles-dir`, without `.properties`; empty for none."}
        topics: {type: string, description: A regular expression that matches whole topic names.}
        exclude: {type: string, description: "A regular expression for topics to leave out; empty for none."}
        groups: {type: string, description: "A regular expression for the groups whose offsets are copied; all by default."}
        acls: {type: boolean, description: Whether ACLs are copied.}
        rateBytes: {type: integer, format: int64, minimum: 0, description: "The most bytes a second for the cluster; 0 for no limit."}

    MirrorChange:
      type: object
      properties:
        source: {type: string, description: The source's bootstrap servers., example: "kafka-1:9092"}
        sourceProfile: {type: string, description: "A profile in `floe.mirror.profiles-dir`, without `.properties`; empty for none."}
        topics: {type: string, description: A regular expression that matches whole topic names.}
        exclude: {type: string, description: "A regular expression for topics to leave out; empty for none."}
        groups: {type: string, description: "A regular expression for the groups whose offsets are copied; all by default."}
        acls: {type: boolean, description: Whether ACLs are copied.}
        rateBytes: {type: integer, format: int64, minimum: 0, description: "The most bytes a second for the cluster; 0 for no limit."}

    MirrorTopics:
      type: object
      properties:
        topics: {type: array, maxItems: 5000, items: {type: string}, description: "By default, all that are not promoted."}

    MirrorPlan:
      type: object
      required: [dryRun, sourceClusterId, topics, groups, acls, warnings]
      properties:
        dryRun: {type: boolean}
        sourceClusterId: {type: string}
        topics:
          type: array
          items:
            type: object
            required: [name, partitions, offsets, sizeBytes, problem, notCopied]
            properties:
              name: {type: string}
              partitions: {type: integer}
              offsets: {type: integer, format: int64, description: "Between the log starts and the ends, without the gaps of a restored source."}
              sizeBytes: {type: integer, format: int64, nullable: true, description: "Of one replica; null without Describe on the source cluster, and for a tiered topic."}
              problem: {type: string, nullable: true, description: Why it cannot be mirrored.}
              notCopied: {type: array, items: {type: string}, description: "Settings that Floe refuses or ignores."}
        groups: {type: array, items: {type: string}, description: "The groups with offsets in these topics."}
        acls: {type: integer, nullable: true, description: How many ACLs are copied.}
        warnings: {type: array, items: {type: string}}

    MirrorState: {type: string, enum: [mirroring, paused, failed, promoted]}

    Mirror:
      description: A lag is null while it is unknown for some partition.
      type: object
      required:
        [name, state, source, sourceProfile, sourceClusterId, topics, exclude, groups, acls,
         rateBytes, lagRecords, lagSeconds, contactAgeSeconds, problems, notCopied, clampedGroups,
         mirrorTopics]
      properties:
        name: {type: string}
        state: {$ref: "#/components/schemas/MirrorState"}
        source: {type: string}
        sourceProfile: {type: string, nullable: true}
        sourceClusterId: {type: string}
        topics: {type: string}
        exclude: {type: string, nullable: true}
        groups: {type: string}
        acls: {type: boolean}
        rateBytes: {type: integer, format: int64}
        lagRecords: {type: integer, format: int64, nullable: true, description: "Offsets that the source had at the last contact, and the copy lacks."}
        lagSeconds: {type: number, nullable: true, description: The time since the copy last had all that the source was known to have.}
        contactAgeSeconds: {type: number, nullable: true, description: The time since the source last answered.}
        problems: {type: array, items: {type: string}, description: "What keeps it from copying now."}
        notCopied: {type: array, items: {type: string}, description: "Topics, groups and ACLs that are left out, with the reasons."}
        clampedGroups: {type: array, items: {type: string}, description: "Groups whose offset at the source was beyond the copy."}
        mirrorTopics: {type: array, items: {$ref: "#/components/schemas/MirrorTopic"}}

    MirrorTopic:
      type: object
      required: [name, state, partitions, lagRecords, lagSeconds, contactAgeSeconds, problems, notCopied]
      properties:
        name: {type: string}
        state: {$ref: "#/components/schemas/MirrorState"}
        partitions: {type: integer}
        lagRecords: {type: integer, format: int64, nullable: true, description: "Offsets that the source had at the last contact, and the copy lacks."}
        lagSeconds: {type: number, nullable: true, description: The time since the copy last had all that the source was known to have.}
        contactAgeSeconds: {type: number, nullable: true, description: The time since the source last answered.}
        problems: {type: array, items: {type: string}}
        notCopied: {type: array, items: {type: string}, description: "Settings that Floe refuses or ignores."}

    MirrorPage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Mirror"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    Cutover:
      type: object
      required: [promoted, topics, obstacles, retriable, notCopied, clampedGroups]
      properties:
        promoted: {type: boolean, description: Whether the topics now take writes.}
        topics: {type: array, items: {$ref: "#/components/schemas/MirrorTopic"}}
        obstacles: {type: array, items: {type: string}, description: "What a promotion waits for."}
        retriable: {type: boolean, description: Whether the obstacles may pass without a command on this cluster.}
        notCopied: {type: array, items: {type: string}}
        clampedGroups: {type: array, items: {type: string}}

    MirrorVerification:
      type: object
      required: [id, state, offsetsDone, offsetsTotal, records, detail, notCompared]
      properties:
        id: {type: string}
        state: {type: string, enum: [running, equal, different, failed]}
        offsetsDone: {type: integer, format: int64}
        offsetsTotal: {type: integer, format: int64}
        records: {type: integer, format: int64, description: Those that were compared on both sides.}
        detail: {type: string, nullable: true, description: "The first difference, or why it failed."}
        notCompared: {type: array, items: {type: string}, description: "The share groups that the mirror does not copy, each with the reason."}

    # Tables

    Table:
      type: object
      required: [name, mode, catalog, location, state, problem, worker, lagRecords, lagMillis, contents, partitions]
      properties:
        name: {type: string}
        mode: {type: string, enum: [append, upsert, debezium]}
        catalog: {type: string, nullable: true, description: The profile of its catalog; null for the built-in one.}
        location: {type: string, nullable: true, description: The URL of its directory; null until it is registered.}
        state:
          type: string
          enum: [starting, running, failing, stopped, "off", dropping]
          description: A failing table retries by itself. A stopped one needs an operator.
        problem: {type: string, nullable: true, description: 'Why it is failing or stopped, or that its topic was deleted.'}
        worker: {type: integer, nullable: true, description: The node that writes it.}
        lagRecords: {type: integer, format: int64, description: "The offsets that it lacks, in the partitions whose end is known."}
        lagMillis: {type: integer, format: int64, description: The time since it was last known to have all committed records.}
        contents:
          type: object
          nullable: true
          description: Its current snapshot; null until its worker has loaded one.
          required: [committedAtMillis, rows, errorRows, inexactRows, skippedOffsets, files, sizeBytes, columns, warnings]
          properties:
            committedAtMillis: {type: integer, format: int64}
            rows: {type: integer, format: int64}
            errorRows: {type: integer, format: int64, description: All that were ever written.}
            inexactRows: {type: integer, format: int64, description: "All that were ever written with a value that does not fit its column, which is then null or rounded. `_json` has the value."}
            skippedOffsets: {type: integer, format: int64, description: Those whose loss an operator has accepted.}
            files: {type: integer, format: int64}
            sizeBytes: {type: integer, format: int64}
            columns: {type: array, items: {$ref: "#/components/schemas/TableColumn"}}
            warnings: {type: array, maxItems: 20, items: {type: string, maxLength: 1000}, description: "How the table may differ from its source, and what to do. They quote column names, so show them as plain text."}
        partitions: {type: array, items: {$ref: "#/components/schemas/TablePartition"}}

    TableColumn:
      type: object
      required: [name, type]
      properties:
        name: {type: string}
        type: {type: string, description: Its Iceberg type.}

    TablePartition:
      type: object
      required: [partition, offset, endOffset]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64, description: The first one that is not in the table.}
        endOffset: {type: integer, format: int64, description: The last stable offset; -1 if the leader did not answer.}

    TablePage:
      type: object
      required: [items, next, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Table"}}
        next: {type: string, nullable: true}
        total: {type: integer}

    TableResumption:
      type: object
      properties:
        acceptLoss: {type: boolean, default: false, description: Continue although the table will lack records.}

    TableVerification:
      type: object
      required: [id, state, records, problems]
      properties:
        id: {type: string}
        state: {type: string, enum: [running, equal, different, failed]}
        records: {type: integer, format: int64, description: Those that were compared so far.}
        problems: {type: array, items: {type: string}, description: "The first differences, or why it failed."}
        warnings: {type: array, items: {type: string}, description: What could not be compared.}
