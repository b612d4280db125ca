package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.group.GroupError;
import io.floe.api.log.MetadataView;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.security.SchemaRights;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The right that each request of one connection needs, which is that of the matching Kafka
/// request.
///
/// Thread-safety: any thread.
final class RequestAccess {
  private final Session session;
  private final Caller caller;
  private final Access access;
  private final MetadataView log;

  private record Need(AclOperation operation, Resource topic) {}

  RequestAccess(Session session, Access access, MetadataView log) {
    this.session = session;
    this.caller = session.caller();
    this.access = access;
    this.log = log;
  }

  /// Whether anything can be denied.
  boolean isOn() {
    return access.isOn() && !caller.isTrusted();
  }

  boolean maySeeSubject(String subject) {
    return new SchemaRights(access, caller).maySee(subject);
  }

  /// Has no default, so that a new request does not compile without its rule.
  private @Nullable Need need(Request request) {
    if (!isOn()) {
      return null;
    }
    return switch (request) {
      // The partition checks the right to the transactional id.
      case Request.Produce produce -> need(AclOperation.WRITE, produce.partition());
      case Request.Fetch fetch -> need(AclOperation.READ, fetch.partition());
      case Request.Await await -> need(AclOperation.READ, await.partition());
      case Request.Locate locate -> need(AclOperation.DESCRIBE, locate.partition());
      case Request.ReadKey read -> need(AclOperation.READ, read.partition());
      case Request.DescribeKeys describe -> need(AclOperation.DESCRIBE, describe.partition());
      case Request.CheckTopic check ->
          new Need(AclOperation.DESCRIBE, Resource.topic(check.name()));
      // The node API decides these before it looks anything up or forwards it.
      case Request.ProducerId _,
          Request.Commit _,
          Request.Committed _,
          Request.Heartbeat _,
          Request.InitTransactions _,
          Request.CommitInTransaction _,
          Request.EndTransaction _,
          Request.ShareHeartbeat _,
          Request.Share _ ->
          null;
      // Filtered by isVisible.
      case Request.Topics _ -> null;
      // They concern only the connection.
      case Request.Hello _, Request.Authenticate _, Request.Ping _, Request.Cancel _ -> null;
    };
  }

  /// An id that no topic has is no secret, because ids are random.
  private @Nullable Need need(AclOperation operation, PartitionId partition) {
    TopicRecord topic = log.metadata().topic(partition.topic());
    return topic == null ? null : new Need(operation, Resource.topic(topic.name()));
  }

  /// The reply that denies a request; null if it may go ahead.
  @Nullable Reply check(Request request) {
    Need need = need(request);
    if (need == null || access.authorize(caller, need.operation(), need.topic())) {
      return null;
    }
    return denied(request, AccessDeniedException.of(caller, need.operation(), ResourceType.TOPIC));
  }

  /// As [#check], for a request that passed it and has waited since.
  @Nullable Reply checkAgain(Request request) {
    return isStillAllowed(request) ? null : check(request);
  }

  boolean isStillAllowed(Request request) {
    Need need = need(request);
    return need == null || access.allows(caller, need.operation(), need.topic());
  }

  boolean isVisible(String topic) {
    return access.allows(caller, AclOperation.DESCRIBE, Resource.topic(topic));
  }

  /// The reply to a failure of the node API if that is a denial; otherwise null.
  @Nullable Reply denied(Request request, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof AccessDeniedException denial
        ? denied(request, String.valueOf(denial.getMessage()))
        : null;
  }

  /// An older client gets the nearest reply that it knows.
  Reply denied(Request request, String message) {
    if (session.version() >= Wire.SECURITY_SINCE) {
      return new Reply.Denied(Reply.Denial.ACCESS, message);
    }
    return switch (request) {
      case Request.Produce _ -> new Reply.AppendRefused(Reply.Refusal.INVALID, message);
      case Request.Fetch _, Request.Locate _ -> Reply.NotRead.of(Reply.ReadError.FAILED, message);
      case Request.Commit _, Request.Committed _, Request.Heartbeat _ ->
          new Reply.GroupRefused(GroupError.INVALID_REQUEST, message);
      default -> new Reply.Failed(false, message);
    };
  }
}
