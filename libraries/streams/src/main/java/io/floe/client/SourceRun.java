package io.floe.client;

import io.floe.model.Exhaustive;
import io.floe.model.transaction.Isolation;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What one run of a source reads.
///
/// @param partitions resolves the subscription; null if the group assigns the partitions
/// @param session null without a group
record SourceRun<T>(
    LogClient log,
    @Nullable Function<ConsumerSettings<?, ?>, CompletionStage<Partitions>> partitions,
    @Nullable GroupSession session,
    @Nullable RebalanceHandler handler,
    SourceStage.Decoder<T> decoder) {

  /// Reads fixed partitions, without a group.
  static <T> SourceRun<T> of(
      LogClient log,
      Function<ConsumerSettings<?, ?>, CompletionStage<Partitions>> partitions,
      SourceStage.Decoder<T> decoder) {
    return new SourceRun<>(log, partitions, null, null, decoder);
  }

  /// Does not commit. A subscription to topics joins the group if there is a group id.
  static <T> SourceRun<T> plain(
      LogClient log,
      GroupOptions group,
      Subscription subscription,
      SourceStage.Decoder<T> decoder) {
    return subscription instanceof Subscription.Topics topics && !group.groupId().isEmpty()
        ? member(log, group, topics, null, any -> decoder)
        : of(log, settings -> Partitions.lookUp(log, subscription, settings), decoder);
  }

  /// Commits to the group.
  static <T> SourceRun<T> committable(
      LogClient log,
      GroupOptions group,
      Subscription subscription,
      Function<GroupSession, SourceStage.Decoder<T>> decoder) {
    if (subscription instanceof Subscription.Topics topics) {
      return member(log, group, topics, null, decoder);
    } else if (subscription instanceof Subscription.Assignment assignment) {
      GroupSession session = new GroupSession(log, required(group), null, null);
      return new SourceRun<>(
          log,
          settings -> Partitions.lookUp(log, assignment, settings),
          session,
          null,
          decoder.apply(session));
    }
    throw Exhaustive.unhandled(Subscription.class, subscription);
  }

  /// Joins the group.
  ///
  /// @param applicationOffsets take precedence over committed offsets; null for none
  static <T> SourceRun<T> member(
      LogClient log,
      GroupOptions group,
      Subscription.Topics topics,
      GroupSession.@Nullable OffsetsOnAssign applicationOffsets,
      Function<GroupSession, SourceStage.Decoder<T>> decoder) {
    GroupSession session = new GroupSession(log, required(group), topics, applicationOffsets);
    return new SourceRun<>(log, null, session, topics.handler(), decoder.apply(session));
  }

  static Isolation isolation(ConsumerSettings<?, ?> settings) {
    return switch (settings.isolationLevel()) {
      case READ_COMMITTED -> Isolation.READ_COMMITTED;
      case READ_UNCOMMITTED -> Isolation.READ_UNCOMMITTED;
    };
  }

  private static GroupOptions required(GroupOptions group) {
    if (group.groupId().isEmpty()) {
      throw new IllegalArgumentException("this source needs a group: withGroupId");
    }
    return group;
  }

  void notifyAssigned(GroupSession.Assigned assigned) {
    if (handler != null) {
      handler.onAssign(
          assigned.partitions().stream().map(AssignedPartition::name).collect(Collectors.toSet()));
    }
  }

  void notifyRevoked(GroupSession.Revoked revoked) {
    if (handler == null) {
      return;
    }
    if (revoked.isLost()) {
      handler.onLost(revoked.partitions());
    } else {
      handler.onRevoke(revoked.partitions());
    }
  }

  /// A control that ends the session with the stage.
  StageControl control(Runnable end) {
    return new StageControl(end, session);
  }

  /// The stage has ended.
  ///
  /// @param reads completes when none of its reads is in flight
  void ended(StageControl control, CompletableFuture<Void> reads) {
    if (session == null) {
      control.ended(reads);
      return;
    }
    Set<TopicPartition> left = session.assignment();
    try {
      if (handler != null && !left.isEmpty()) {
        handler.onStop(left);
      }
    } finally {
      session.stageEnded(reads);
      control.ended(CompletableFuture.allOf(reads, session.ended()));
    }
  }
}
