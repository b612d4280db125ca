package io.floe.client;

import io.floe.client.ConsumerMessage.CommittableMessage;
import io.floe.client.ConsumerMessage.CommittableOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceWithContext;
import org.jspecify.annotations.Nullable;

/// Sources that read topics.
///
/// A source is driven by demand: it reads ahead by at most [ConsumerSettings#bufferBytesMax()] and
/// holds nothing of the node while it waits. Records of a partition come in order, each once,
/// through rolls of its segments and changes of its writer; partitions take turns, batch by batch.
/// It fails with a [ConsumerException] that says where a new stream would go on.
///
/// Thread-safety: a source is a blueprint and may be materialized many times; each run reads for
/// itself.
public final class Consumer {
  private Consumer() {}

  /// Materialized value of a source: ends its run from outside.
  ///
  /// Thread-safety: any thread.
  public interface Control {

    /// Ends the source: what it has emitted flows on, it emits nothing more. The stage completes
    /// when the source has ended.
    CompletionStage<Done> stop();

    /// Ends the source and waits until nothing of it uses the node any more; completes with
    /// [#isShutdown()]. A member of a group stays for the commits of what it has emitted, at most
    /// [GroupOptions#stopTimeout()].
    CompletionStage<Done> shutdown();

    /// Ends the source, waits until the stream has processed what was emitted, then shuts down.
    ///
    /// @param streamCompletion the stream's own end; its result, or its failure, is returned
    <S extends @Nullable Object> CompletionStage<S> drainAndShutdown(
        CompletionStage<S> streamCompletion, Executor executor);

    /// Completes when the source has ended, for whatever reason, and the last of its reads has
    /// returned: the node may be stopped then.
    CompletionStage<Done> isShutdown();
  }

  /// A control together with the stream's completion, so that the stream can be ended without
  /// losing what is under way. For `toMat(sink, Consumer::createDrainingControl)`. When the stream
  /// fails, its source leaves its group at once.
  public static final class DrainingControl<T extends @Nullable Object> implements Control {
    private final Control control;
    private final CompletionStage<T> streamCompletion;

    private DrainingControl(Control control, CompletionStage<T> streamCompletion) {
      this.control = control;
      this.streamCompletion = streamCompletion;
    }

    @Override
    public CompletionStage<Done> stop() {
      return control.stop();
    }

    @Override
    public CompletionStage<Done> shutdown() {
      return control.shutdown();
    }

    @Override
    public <S extends @Nullable Object> CompletionStage<S> drainAndShutdown(
        CompletionStage<S> streamCompletion, Executor executor) {
      return control.drainAndShutdown(streamCompletion, executor);
    }

    /// Ends the source, waits for the stream, then shuts down.
    public CompletionStage<T> drainAndShutdown(Executor executor) {
      return control.drainAndShutdown(streamCompletion, executor);
    }

    @Override
    public CompletionStage<Done> isShutdown() {
      return control.isShutdown();
    }

    public CompletionStage<T> streamCompletion() {
      return streamCompletion;
    }
  }

  public static <T extends @Nullable Object> DrainingControl<T> createDrainingControl(
      Control control, CompletionStage<T> streamCompletion) {
    DrainingControl<T> draining = new DrainingControl<>(control, streamCompletion);
    streamCompletion.whenComplete(
        (result, failure) -> {
          if (failure != null) {
            // No commit is still to come: a group need not wait for it, nor the stream's next run.
            draining.drainAndShutdown(Runnable::run);
          }
        });
    return draining;
  }

  public static <T extends @Nullable Object> DrainingControl<T> createDrainingControl(
      Pair<Control, CompletionStage<T>> pair) {
    return createDrainingControl(pair.first(), pair.second());
  }

  /// The records of a subscription.
  ///
  /// When the settings name a group, [Subscriptions#topics] makes the source its member: it reads
  /// the partitions that the group gives it, each from its committed offset, and from
  /// [Subscription.Topics#startingAt] where there is none. It commits nothing. Without a group it
  /// reads all partitions.
  ///
  /// To go on after a restart, store [ConsumerRecord#partitionOffset()] with the output and start
  /// the next stream by [Subscriptions#assignment], or, in a group, by
  /// [#plainPartitionedManualOffsetSource].
  public static <K, V> Source<ConsumerRecord<K, V>, Control> plainSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return Source.fromGraph(
        new SourceStage<>(
            settings,
            () ->
                SourceRun.plain(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    new RecordDecoder<>(settings))));
  }

  /// The batches of a subscription as they lie in the log, checked and not decoded. In a group as
  /// [#plainSource].
  public static Source<ConsumerBatch, Control> batchSource(
      ConsumerSettings<?, ?> settings, Subscription subscription) {
    return Source.fromGraph(
        new SourceStage<>(
            settings,
            () ->
                SourceRun.plain(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    SourceStage.Decoder.WHOLE_BATCHES)));
  }

  /// The records, each with its place as the context that travels beside it through `map`, `filter`
  /// and [Producer#flowWithContext].
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, PartitionOffset, Control> plainSourceWithContext(
          ConsumerSettings<K, V> settings, Subscription subscription) {
    return plainSource(settings, subscription).asSourceWithContext(ConsumerRecord::partitionOffset);
  }

  /// A source for each partition, for processing them side by side. Each has its own buffer.
  ///
  /// The inner sources end with the outer one, by its control or by its cancellation. One that its
  /// consumer cancels is not offered again; one that fails fails alone. Where each starts is
  /// decided when it is offered, not when it is run. In a group, as [#plainSource], an inner source
  /// ends when its partition is taken away.
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedSource(ConsumerSettings<K, V> settings, Subscription subscription) {
    return Source.fromGraph(
        new PartitionedSourceStage<>(
            settings,
            () ->
                SourceRun.plain(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    new RecordDecoder<>(settings)),
            run -> new RecordDecoder<>(settings)));
  }

  // ---- with a group

  /// The records, each with the offset to commit once it is processed: at least once.
  ///
  /// With [Subscriptions#topics] the source is a member of the group [ConsumerSettings#withGroupId]
  /// and reads what the group gives it, from the committed offsets, and from
  /// [Subscription.Topics#startingAt] where there is none. Kafka consumers can be members of the
  /// same group. With [Subscriptions#assignment] it reads those partitions from where they say and
  /// only commits to the group, which must have no members then.
  ///
  /// It fails with a `GroupException` when the group refuses it for good.
  public static <K, V> Source<CommittableMessage<K, V>, Control> committableSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return commitWithMetadataSource(settings, subscription, record -> "");
  }

  /// As [#committableSource]; what `metadataFromRecord` says of a record is kept with its offset
  /// when that is committed, for people and tools to read.
  ///
  /// @param metadataFromRecord gives at most 4,096 bytes
  public static <K, V> Source<CommittableMessage<K, V>, Control> commitWithMetadataSource(
      ConsumerSettings<K, V> settings,
      Subscription subscription,
      Function<ConsumerRecord<K, V>, String> metadataFromRecord) {
    return Source.fromGraph(
        new SourceStage<>(
            settings,
            () ->
                SourceRun.committable(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    session -> new CommittableDecoder<>(settings, session, metadataFromRecord))));
  }

  /// As [#committableSource], a source for each partition that the group gives. An inner source
  /// ends when its partition is taken away; what it has emitted may still be committed before the
  /// partition is given up, if the stream is quick.
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedSource(
              ConsumerSettings<K, V> settings, Subscription.Topics subscription) {
    return commitWithMetadataPartitionedSource(settings, subscription, record -> "");
  }

  /// As [#committablePartitionedSource], with metadata as [#commitWithMetadataSource].
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          commitWithMetadataPartitionedSource(
              ConsumerSettings<K, V> settings,
              Subscription.Topics subscription,
              Function<ConsumerRecord<K, V>, String> metadataFromRecord) {
    return committablePartitioned(settings, subscription, null, metadataFromRecord);
  }

  /// As [#committablePartitionedSource], from offsets of the application's own: for output that
  /// keeps them, while the group is told for its lag.
  ///
  /// @param getOffsetsOnAssign gives the next offset to read of partitions that the source gets; of
  ///   those that it leaves out the committed one counts. May block; its failure fails the stream
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              Subscription.Topics subscription,
              Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>>
                  getOffsetsOnAssign) {
    return committablePartitioned(settings, subscription, getOffsetsOnAssign::apply, record -> "");
  }

  private static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitioned(
              ConsumerSettings<K, V> settings,
              Subscription.Topics subscription,
              GroupSession.@Nullable OffsetsOnAssign applicationOffsets,
              Function<ConsumerRecord<K, V>, String> metadata) {
    Function<GroupSession, SourceStage.Decoder<CommittableMessage<K, V>>> decoder =
        session -> new CommittableDecoder<>(settings, session, metadata);
    return Source.fromGraph(
        new PartitionedSourceStage<>(
            settings,
            () ->
                SourceRun.member(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    applicationOffsets,
                    decoder),
            run -> decoder.apply(Objects.requireNonNull(run.session()))));
  }

  /// A source for each partition that the group gives, from offsets that the application keeps with
  /// its output: exactly once, and shared among instances. Nothing is committed. What the group
  /// takes away is heard by [Subscription.Topics#withRebalanceHandler].
  ///
  /// @param getOffsetsOnAssign as in [#committablePartitionedManualOffsetSource]
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedManualOffsetSource(
              ConsumerSettings<K, V> settings,
              Subscription.Topics subscription,
              Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>>
                  getOffsetsOnAssign) {
    return Source.fromGraph(
        new PartitionedSourceStage<>(
            settings,
            () ->
                SourceRun.member(
                    settings.log().client(),
                    settings.group(),
                    subscription,
                    getOffsetsOnAssign::apply,
                    session -> new RecordDecoder<>(settings)),
            run -> new RecordDecoder<>(settings)));
  }

  /// As [#committableSource], with the offset as the context that travels beside the record. For
  /// [Committer#sinkWithOffsetContext] and [Producer#committableSinkWithOffsetContext].
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings, Subscription subscription) {
    return sourceWithOffsetContext(settings, subscription, record -> "");
  }

  /// As [#sourceWithOffsetContext], with metadata as [#commitWithMetadataSource].
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings,
          Subscription subscription,
          Function<ConsumerRecord<K, V>, String> metadataFromRecord) {
    return commitWithMetadataSource(settings, subscription, metadataFromRecord)
        .asSourceWithContext(CommittableMessage::committableOffset)
        .map(CommittableMessage::record);
  }

  /// Records that are committed before they are emitted: at most once. One commit for each record:
  /// slow. A record whose partition was taken away meanwhile is left to its next owner.
  public static <K, V> Source<ConsumerRecord<K, V>, Control> atMostOnceSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return committableSource(settings, subscription)
        .mapAsync(
            1,
            message ->
                message
                    .committableOffset()
                    .commitIfOwned()
                    .thenApply(
                        isOwned ->
                            isOwned ? List.of(message.record()) : List.<ConsumerRecord<K, V>>of()))
        .mapConcat(records -> records);
  }
}
