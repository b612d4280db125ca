package io.floe.http.v1.security;

import java.util.List;

/// The right that each route must ask for, and a request that gets as far as using it.
final class Rights {
  static final String NONE = "none";
  static final String SUPERUSER = "superuser";

  /// The name of the topic and of the group in the requests.
  static final String NAME = "rights";

  private static final String TABLE =
      """
      GET    cluster | none
      GET    cluster/traffic | DESCRIBE CLUSTER
      GET    health | DESCRIBE CLUSTER
      GET    statistics | none
      GET    features | DESCRIBE CLUSTER
      POST   features/finalize?dryRun | ALTER CLUSTER | {'level': 3}
      GET    metadata/backup | superuser
      GET    rebalance | DESCRIBE CLUSTER
      POST   rebalance?dryRun | ALTER CLUSTER
      GET    rebalance/{run} | DESCRIBE CLUSTER
      DELETE rebalance/{run}?dryRun | ALTER CLUSTER
      GET    reassignments | DESCRIBE CLUSTER
      POST   verifications?dryRun | ALTER CLUSTER
      GET    verifications/{run} | DESCRIBE CLUSTER
      GET    tiering | DESCRIBE CLUSTER
      GET    tiering/verification | DESCRIBE CLUSTER
      POST   tiering/verification?dryRun | ALTER CLUSTER
      DELETE tiering/pins/{cluster}?dryRun | superuser
      PUT    tiering/retired/{cluster}?dryRun | superuser
      GET    mirrors | DESCRIBE CLUSTER
      POST   mirrors?dryRun | superuser | {'name': '/', 'source': 'none', 'topics': 't'}
      GET    mirrors/{mirror} | DESCRIBE CLUSTER
      PATCH  mirrors/{mirror}?dryRun | superuser | {}
      DELETE mirrors/{mirror}?dryRun | superuser
      POST   mirrors/{mirror}/pause?dryRun | superuser
      POST   mirrors/{mirror}/resume?dryRun | superuser
      POST   mirrors/{mirror}/promote?dryRun | superuser
      POST   mirrors/{mirror}/failover?dryRun | superuser
      POST   mirrors/{mirror}/verifications?dryRun | superuser
      GET    mirrors/{mirror}/verifications/{run} | superuser
      GET    tables | none
      GET    tables/{table} | DESCRIBE TOPIC
      DELETE tables/{table}?dryRun | ALTER CLUSTER
      POST   tables/{table}/flush?dryRun | ALTER TOPIC
      POST   tables/{table}/resume?dryRun | ALTER CLUSTER
      POST   tables/{table}/verifications?dryRun | READ TOPIC
      GET    tables/{table}/verifications/{run} | READ TOPIC
      GET    losses?lostNodes=1 | DESCRIBE CLUSTER
      GET    nodes | DESCRIBE CLUSTER
      GET    nodes/{node} | DESCRIBE CLUSTER
      DELETE nodes/{node}?dryRun | ALTER CLUSTER
      PUT    nodes/{node}/drain?dryRun | ALTER CLUSTER
      DELETE nodes/{node}/drain?dryRun | ALTER CLUSTER
      PUT    nodes/{node}/voter?dryRun | ALTER CLUSTER
      PUT    nodes/{node}/leadership?dryRun | ALTER CLUSTER
      GET    nodes/{node}/config | DESCRIBE_CONFIGS CLUSTER
      GET    nodes/{node}/process | DESCRIBE CLUSTER
      GET    nodes/{node}/threads | ALTER CLUSTER
      GET    nodes/{node}/metrics | DESCRIBE CLUSTER
      GET    nodes/{node}/logs | ALTER CLUSTER
      GET    nodes/{node}/log-levels | DESCRIBE_CONFIGS CLUSTER
      PUT    nodes/{node}/log-levels/{logger} | ALTER_CONFIGS CLUSTER | {'level': 'debug'}
      DELETE nodes/{node}/log-levels/{logger} | ALTER_CONFIGS CLUSTER
      GET    topic-defaults | DESCRIBE_CONFIGS CLUSTER
      PATCH  topic-defaults?dryRun | ALTER_CONFIGS CLUSTER | {'configs': {'retention.ms': '-1'}}
      GET    topics | none
      POST   topics?dryRun | CREATE TOPIC | {'name': 'rights'}
      GET    topics/{topic} | DESCRIBE TOPIC
      DELETE topics/{topic}?dryRun | DELETE TOPIC
      GET    topics/{topic}/config | DESCRIBE_CONFIGS TOPIC
      PATCH  topics/{topic}/config?dryRun | ALTER_CONFIGS TOPIC | {'configs': {'retention.ms': '1'}}
      GET    topics/{topic}/assignment | DESCRIBE TOPIC
      PATCH  topics/{topic}/assignment?dryRun | ALTER CLUSTER | {'partitions': [{'partition': 0, 'replicas': [1, 2]}]}
      POST   topics/{topic}/assignment/cancel?dryRun | ALTER CLUSTER
      POST   topics/{topic}/leader-election?dryRun | ALTER CLUSTER
      GET    topics/{topic}/segments | DESCRIBE TOPIC
      GET    topics/{topic}/tiers | DESCRIBE TOPIC
      GET    topics/{topic}/compaction | DESCRIBE TOPIC
      POST   topics/{topic}/compaction?dryRun | DELETE TOPIC
      POST   topics/{topic}/records | WRITE TOPIC | {'records': [{'value': 'v', 'partition': 0}]}
      GET    topics/{topic}/records | READ TOPIC
      POST   topics/{topic}/replay?dryRun | READ TOPIC
      GET    topics/{topic}/partitions | DESCRIBE TOPIC
      POST   topics/{topic}/partitions?dryRun | ALTER TOPIC | {'total': 9}
      GET    topics/{topic}/partitions/{partition} | DESCRIBE TOPIC
      GET    topics/{topic}/partitions/{partition}/records | READ TOPIC
      DELETE topics/{topic}/partitions/{partition}/records?before=0 | DELETE TOPIC
      GET    topics/{topic}/partitions/{partition}/records/{offset}/value | READ TOPIC
      POST   topics/{topic}/partitions/{partition}/move?dryRun | ALTER CLUSTER | {'to': 1}
      POST   topics/{topic}/partitions/{partition}/force-seal?dryRun | superuser
      POST   topics/{topic}/partitions/{partition}/give-up?dryRun | superuser | {'lostNodes': [9]}
      GET    groups | none
      GET    groups/{group} | DESCRIBE GROUP
      GET    groups/{group}/obstacles | DESCRIBE GROUP
      DELETE groups/{group}?dryRun | DELETE GROUP
      GET    groups/{group}/offsets | DESCRIBE GROUP
      DELETE groups/{group}/offsets?topic=rights&dryRun | DELETE GROUP
      POST   groups/{group}/offsets/reset?dryRun | READ GROUP | {'to': 'latest'}
      GET    groups/{group}/config | DESCRIBE_CONFIGS GROUP
      PATCH  groups/{group}/config?dryRun | ALTER_CONFIGS GROUP | {'configs': {'floe.share.order': 'key'}}
      GET    topics/{topic}/keys?key=k | READ TOPIC
      GET    topics/{topic}/key-index | DESCRIBE TOPIC
      GET    schedules | none
      GET    schedules/{topic} | DESCRIBE TOPIC
      GET    subjects | none
      GET    subjects/{subject} | DESCRIBE TOPIC
      GET    subjects/{subject}/skeleton | DESCRIBE TOPIC
      POST   subjects/{subject}/versions?dryRun | WRITE TOPIC | {'format': 'JSON', 'schema': '{}'}
      GET    subjects/{subject}/versions/{version} | DESCRIBE TOPIC
      GET    schema-ids | ALTER CLUSTER
      PATCH  schema-ids?dryRun | ALTER CLUSTER | {'nextId': 1}
      GET    transactions | none
      GET    transactions/{transaction} | DESCRIBE TRANSACTIONAL_ID
      GET    session | none
      POST   session | none
      DELETE session | none
      GET    users | DESCRIBE CLUSTER
      POST   users?dryRun | ALTER CLUSTER | {'name': 'new', 'password': 'p'}
      GET    users/{user} | DESCRIBE CLUSTER
      DELETE users/{user}?dryRun | ALTER CLUSTER
      PUT    users/{user}/password?dryRun | ALTER CLUSTER | {'password': 'p'}
      GET    acls | DESCRIBE CLUSTER
      POST   acls?dryRun | ALTER CLUSTER | {'acls': [{'principal': 'User:u', 'resourceType': 'topic', 'resourceName': 't', 'operation': 'read'}]}
      DELETE acls?principal=User:u&dryRun | ALTER CLUSTER
      GET    quotas | DESCRIBE_CONFIGS CLUSTER
      PATCH  quotas?dryRun | ALTER_CONFIGS CLUSTER | {'user': 'u', 'limits': {'producer_byte_rate': 1}}
      DELETE quotas?user=u&dryRun | ALTER_CONFIGS CLUSTER
      GET    openapi.yaml | none
      """;

  static final List<Row> ALL = TABLE.lines().map(Row::parse).toList();

  private Rights() {}

  /// @param template with the query
  /// @param right [#NONE], [#SUPERUSER], or an operation and a type of resource
  record Row(String method, String template, String right, String body) {
    static Row parse(String line) {
      String[] cells = line.split(" \\| ", -1);
      String[] request = cells[0].split(" +", 2);
      String body = cells.length > 2 ? cells[2].replace('\'', '"') : "";
      return new Row(request[0], "/v1/" + request[1], cells[1], body);
    }

    String route() {
      return method + " " + template.split("\\?", 2)[0];
    }

    /// @param name of the topic, group or user
    String target(String name) {
      return template
          .replaceAll("\\{(topic|group|user|transaction|subject|table)}", name)
          .replace("{node}", "2")
          .replace("{version}", "1")
          .replace("{logger}", "io.floe")
          .replaceAll("\\{\\w+}", "0");
    }
  }
}
