package io.floe.gateway.kafka.access;

import static io.floe.gateway.kafka.access.Check.onCluster;
import static io.floe.gateway.kafka.access.Check.superUser;
import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.model.security.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigResource;

/// The rules of config resources, and of the reports and operations that travel as configs.
///
/// A report is described as a topic and an operation is a config of a broker, but neither is
/// granted by a right on configs or by an ACL whose topic pattern matches the report's name.
final class ConfigRules {
  /// No such report exists, which only a superuser needs to learn.
  static final Check UNKNOWN_REPORT = superUser("describe-report");

  private static final List<String> TOPIC_REPORTS =
      List.of(
          AdminConfigs.SEGMENTS_OF,
          AdminConfigs.CHAIN_OF,
          AdminConfigs.ASSIGNMENT_OF,
          AdminConfigs.COMPACTION_OF);

  private ConfigRules() {}

  static Check describe(ConfigResource.Type type, String name) {
    if (type == ConfigResource.Type.TOPIC && name.startsWith(AdminConfigs.REPORT_PREFIX)) {
      return report(name);
    }
    if (type == ConfigResource.Type.BROKER && name.startsWith(AdminConfigs.UPGRADE_STATUS_OF)) {
      return onCluster(DESCRIBE);
    }
    return Check.of(DESCRIBE_CONFIGS, resource(type, name));
  }

  /// @param configs the names of the configs that change
  static Check alter(ConfigResource.Type type, String name, Collection<String> configs) {
    if (type == ConfigResource.Type.TOPIC && name.startsWith(AdminConfigs.COMPACTION_OF)) {
      return Check.of(DELETE, Resource.topic(name.substring(AdminConfigs.COMPACTION_OF.length())));
    }
    Check ordinary = Check.of(ALTER_CONFIGS, resource(type, name));
    if (type != ConfigResource.Type.BROKER || configs.isEmpty()) {
      return ordinary;
    }
    return (access, caller) ->
        configs.stream()
            .map(config -> isOperation(config) ? operation(config) : ordinary)
            .map(check -> check.denial(access, caller))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  private static Resource resource(ConfigResource.Type type, String name) {
    return switch (type) {
      case TOPIC -> Resource.topic(name);
      case GROUP -> Resource.group(name);
      default -> Resource.CLUSTER;
    };
  }

  private static Check report(String name) {
    for (String prefix : TOPIC_REPORTS) {
      if (name.startsWith(prefix)) {
        return Check.of(DESCRIBE, Resource.topic(name.substring(prefix.length())));
      }
    }
    return switch (name) {
      case AdminConfigs.DOCTOR, AdminConfigs.REBALANCE -> onCluster(DESCRIBE);
      // It holds the users' verifiers.
      case AdminConfigs.BACKUP -> superUser("backup-metadata");
      default -> UNKNOWN_REPORT;
    };
  }

  private static boolean isOperation(String config) {
    return NodeOperation.CONFIGS.contains(config) || config.equals(AdminConfigs.DRAINING_NODES);
  }

  private static Check operation(String config) {
    return switch (config) {
      case AdminConfigs.VERIFY,
          AdminConfigs.MOVES,
          AdminConfigs.UNASSIGN,
          AdminConfigs.FINALIZE_UPGRADE,
          AdminConfigs.DRAINING_NODES ->
          onCluster(ALTER);
      case AdminConfigs.FORCE_SEAL -> superUser("force-seal");
      case AdminConfigs.GIVE_UP -> superUser("give-up");
      default -> Check.NO_RULE;
    };
  }
}
