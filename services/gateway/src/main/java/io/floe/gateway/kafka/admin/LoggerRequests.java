package io.floe.gateway.kafka.admin;

import static io.floe.model.security.SecurityRules.quoted;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Loggers;
import io.floe.model.NodeId;
import io.floe.model.security.Resource;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// The config resource BROKER_LOGGER (KIP-412): each logger of this node's process is a config, and
/// its level is the value. The caller has been authorized.
///
/// Thread-safety: stateless.
public final class LoggerRequests {
  private static final List<String> LEVELS =
      List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF");

  private final LogService node;

  public LoggerRequests(LogService node) {
    this.node = node;
  }

  DescribeConfigsResult describe(DescribeConfigsResource resource, DescribeConfigsResult result) {
    ApiError problem = resourceProblem(resource.resourceName());
    if (problem != null) {
      return result.setErrorCode(problem.error().code()).setErrorMessage(problem.message());
    }
    loggers()
        .levels()
        .forEach(
            (logger, level) -> {
              if (ConfigRequests.isWanted(resource, logger)) {
                result.configs().add(entry(logger, level));
              }
            });
    return result;
  }

  private static DescribeConfigsResourceResult entry(String logger, String level) {
    return new DescribeConfigsResourceResult()
        .setName(logger)
        .setValue(level)
        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id())
        .setConfigType(ConfigType.STRING.id())
        .setDocumentation(null);
  }

  /// Applies all changes or none.
  ApiError alter(Caller caller, AlterConfigsResource resource, boolean validateOnly) {
    ApiError problem = problem(resource);
    if (problem == null && !validateOnly) {
      resource.configs().forEach(change -> apply(caller, change));
    }
    return problem == null ? ApiError.NONE : problem;
  }

  private void apply(Caller caller, AlterableConfig change) {
    String logger = change.name();
    if (ConfigOperations.isDelete(change)) {
      loggers().reset(caller, logger);
      audit(caller, "reset-log-level", logger + "=default");
    } else {
      // No line has the level FATAL.
      String level = change.value().equals("FATAL") ? "OFF" : change.value();
      loggers().set(caller, logger, level);
      audit(caller, "set-log-level", logger + "=" + level.toLowerCase(Locale.ROOT));
    }
  }

  private void audit(Caller caller, String operation, String detail) {
    node.security().audit().change(caller, operation, Resource.CLUSTER, true, detail);
  }

  private Loggers loggers() {
    return Objects.requireNonNull(node.loggers());
  }

  private @Nullable ApiError resourceProblem(String name) {
    NodeId self = node.log().nodeId();
    if (!name.equals(self.toString())) {
      return invalid("this is node " + self + ", not " + quoted(name));
    }
    return node.loggers() == null
        ? invalid("node " + self + " is embedded in an application, which controls its logging")
        : null;
  }

  private @Nullable ApiError problem(AlterConfigsResource resource) {
    ApiError problem = resourceProblem(resource.resourceName());
    if (problem != null) {
      return problem;
    }
    Set<String> existing = loggers().levels().keySet();
    Set<String> seen = new HashSet<>();
    for (AlterableConfig change : resource.configs()) {
      problem =
          seen.add(change.name())
              ? problem(change, existing)
              : invalid(quoted(change.name()) + " is twice in the request");
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  private static @Nullable ApiError problem(AlterableConfig change, Set<String> existing) {
    OpType operation = OpType.forId(change.configOperation());
    if (operation != OpType.SET && operation != OpType.DELETE) {
      return invalid("a log level can only be set or deleted");
    }
    if (!existing.contains(change.name())) {
      return new ApiError(
          Errors.INVALID_CONFIG,
          "there is no logger "
              + quoted(change.name())
              + "; a class has one only after its first use, so try a package above it");
    }
    if (operation == OpType.DELETE) {
      return change.name().equals(Loggers.ROOT)
          ? invalid("the level of the root logger cannot be deleted")
          : null;
    }
    String level = String.valueOf(change.value());
    return LEVELS.contains(level)
        ? null
        : new ApiError(
            Errors.INVALID_CONFIG,
            "a log level is one of " + String.join(", ", LEVELS) + ", not " + quoted(level));
  }

  private static ApiError invalid(String message) {
    return new ApiError(Errors.INVALID_REQUEST, message);
  }
}
