package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.api.admin.AdminConfigs;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// The configs of the cluster as a whole, see [ClusterFacts].
///
/// Thread-safety: stateless.
final class ClusterConfigs {
  private static final int ALTER_TIMEOUT_MILLIS = 30_000;

  private final LogService log;

  ClusterConfigs(LogService log) {
    this.log = log;
  }

  List<DescribeConfigsResourceResult> describe(DescribeConfigsResource resource) {
    boolean isWanted =
        resource.configurationKeys() == null
            || resource.configurationKeys().isEmpty()
            || resource.configurationKeys().contains(AdminConfigs.DRAINING_NODES);
    String draining = ClusterFacts.drainingNodes(log.metadata());
    return isWanted
        ? List.of(
            new DescribeConfigsResourceResult()
                .setName(AdminConfigs.DRAINING_NODES)
                .setValue(draining)
                .setReadOnly(false)
                .setIsSensitive(false)
                .setConfigSource(
                    (draining.isEmpty()
                            ? ConfigSource.DEFAULT_CONFIG
                            : ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                        .id())
                .setConfigType(ConfigType.LIST.id())
                .setDocumentation(null))
        : List.of();
  }

  /// Drains nodes, and ends it; one command each, in id order, up to the first that is refused.
  CompletableFuture<ApiError> alter(List<AlterableConfig> configs, boolean validateOnly) {
    List<SetDraining> commands = new ArrayList<>();
    boolean isNamed = false;
    for (AlterableConfig config : configs) {
      if (!config.name().equals(AdminConfigs.DRAINING_NODES)) {
        if (ConfigRequests.isDelete(config)) {
          continue;
        }
        return done(
            Errors.INVALID_REQUEST,
            "only " + AdminConfigs.DRAINING_NODES + " can be changed for the whole cluster");
      }
      OpType operation = OpType.forId(config.configOperation());
      if (isNamed) {
        return done(Errors.INVALID_REQUEST, config.name() + " is twice in the request");
      }
      isNamed = true;
      List<NodeId> named = operation == OpType.DELETE ? List.of() : nodes(config.value());
      if (operation == null || named == null) {
        return done(
            Errors.INVALID_CONFIG,
            config.name() + "=" + config.value() + " is not a list of node ids");
      }
      commands.addAll(commands(operation, new TreeSet<>(named)));
    }
    for (SetDraining command : commands) {
      if (log.metadata().node(command.node()) == null) {
        return done(Errors.INVALID_CONFIG, "there is no node " + command.node());
      }
    }
    return validateOnly
        ? CompletableFuture.completedFuture(ApiError.NONE)
        : submit(commands, 0)
            .completeOnTimeout(
                AdminTimeouts.TIMED_OUT, ALTER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private List<SetDraining> commands(OpType operation, Collection<NodeId> named) {
    List<SetDraining> commands = new ArrayList<>();
    switch (operation) {
      case APPEND -> named.forEach(node -> commands.add(new SetDraining(node, true)));
      case SUBTRACT -> named.forEach(node -> commands.add(new SetDraining(node, false)));
      case SET, DELETE -> {
        for (NodeRecord node : log.metadata().nodes()) {
          if (node.isDraining() && !named.contains(node.id())) {
            commands.add(new SetDraining(node.id(), false));
          }
        }
        named.forEach(node -> commands.add(new SetDraining(node, true)));
      }
    }
    return commands;
  }

  private CompletableFuture<ApiError> submit(List<SetDraining> commands, int next) {
    if (next == commands.size()) {
      return CompletableFuture.completedFuture(ApiError.NONE);
    }
    return log.admin()
        .submit(commands.get(next))
        .toCompletableFuture()
        .copy()
        // No reply: nobody knows.
        .<@Nullable CommandResult>handle((reply, failure) -> reply)
        .thenCompose(
            reply ->
                switch (reply) {
                  case null -> CompletableFuture.completedFuture(AdminTimeouts.TIMED_OUT);
                  case CommandResult.Applied _ -> submit(commands, next + 1);
                  // Not as a conflict, which clients would retry until they give up.
                  case CommandResult.Refused refused ->
                      done(Errors.INVALID_REQUEST, refused.refusal().message());
                });
  }

  private static @Nullable List<NodeId> nodes(@Nullable String text) {
    List<NodeId> nodes = new ArrayList<>();
    for (String word : text == null ? new String[0] : text.split(",", -1)) {
      if (!word.isBlank()) {
        try {
          nodes.add(new NodeId(Integer.parseInt(word.strip())));
        } catch (IllegalArgumentException notANodeId) {
          return null;
        }
      }
    }
    return nodes;
  }

  private static CompletableFuture<ApiError> done(Errors error, String message) {
    return CompletableFuture.completedFuture(new ApiError(error, message));
  }
}
