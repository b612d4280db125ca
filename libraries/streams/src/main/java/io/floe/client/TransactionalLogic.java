package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.api.log.AppendResult;
import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.Results;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.jspecify.annotations.Nullable;

/// One run of a transactional producer. A transaction holds whole envelopes and their offsets.
///
/// ```
///            envelope        interval, revocation        all records
///                            or end of upstream          acknowledged
///   (idle) -----------> (open) ---------------> (flushing) ----------> (committing)
///      ^                                                                    |
///      +--------------------------------------------------------------------+
///                            committed, with a new epoch
/// ```
///
/// It takes no envelope while it flushes or commits. Any failure aborts, and then fails the stage.
///
/// Thread-safety: as [ProducerLogic].
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
final class TransactionalLogic<K, V, P> extends ProducerLogic<K, V, P> {
  private static final Object COMMIT = new Object();

  private enum State {
    IDLE,
    OPEN,
    FLUSHING,
    COMMITTING,
    ABORTING
  }

  private final Inlet<Envelope<K, V, P>> in;
  private final TransactionSettings settings;
  private final TransactionRequests requests;
  private final Function<P, EmittedOffset> offsetOf;
  private final AsyncCallback<Runnable> tasks = createAsyncCallback(Runnable::run);

  /// The last record of each partition in the open transaction.
  private final Map<OwnedPartition, EmittedOffset> open = new HashMap<>();

  /// The last committed record of each partition that is still owned.
  private final Map<OwnedPartition, EmittedOffset> committed = new HashMap<>();

  private State state = State.IDLE;
  private boolean isCommitDue;
  private @Nullable ProducerIdentity producer;
  private @Nullable TransactionalOffsets source;

  TransactionalLogic(
      FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape,
      LogClient log,
      ProducerSettings<K, V> producerSettings,
      String transactionalId,
      TransactionSettings settings,
      Function<P, EmittedOffset> offsetOf) {
    super(shape, log, producerSettings, transactionalId);
    this.in = shape.in();
    this.settings = settings;
    this.requests = new TransactionRequests(log, transactionalId, producerSettings);
    this.offsetOf = offsetOf;
  }

  /// Runs before the first envelope, because it aborts an earlier run's transaction, whose pending
  /// offsets hold the source back.
  @Override
  void requestIdentity() {
    await(requests.init(settings.timeout()), this::begin);
  }

  private void await(CompletionStage<ProducerIdentity> request, Consumer<ProducerIdentity> next) {
    request.whenComplete(
        (identity, failure) ->
            tasks.invoke(
                () -> {
                  if (failure != null) {
                    fail(ClientErrors.unwrap(failure));
                  } else if (state != State.ABORTING) {
                    next.accept(identity);
                  }
                }));
  }

  private void begin(ProducerIdentity identity) {
    producer = identity;
    state = State.IDLE;
    start(identity);
  }

  @Override
  void taking(Envelope<K, V, P> envelope) {
    EmittedOffset record =
        offsetOf.apply(Objects.requireNonNull(envelope.passThrough(), "an envelope has no offset"));
    if (source == null) {
      source = record.source();
      source.onRevoked(() -> tasks.invoke(this::commitSoon));
    }
    if (!source.equals(record.source())) {
      throw new IllegalStateException(
          "a transactional flow takes the messages of one run of one source: restart the source and the flow together");
    }
    OwnedPartition partition = record.partition();
    EmittedOffset before = open.put(partition, record);
    if (before == null) {
      before = committed.get(partition);
    }
    if (before != null && before.sequence() >= record.sequence()) {
      // A commit between the two would cover output that is not in its transaction.
      throw new IllegalStateException(
          record
              + " reached the transactional flow twice or out of order: send one envelope for each message, in order, and use ProducerMessage.multi for several records");
    }
    if (state == State.IDLE) {
      state = State.OPEN;
      scheduleOnce(COMMIT, settings.commitInterval());
    }
    isCommitDue |= partition.isDrainedBy(record.offset());
  }

  @Override
  public void onTimer(Object key) {
    if (key == COMMIT) {
      commitSoon();
    } else {
      super.onTimer(key);
    }
  }

  private void commitSoon() {
    if (state == State.OPEN) {
      isCommitDue = true;
      proceed();
    }
  }

  @Override
  boolean isPaused() {
    return state != State.IDLE && state != State.OPEN;
  }

  @Override
  boolean advance(boolean isLast) {
    if (state == State.OPEN && (isCommitDue || isLast)) {
      state = State.FLUSHING;
      isCommitDue = false;
      cancelTimer(COMMIT);
      sendAll();
    }
    if (state == State.FLUSHING && isAllAcknowledged()) {
      state = State.COMMITTING;
      commit(Objects.requireNonNull(producer), Objects.requireNonNull(source));
    }
    return state == State.IDLE;
  }

  private void commit(ProducerIdentity identity, TransactionalOffsets from) {
    Map<OwnedPartition, CommittedOffset> offsets = TransactionalOffsets.after(open.values());
    await(
        requests.commit(identity, from, offsets),
        next -> {
          from.committed(offsets);
          committed.putAll(open);
          committed.keySet().removeIf(partition -> !partition.isOwned());
          open.clear();
          begin(next);
        });
  }

  @Override
  RuntimeException refused(
      TopicPartition partition, ProducerException.Reason reason, AppendResult.Refused refused) {
    TransactionError error =
        reason == ProducerException.Reason.PRODUCER_FENCED
            ? TransactionError.PRODUCER_FENCED
            : refused.transactionError();
    return error == null
        ? super.refused(partition, reason, refused)
        : requests.refused(error, refused.message());
  }

  @Override
  void upstreamFailed(Throwable failure) {
    fail(failure);
  }

  /// Aborts first, so that an application that exits on the failure leaves no reader waiting.
  @Override
  void failed(Throwable cause) {
    cancel(in, cause);
    abort().whenComplete((done, neverFails) -> tasks.invoke(() -> failStage(cause)));
  }

  private CompletionStage<?> abort() {
    requests.stop();
    boolean isOpen = state != State.IDLE && state != State.ABORTING;
    state = State.ABORTING;
    return isOpen
        ? requests.abort(Objects.requireNonNull(producer))
        : CompletableFuture.completedStage(true);
  }

  @Override
  public void postStop() {
    CompletionStage<?> aborted = abort();
    TransactionalOffsets from = source;
    if (from != null) {
      aborted.thenRun(from::flowEnded);
    }
  }
}
