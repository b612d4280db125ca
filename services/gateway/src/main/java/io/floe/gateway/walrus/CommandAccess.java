package io.floe.gateway.walrus;

import io.floe.api.Caller;
import io.floe.api.log.MetadataView;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.security.Quotas;
import io.floe.api.security.Security;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import org.jspecify.annotations.Nullable;

/// The rights and the quota of each command. A command is checked by name on the node that received
/// it, before any lookup; the topic's writer trusts that node.
///
/// [#check] has no default, so that a new command does not compile without its rule.
///
/// Thread-safety: any thread.
final class CommandAccess {
  private static final Resource CURSORS = Resource.group(GroupCursorStore.GROUP);

  private final Access access;
  private final Quotas quotas;
  private final MetadataView cluster;

  CommandAccess(Security security, MetadataView cluster) {
    this.cluster = cluster;
    this.access = security.access();
    this.quotas = security.quotas();
  }

  /// The reply that denies a command; null if it may go ahead.
  @Nullable Reply check(Caller caller, WalrusCommand command) {
    if (!access.isOn()) {
      return null;
    }
    return switch (command) {
      case WalrusCommand.Register register ->
          access.authorizeCreate(caller, register.topic())
              ? null
              : denied(caller, AclOperation.CREATE, ResourceType.TOPIC);
      case WalrusCommand.Put put -> {
        Reply denial = check(caller, AclOperation.WRITE, Resource.topic(put.topic()));
        TopicRecord topic = cluster.metadata().topic(put.topic());
        String target = topic == null ? null : ScheduleConfigs.target(topic);
        yield denial == null && target != null
            ? check(caller, AclOperation.WRITE, Resource.topic(target))
            : denial;
      }
      case WalrusCommand.Get get -> {
        Reply denial = check(caller, AclOperation.READ, Resource.topic(get.topic()));
        yield denial == null ? check(caller, AclOperation.READ, CURSORS) : denial;
      }
      case WalrusCommand.Fetch fetch ->
          check(caller, AclOperation.READ, Resource.topic(fetch.topic()));
      case WalrusCommand.State state ->
          check(caller, AclOperation.DESCRIBE, Resource.topic(state.topic()));
      case WalrusCommand.Metrics _ -> check(caller, AclOperation.DESCRIBE, Resource.CLUSTER);
      case WalrusCommand.Invalid _ -> null;
    };
  }

  /// As [#check], for a read that passed it and may have waited for its record since.
  @Nullable Reply checkAgain(Caller caller, WalrusCommand command) {
    boolean isAllowed =
        switch (command) {
          case WalrusCommand.Get get ->
              mayRead(caller, Resource.topic(get.topic())) && mayRead(caller, CURSORS);
          case WalrusCommand.Fetch fetch -> mayRead(caller, Resource.topic(fetch.topic()));
          default -> true;
        };
    return isAllowed ? null : check(caller, command);
  }

  private boolean mayRead(Caller caller, Resource resource) {
    return access.allows(caller, AclOperation.READ, resource);
  }

  private @Nullable Reply check(Caller caller, AclOperation operation, Resource resource) {
    return access.authorize(caller, operation, resource)
        ? null
        : denied(caller, operation, resource.type());
  }

  private static Reply denied(Caller caller, AclOperation operation, ResourceType type) {
    return Reply.error(
        String.valueOf(AccessDeniedException.of(caller, operation, type).getMessage()));
  }

  /// For how many milliseconds a command must wait for its caller's quota. It waits before it runs,
  /// so that a client gains nothing by opening a connection for each command.
  long pauseMillis(Caller caller, WalrusCommand command) {
    QuotaKind kind =
        switch (command) {
          case WalrusCommand.Put _ -> QuotaKind.PRODUCE_BYTES;
          case WalrusCommand.Get _, WalrusCommand.Fetch _ -> QuotaKind.FETCH_BYTES;
          case WalrusCommand.Register _ -> QuotaKind.PARTITION_MUTATIONS;
          case WalrusCommand.State _, WalrusCommand.Metrics _, WalrusCommand.Invalid _ -> null;
        };
    return kind == null ? 0 : quotas.charge(caller, kind, 0);
  }

  void charge(Caller caller, QuotaKind kind, long amount) {
    var _ = quotas.charge(caller, kind, amount);
  }
}
