package io.floe.client;

import io.floe.client.ConsumerMessage.Committable;
import io.floe.client.ConsumerMessage.CommittableOffsetBatch;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.FlowWithContext;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;

/// Commits offsets of processed records, many together. What came last is committed when the
/// upstream completes.
///
/// Thread-safety: blueprints.
public final class Committer {
  private Committer() {}

  /// Commits, and says so after each batch.
  public static <C extends Committable> Flow<C, Done, NotUsed> flow(CommitterSettings settings) {
    return Committer.<C>batchFlow(settings).map(batch -> Done.getInstance());
  }

  /// Commits, and gives what was committed.
  public static <C extends Committable> Flow<C, CommittableOffsetBatch, NotUsed> batchFlow(
      CommitterSettings settings) {
    return Flow.<C>create()
        .groupedWithin(settings.maxBatch(), settings.maxInterval())
        .map(CommittableOffsetBatch::of)
        .mapAsync(settings.parallelism(), batch -> batch.commit().thenApply(done -> batch));
  }

  /// As [#batchFlow], for [Consumer#sourceWithOffsetContext]: commits the context of each element.
  /// What comes out is one element for each commit, with what was committed as its context.
  public static <E, C extends Committable>
      FlowWithContext<E, C, NotUsed, CommittableOffsetBatch, NotUsed> flowWithOffsetContext(
          CommitterSettings settings) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<E, C>>create()
            .map(Pair::second)
            .via(Committer.<C>batchFlow(settings))
            .map(batch -> Pair.create(NotUsed.getInstance(), batch)));
  }

  /// Commits. The stage completes when the last commit is done.
  public static <C extends Committable> Sink<C, CompletionStage<Done>> sink(
      CommitterSettings settings) {
    return Committer.<C>flow(settings).toMat(Sink.ignore(), Keep.right());
  }

  /// As [#sink], for [Consumer#sourceWithOffsetContext]: commits the context of each element.
  public static <E, C extends Committable>
      Sink<Pair<E, C>, CompletionStage<Done>> sinkWithOffsetContext(CommitterSettings settings) {
    return Flow.<Pair<E, C>>create()
        .map(Pair::second)
        .toMat(Committer.<C>sink(settings), Keep.right());
  }
}
