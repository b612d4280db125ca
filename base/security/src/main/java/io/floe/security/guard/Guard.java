package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.group.GroupAdminException;
import io.floe.api.log.MetadataView;
import io.floe.api.mirror.MirrorException;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.table.TableException;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.audit.AuditEvent.Outcome;
import io.floe.security.audit.NodeAudit;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The checks and audit events that the guarded interfaces share.
///
/// Thread-safety: any thread.
public final class Guard {
  private final Access access;
  private final Set<String> superUsers;
  private final NodeAudit audit;
  private final MetadataView view;

  /// The outcome of checking a caller's rights.
  ///
  /// @param denial null if the operation may go ahead
  record Check(@Nullable AccessDeniedException denial) {
    static final Check PASSED = new Check(null);

    /// Makes the next check only if this one has passed.
    Check and(Supplier<Check> next) {
      return denial == null ? next.get() : this;
    }

    /// Starts the operation only if the check has passed.
    <T> CompletionStage<T> then(Supplier<CompletionStage<T>> operation) {
      return denial == null ? operation.get() : CompletableFuture.failedStage(denial);
    }
  }

  /// A change, as the audit log describes it.
  ///
  /// @param isDryRun a dry run is not recorded
  /// @param detail is left out if the change is refused, because it may hold whatever a client sent
  ///   by mistake, such as a password in an unknown config
  record Change(
      Caller caller, String operation, Resource resource, boolean isDryRun, String detail) {}

  public Guard(Access access, Set<String> superUsers, NodeAudit audit, MetadataView view) {
    this.superUsers = superUsers;
    this.access = access;
    this.audit = audit;
    this.view = view;
  }

  Access access() {
    return access;
  }

  MetadataState metadata() {
    return view.metadata();
  }

  Check need(Caller caller, AclOperation operation, Resource resource) {
    return check(access.authorize(caller, operation, resource), caller, operation, resource.type());
  }

  Check needOnCluster(Caller caller, AclOperation operation) {
    return need(caller, operation, Resource.CLUSTER);
  }

  Check needOnTopics(Caller caller, AclOperation operation, Stream<String> topics) {
    boolean isAllowed =
        topics
            .distinct()
            .allMatch(name -> access.authorize(caller, operation, Resource.topic(name)));
    return check(isAllowed, caller, operation, ResourceType.TOPIC);
  }

  /// @param operation such as `force-seal`
  Check needSuperUser(Caller caller, String operation) {
    return access.authorizeSuperUser(caller, operation)
        ? Check.PASSED
        : new Check(
            new AccessDeniedException(
                ResourceType.CLUSTER,
                caller.principal() + " is not authorized: " + operation + " needs a superuser"));
  }

  static Check check(boolean isAllowed, Caller caller, AclOperation operation, ResourceType type) {
    return isAllowed ? Check.PASSED : new Check(AccessDeniedException.of(caller, operation, type));
  }

  boolean isSuperUser(String principal) {
    return superUsers.contains(principal);
  }

  boolean mayDescribe(Caller caller, String topic) {
    return access.allows(caller, AclOperation.DESCRIBE, Resource.topic(topic));
  }

  /// Whether nothing can be denied to this caller.
  boolean isExempt(Caller caller) {
    return !access.isOn() || caller.isTrusted();
  }

  /// The topic with this id, under the id itself if this node knows no name for it.
  Resource topic(TopicId id) {
    TopicRecord topic = metadata().topic(id);
    return Resource.topic(topic == null ? id.toString() : topic.name());
  }

  /// Starts a change, and records how it ends.
  CompletionStage<AdminResult> audited(
      Change change, Supplier<CompletionStage<AdminResult>> operation) {
    return audited(change, operation, result -> result);
  }

  /// Starts a change, and records how it ends before the caller learns it.
  <T> CompletionStage<T> audited(
      Change change, Supplier<CompletionStage<T>> operation, Function<T, AdminResult> outcome) {
    if (change.isDryRun()) {
      return operation.get();
    }
    return operation
        .get()
        .whenComplete(
            (value, failure) -> {
              if (failure != null) {
                recordFailure(change, failure);
              } else if (outcome.apply(value) instanceof AdminResult.Refused refused) {
                record(change, Outcome.FAILED, refused.reason().name());
              } else {
                record(change, Outcome.SUCCEEDED, change.detail());
              }
            });
  }

  private void recordFailure(Change change, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof GroupAdminException refused
        && refused.reason() != GroupAdminException.Reason.OUTCOME_UNKNOWN) {
      record(change, Outcome.FAILED, refused.reason().name());
    } else if (cause instanceof MirrorException refused) {
      record(change, Outcome.FAILED, refused.reason().name());
    } else if (cause instanceof TableException refused) {
      record(change, Outcome.FAILED, refused.reason().name());
    } else {
      record(change, Outcome.UNKNOWN, change.detail());
    }
  }

  void record(Change change, Outcome outcome, String detail) {
    audit.change(change.caller(), change.operation(), change.resource(), outcome, detail);
  }
}
