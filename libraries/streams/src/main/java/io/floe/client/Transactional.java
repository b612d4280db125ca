package io.floe.client;

import io.floe.client.ConsumerMessage.TransactionalMessage;
import io.floe.client.ConsumerMessage.TransactionalOffset;
import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.Results;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.FlowWithContext;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceWithContext;

/// Exactly-once processing from topic to topic: a flow writes its records and the source's offsets
/// in one transaction.
///
/// Each message of the source must reach the flow as exactly one envelope, in the order of its
/// partition. Use [ProducerMessage#multi] for several records and [ProducerMessage#passThrough] for
/// none. Effects outside the log are not part of the transaction.
///
/// Errors: a flow aborts its open transaction, then fails with [TransactionalException],
/// [ProducerException], [ClientSecurityException] or the failure of its upstream. Restart the
/// source and the flow together.
///
/// Thread-safety: blueprints. A run fences all earlier runs with its transactional id, so each
/// instance of an application needs its own.
public final class Transactional {
  /// As in Kafka's protocol. A cluster may allow less.
  private static final int ID_BYTES_MAX = Short.MAX_VALUE;

  private Transactional() {}

  /// The committed records of the partitions that the group assigns, whatever the settings'
  /// isolation level. It gives up a revoked partition once the flow has committed what was emitted
  /// from it, and leaves the group at once when the stream fails.
  public static <K, V> Source<TransactionalMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, Subscription.Topics subscription) {
    return Source.fromGraph(
            new SourceStage<>(
                settings.withIsolationLevel(IsolationLevel.READ_COMMITTED),
                () ->
                    SourceRun.member(
                        settings.log().client(),
                        settings.group(),
                        subscription,
                        null,
                        session -> new TransactionalDecoder<>(settings, session))))
        .watchTermination(Transactional::leaveOnFailure);
  }

  private static Consumer.Control leaveOnFailure(
      Consumer.Control control, CompletionStage<Done> termination) {
    termination.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            control.drainAndShutdown(termination, Runnable::run);
          }
        });
    return control;
  }

  /// As [#source], with the offset as the context of each record.
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, TransactionalOffset, Consumer.Control>
          sourceWithOffsetContext(
              ConsumerSettings<K, V> settings, Subscription.Topics subscription) {
    return source(settings, subscription)
        .asSourceWithContext(TransactionalMessage::partitionOffset)
        .map(TransactionalMessage::record);
  }

  /// Writes the envelopes of one [#source] in transactions, with the [TransactionSettings] of the
  /// actor system that runs it.
  ///
  /// A result is emitted when its records are acknowledged, which is before their transaction
  /// commits. The flow completes after its last commit. If the downstream cancels, it aborts the
  /// open transaction.
  public static <K, V, E extends Envelope<K, V, TransactionalOffset>>
      Flow<E, Results<K, V, TransactionalOffset>, NotUsed> flow(
          ProducerSettings<K, V> settings, String transactionalId) {
    requireId(transactionalId);
    return Flow.<E, Results<K, V, TransactionalOffset>, NotUsed>fromMaterializer(
            (materializer, attributes) ->
                flow(settings, transactionalId, TransactionSettings.create(materializer.system())))
        .mapMaterializedValue(created -> NotUsed.getInstance());
  }

  /// As [#flow(ProducerSettings,String)], with these settings.
  public static <K, V, E extends Envelope<K, V, TransactionalOffset>>
      Flow<E, Results<K, V, TransactionalOffset>, NotUsed> flow(
          ProducerSettings<K, V> settings,
          String transactionalId,
          TransactionSettings transactions) {
    requireId(transactionalId);
    return Flow.<E>create()
        .<Envelope<K, V, TransactionalOffset>>map(envelope -> envelope)
        .via(
            ProducerStage.transactional(
                settings.log().client(),
                settings,
                transactionalId,
                transactions,
                TransactionalOffset::emitted));
  }

  /// As [#flow(ProducerSettings,String)], without the results. The stage completes after the last
  /// commit.
  public static <K, V, E extends Envelope<K, V, TransactionalOffset>>
      Sink<E, CompletionStage<Done>> sink(ProducerSettings<K, V> settings, String transactionalId) {
    return Transactional.<K, V, E>flow(settings, transactionalId)
        .toMat(Sink.ignore(), Keep.right());
  }

  /// As [#sink(ProducerSettings,String)], with these settings.
  public static <K, V, E extends Envelope<K, V, TransactionalOffset>>
      Sink<E, CompletionStage<Done>> sink(
          ProducerSettings<K, V> settings,
          String transactionalId,
          TransactionSettings transactions) {
    return Transactional.<K, V, E>flow(settings, transactionalId, transactions)
        .toMat(Sink.ignore(), Keep.right());
  }

  /// As [#flow(ProducerSettings,String)], for [#sourceWithOffsetContext].
  public static <K, V, E extends Envelope<K, V, ?>>
      FlowWithContext<
              E,
              TransactionalOffset,
              Results<K, V, TransactionalOffset>,
              TransactionalOffset,
              NotUsed>
          flowWithOffsetContext(ProducerSettings<K, V> settings, String transactionalId) {
    return withContext(flow(settings, transactionalId));
  }

  /// As [#flowWithOffsetContext(ProducerSettings,String)], with these settings.
  public static <K, V, E extends Envelope<K, V, ?>>
      FlowWithContext<
              E,
              TransactionalOffset,
              Results<K, V, TransactionalOffset>,
              TransactionalOffset,
              NotUsed>
          flowWithOffsetContext(
              ProducerSettings<K, V> settings,
              String transactionalId,
              TransactionSettings transactions) {
    return withContext(flow(settings, transactionalId, transactions));
  }

  /// As [#sink(ProducerSettings,String)], for [#sourceWithOffsetContext].
  public static <K, V, E extends Envelope<K, V, ?>>
      Sink<Pair<E, TransactionalOffset>, CompletionStage<Done>> sinkWithOffsetContext(
          ProducerSettings<K, V> settings, String transactionalId) {
    return Transactional.<K, V, E>flowWithOffsetContext(settings, transactionalId)
        .asFlow()
        .toMat(Sink.ignore(), Keep.right());
  }

  /// As [#sinkWithOffsetContext(ProducerSettings,String)], with these settings.
  public static <K, V, E extends Envelope<K, V, ?>>
      Sink<Pair<E, TransactionalOffset>, CompletionStage<Done>> sinkWithOffsetContext(
          ProducerSettings<K, V> settings,
          String transactionalId,
          TransactionSettings transactions) {
    return Transactional.<K, V, E>flowWithOffsetContext(settings, transactionalId, transactions)
        .asFlow()
        .toMat(Sink.ignore(), Keep.right());
  }

  private static <K, V, E extends Envelope<K, V, ?>>
      FlowWithContext<
              E,
              TransactionalOffset,
              Results<K, V, TransactionalOffset>,
              TransactionalOffset,
              NotUsed>
          withContext(
              Flow<Envelope<K, V, TransactionalOffset>, Results<K, V, TransactionalOffset>, NotUsed>
                  flow) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<E, TransactionalOffset>>create()
            .<Envelope<K, V, TransactionalOffset>>map(
                pair -> pair.first().withPassThrough(pair.second()))
            .via(flow)
            .map(results -> Pair.create(results, results.passThrough())));
  }

  private static void requireId(String transactionalId) {
    if (transactionalId.isEmpty()) {
      throw new IllegalArgumentException("the transactional id is empty");
    }
    int bytes = transactionalId.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > ID_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the transactional id has " + bytes + " bytes, the limit is " + ID_BYTES_MAX);
    }
  }
}
