package io.floe.client;

import io.floe.model.Exhaustive;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one run of a source reads.
///
/// @param partitions looks up what to read; null when the group says it
/// @param session the run's part in a group; null without
record SourceRun<T>(
    @Nullable Supplier<CompletionStage<Partitions>> partitions,
    @Nullable GroupSession session,
    @Nullable RebalanceHandler handler,
    SourceStage.Decoder<T> decoder) {

  /// Certain partitions, without a group.
  static <T> SourceRun<T> of(
      Supplier<CompletionStage<Partitions>> partitions, SourceStage.Decoder<T> decoder) {
    return new SourceRun<>(partitions, null, null, decoder);
  }

  /// Without commits. Whole topics are read as a member of the group that the settings name, if
  /// they name one.
  static <T> SourceRun<T> plain(
      ConsumerSettings<?, ?> settings, Subscription subscription, SourceStage.Decoder<T> decoder) {
    return subscription instanceof Subscription.Topics topics
            && !settings.group().groupId().isEmpty()
        ? member(settings, topics, null, any -> decoder)
        : of(() -> Partitions.lookUp(settings.log(), subscription), decoder);
  }

  /// With commits to the group that the settings name.
  static <T> SourceRun<T> committable(
      ConsumerSettings<?, ?> settings,
      Subscription subscription,
      Function<GroupSession, SourceStage.Decoder<T>> decoder) {
    if (subscription instanceof Subscription.Topics topics) {
      return member(settings, topics, null, decoder);
    } else if (subscription instanceof Subscription.Assignment assignment) {
      GroupSession session = new GroupSession(settings.log(), group(settings), null, null);
      return new SourceRun<>(
          () -> Partitions.lookUp(settings.log(), assignment),
          session,
          null,
          decoder.apply(session));
    }
    throw Exhaustive.unhandled(Subscription.class, subscription);
  }

  /// As a member of the group that the settings name.
  ///
  /// @param known offsets that go before the committed ones; null for none
  static <T> SourceRun<T> member(
      ConsumerSettings<?, ?> settings,
      Subscription.Topics topics,
      GroupSession.@Nullable OffsetsOnAssign known,
      Function<GroupSession, SourceStage.Decoder<T>> decoder) {
    GroupSession session = new GroupSession(settings.log(), group(settings), topics, known);
    return new SourceRun<>(null, session, topics.handler(), decoder.apply(session));
  }

  private static GroupOptions group(ConsumerSettings<?, ?> settings) {
    if (settings.group().groupId().isEmpty()) {
      throw new IllegalArgumentException("this source needs a group: withGroupId");
    }
    return settings.group();
  }

  /// A control that ends the session with the stage.
  StageControl control(Runnable end) {
    return new StageControl(end, session);
  }

  /// The stage has ended.
  ///
  /// @param reads completes when none of its reads is under way
  void ended(StageControl control, CompletableFuture<Void> reads) {
    if (session == null) {
      control.ended(reads);
      return;
    }
    Set<TopicPartition> left = session.reading();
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
