package io.floe.gateway.kafka.protocol;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CLUSTER_ACTION;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.IDEMPOTENT_WRITE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.gateway.kafka.access.Rights;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;

/// What a client may do with a resource, as bits by [AclOperation] code.
public final class AuthorizedOperations {
  private static final List<AclOperation> CLUSTER =
      List.of(
          CREATE,
          CLUSTER_ACTION,
          DESCRIBE_CONFIGS,
          ALTER_CONFIGS,
          IDEMPOTENT_WRITE,
          ALTER,
          DESCRIBE);
  private static final List<AclOperation> TOPIC =
      List.of(READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<AclOperation> GROUP =
      List.of(READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

  private AuthorizedOperations() {}

  /// None for a client that may not describe the cluster.
  public static int onCluster(Rights rights) {
    return rights.has(DESCRIBE, Resource.CLUSTER) ? bits(rights, CLUSTER, Resource.CLUSTER) : 0;
  }

  public static int onTopic(Rights rights, String topic) {
    return bits(rights, TOPIC, Resource.topic(topic));
  }

  public static int onGroup(Rights rights, String group) {
    return bits(rights, GROUP, Resource.group(group));
  }

  private static int bits(Rights rights, List<AclOperation> operations, Resource resource) {
    int bits = 0;
    for (AclOperation operation : operations) {
      bits |= rights.has(operation, resource) ? 1 << operation.code() : 0;
    }
    return bits;
  }
}
