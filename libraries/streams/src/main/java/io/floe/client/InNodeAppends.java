package io.floe.client;

import io.floe.actors.log.LogService;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Admits and appends the batches of streams to the partitions that their own node leads.
///
/// A stream's thread neither waits for the schema registry nor decodes values. Such a batch becomes
/// a job, and the partition's later batches queue behind it. Each producer's limit of batches in
/// flight bounds that queue.
///
/// Thread-safety: any thread.
final class InNodeAppends {
  private final LogService node;
  private final Log log;
  private final Admission admission;

  /// The end of each partition's last job, while it has one.
  private final Map<PartitionId, CompletableFuture<Void>> lastJobs = new ConcurrentHashMap<>();

  InNodeAppends(LogService node) {
    this.node = node;
    this.log = node.log();
    admission = Admission.of(log);
  }

  void append(
      TopicRecord topic,
      PartitionLog partition,
      @Nullable String transactionalId,
      ByteBuffer retained,
      Consumer<AppendOutcome> onAnswer) {
    FeatureLevel level = transactionalId == null ? null : log.metadata().featureLevel();
    ByteBuffer batch = Admission.copyIfMarked(topic, retained);
    Admission.Request request = admission.request(subject -> true);
    int index = partition.id().index();
    if (!admission.decodesValues(topic) && !lastJobs.containsKey(partition.id())) {
      Admission.Result checked = request.tryAdmit(topic, index, batch, level);
      if (checked != null) {
        finish(topic, partition, transactionalId, checked, onAnswer);
        return;
      }
    }
    enqueue(
        partition.id(),
        onAnswer,
        () -> {
          Admission.Result checked = request.admit(topic, index, batch, level);
          finish(topic, partition, transactionalId, checked, onAnswer);
        });
  }

  private void enqueue(PartitionId id, Consumer<AppendOutcome> onAnswer, Runnable job) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletionStage<Void> previous = lastJobs.put(id, ended);
    CompletionStage<Void> turn =
        previous == null ? CompletableFuture.completedStage(null) : previous;
    turn.thenRunAsync(job, node.jobs().run("stream-validate"))
        .whenComplete(
            (done, failure) -> {
              lastJobs.remove(id, ended);
              ended.complete(null);
              if (failure != null) {
                onAnswer.accept(new AppendOutcome.Of(new AppendResult.Unknown(failure.toString())));
              }
            });
  }

  private void finish(
      TopicRecord topic,
      PartitionLog partition,
      @Nullable String transactionalId,
      Admission.Result checked,
      Consumer<AppendOutcome> onAnswer) {
    if (checked instanceof Admission.Unconfirmed unconfirmed) {
      onAnswer.accept(new AppendOutcome.Of(unconfirmed.result()));
    } else if (checked instanceof Admission.Refused refused) {
      partition.countInvalid();
      admission.report(refused, topic, log.refusals(), LogClient.CALLER);
      onAnswer.accept(new AppendOutcome.Invalid(refused.message()));
    } else if (checked instanceof Admission.Admitted admitted) {
      admitted.appendTo(
          partition, transactionalId, result -> onAnswer.accept(new AppendOutcome.Of(result)));
    } else {
      throw Exhaustive.unhandled(Admission.Result.class, checked);
    }
  }
}
