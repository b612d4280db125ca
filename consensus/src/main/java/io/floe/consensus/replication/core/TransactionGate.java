package io.floe.consensus.replication.core;

import io.floe.consensus.replication.core.HeldRequests.Request;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Decides which transactional batches and markers get offsets, so that every transaction that is
/// open in the log is known to its coordinator and gets that coordinator's decision (I21, I24).
///
/// 1. A batch that would open a transaction is held, with its producer's later batches, until the
///    coordinator has confirmed the transaction and told its number.
/// 2. A marker voids its producer's pending and unused verifications. With KIP-890 held batches ask
///    again. Those of the older protocol are refused: they could join the next transaction.
/// 3. A marker closes an open transaction only if their numbers match.
/// 4. The gate asks the coordinator about each transaction that it inherited, and holds that
///    transaction's markers meanwhile. It also asks about each that stays open for ten seconds. An
///    answer that a marker has overtaken is dropped.
///
/// Numbers are not in the log. The gate therefore passes from a writer to its successor, and the
/// writer of a new epoch starts with a new one.
///
/// The gate never assigns an offset to a held request, because the shell must reserve space first.
/// It releases the request, and judges it again when it comes back.
///
/// Thread-safety: none. Source: `docs/internals/transactions.md`.
final class TransactionGate {
  /// What the writer does with a request.
  enum Verdict {
    ASSIGN,
    /// Acknowledge the marker without writing it, once everything before it is committed.
    SKIP,
    /// The gate has refused or holds the request.
    HANDLED
  }

  /// The producer state never forgets an open transaction, so their number bounds its size.
  static final int OPEN_MAX = 10_000;

  static final long RESOLVE_INTERVAL_NANOS = 10_000_000_000L;

  /// The number of an inherited transaction. Those below it belong to this gate's own aborts.
  private static final int NO_NUMBER = -1;

  /// Held batches count against the partition's unanswered bytes. They may take only a part, or an
  /// unavailable coordinator would stop the producers that do not need it.
  private static final int HELD_SHARE = 4;

  private final SegmentId origin;
  private final ProducerState producers;
  private final FirstBatchGate firstBatchGate;
  private final TransactionGateRules rules;
  private final SequencedMap<Long, Open> open = new LinkedHashMap<>();
  private final SequencedMap<Long, Verification> verifications = new LinkedHashMap<>();
  private final HeldRequests batches;
  private final HeldRequests markers;
  private long nextSerial;
  private int lastOrphanNumber = NO_NUMBER;

  private static final class Open {
    final short epoch;
    final long firstOffset;
    int number;
    @Nullable CoordinatorQuery query;

    /// The first tick at which it was open; valid once `hasTicked`.
    long openedNanos;

    long nextResolveNanos;
    boolean hasTicked;

    Open(short epoch, long firstOffset, int number) {
      this.epoch = epoch;
      this.firstOffset = firstOffset;
      this.number = number;
    }

    boolean isOrphan() {
      return number < NO_NUMBER;
    }
  }

  /// @param number [#NO_NUMBER] until the coordinator has answered
  private record Verification(
      CoordinatorQuery query,
      short epoch,
      String transactionalId,
      boolean addsPartition,
      int number) {
    boolean covers(BatchInfo batch, @Nullable String id) {
      return batch.producerEpoch() == epoch && transactionalId.equals(id);
    }
  }

  TransactionGate(
      SegmentId origin,
      ProducerState producers,
      FirstBatchGate firstBatchGate,
      WriterSettings settings,
      TransactionGateRules rules) {
    this.origin = origin;
    this.producers = producers;
    this.firstBatchGate = firstBatchGate;
    this.rules = rules;
    batches = new HeldRequests(settings.queuedBatchesMax(), settings.queuedBytesMax() / HELD_SHARE);
    markers = new HeldRequests(OPEN_MAX, Long.MAX_VALUE);
    producers
        .outcomes()
        .open()
        .forEach(
            (id, firstOffset) ->
                open.put(id, new Open(producers.epochOf(id), firstOffset, NO_NUMBER)));
  }

  int openCount() {
    return open.size();
  }

  boolean isOpen(long producerId) {
    return !open.isEmpty() && open.containsKey(producerId);
  }

  @Nullable OpenTransaction oldest(long nowNanos) {
    Map.Entry<Long, Open> first = open.firstEntry();
    if (first == null) {
      return null;
    }
    Open oldest = first.getValue();
    long ageNanos = oldest.hasTicked ? nowNanos - oldest.openedNanos : 0;
    return new OpenTransaction(first.getKey(), oldest.firstOffset, ageNanos);
  }

  int heldCount() {
    return batches.count() + markers.count();
  }

  boolean holdsBatchesOf(long producerId) {
    return batches.contains(producerId);
  }

  void step(WriterEvent.OfTransactions event, WriterEffects effects) {
    switch (event) {
      case WriterEvent.Verified e -> verified(e.query(), e.number(), effects);
      case WriterEvent.Resolved e -> resolved(e.query(), e.resolution(), effects);
      case WriterEvent.QueryFailed e -> failed(e, effects);
      case WriterEvent.ResolveRequested e -> resolve(e.producerId(), effects);
      case WriterEvent.TransactionTick e -> tick(e.nowNanos(), effects);
    }
  }

  /// Holds a batch, or refuses it if too many are held. Returns whether it is held.
  boolean hold(Request request, WriterEffects effects) {
    if (!batches.offer(request)) {
      firstBatchGate.refusedIfNew(request.batch(), producers);
      effects.refused(request.token(), AppendRefusal.OVERLOADED);
      return false;
    }
    effects.transactions().held(request.token());
    return true;
  }

  /// Gives up all held requests. Verifications stay valid.
  List<Request> removeHeld() {
    List<Request> removed = markers.removeAll();
    removed.addAll(batches.removeAll());
    return removed;
  }

  /// Judges a new batch that came without a transactional id.
  Verdict judgePlain(long token, BatchInfo batch, WriterEffects effects) {
    if (batch.kind() == BatchKind.PLAIN && !isOpen(batch.producerId())) {
      return Verdict.ASSIGN;
    }
    return refuse(
        token,
        batch,
        TransactionError.INVALID_TXN_STATE,
        batch.kind() == BatchKind.PLAIN
            ? "it has an open transaction, and the batch is not transactional"
            : "the batch is transactional, and the request has no transactional id",
        effects);
  }

  /// Judges a transactional batch that is new and in sequence.
  Verdict judge(WriterEvent.AppendTransactional append, WriterEffects effects) {
    BatchInfo batch = append.batch();
    long token = append.token();
    if (batch.kind() != BatchKind.TRANSACTIONAL || !batch.isIdempotent()) {
      String reason = "the request has a transactional id, and the batch is not transactional";
      return refuse(token, batch, TransactionError.INVALID_REQUEST, reason, effects);
    }
    Open current = open.get(batch.producerId());
    if (current != null && current.epoch == batch.producerEpoch()) {
      return current.isOrphan()
          ? refuse(
              token,
              batch,
              TransactionError.INVALID_TXN_STATE,
              "its coordinator does not know its transaction, which is being aborted",
              effects)
          : Verdict.ASSIGN;
    }
    if (append.addsPartition()
        && batch.baseSequence() != 0
        && !producers.knows(batch.producerId())) {
      // With KIP-890 each transaction has its own epoch, so an earlier batch is missing.
      effects.refused(token, AppendRefusal.OUT_OF_ORDER_SEQUENCE);
      return Verdict.HANDLED;
    }
    if (current == null && open.size() >= OPEN_MAX) {
      String reason =
          "the partition has reached its limit of "
              + OPEN_MAX
              + " (open transactions per partition)";
      return refuse(token, batch, TransactionError.CONCURRENT_TRANSACTIONS, reason, effects);
    }
    Verification known = verifications.get(batch.producerId());
    boolean isAsked = known != null && known.covers(batch, append.transactionalId());
    if (known == null || !isAsked || known.number() == NO_NUMBER) {
      if (hold(new Request(token, batch, append.transactionalId()), effects) && !isAsked) {
        verify(append, effects);
      }
      return Verdict.HANDLED;
    }
    if (current == null) {
      return Verdict.ASSIGN;
    }
    // The coordinator has moved on without a marker here. The batch must not join the old one.
    if (current.number == NO_NUMBER) {
      abortOrphan(batch.producerId(), current, effects);
    } else {
      resolveOnce(batch.producerId(), current, effects);
    }
    String reason = "its previous transaction is still open";
    return refuse(token, batch, TransactionError.CONCURRENT_TRANSACTIONS, reason, effects);
  }

  /// Records that a batch which [#judge] allowed has got its offset.
  void assigned(BatchInfo batch, long baseOffset) {
    if (!isOpen(batch.producerId())) {
      Verification used = Objects.requireNonNull(verifications.remove(batch.producerId()));
      open.put(batch.producerId(), new Open(batch.producerEpoch(), baseOffset, used.number()));
    }
  }

  private void verify(WriterEvent.AppendTransactional append, WriterEffects effects) {
    long producerId = append.batch().producerId();
    short epoch = append.batch().producerEpoch();
    CoordinatorQuery query = new CoordinatorQuery(origin, nextSerial++, producerId);
    verifications.putLast(
        producerId,
        new Verification(
            query, epoch, append.transactionalId(), append.addsPartition(), NO_NUMBER));
    if (verifications.size() > ProducerState.PRODUCERS_MAX) {
      voidVerification(verifications.firstEntry().getKey(), effects);
    }
    effects.transactions().verify(query, epoch, append.transactionalId(), append.addsPartition());
  }

  private void verified(CoordinatorQuery query, int number, WriterEffects effects) {
    Verification asked = verifications.get(query.producerId());
    if (asked != null && asked.query().equals(query)) {
      verifications.put(
          query.producerId(),
          new Verification(
              query, asked.epoch(), asked.transactionalId(), asked.addsPartition(), number));
      release(batches.remove(query.producerId()), effects);
    }
  }

  private void voidVerification(long producerId, WriterEffects effects) {
    Verification voided = verifications.remove(producerId);
    List<Request> held = batches.remove(producerId);
    if (voided == null || voided.addsPartition()) {
      release(held, effects);
      return;
    }
    for (Request request : held) {
      String reason = "its transaction ended while the batch was being verified";
      refuse(
          request.token(),
          request.batch(),
          TransactionError.CONCURRENT_TRANSACTIONS,
          reason,
          effects);
    }
  }

  /// Judges a marker. The writer must assign it if the verdict says so.
  Verdict judge(WriterEvent.AppendMarker append, WriterEffects effects) {
    BatchInfo marker = append.batch();
    long producerId = marker.producerId();
    Open current = open.get(producerId);
    if (current != null && current.number == NO_NUMBER && !rules.acknowledgesMismatch()) {
      if (markers.offer(new Request(append.token(), marker, null))) {
        effects.transactions().held(append.token());
      } else {
        effects.refused(append.token(), AppendRefusal.OVERLOADED);
      }
      resolveOnce(producerId, current, effects);
      return Verdict.HANDLED;
    }
    boolean isOld = producers.check(marker) == ProducerState.FENCED;
    if (current == null
        ? append.number() < 0
        : isOld || !rules.isSameTransaction(current.number, append.number())) {
      if (rules.acknowledgesMismatch()) {
        return Verdict.SKIP;
      }
      if (current != null) {
        resolveOnce(producerId, current, effects);
      }
      String reason = "the marker does not belong to its open transaction";
      return refuse(append.token(), marker, TransactionError.INVALID_TXN_STATE, reason, effects);
    }
    open.remove(producerId);
    if (rules.markerVoidsVerification()) {
      voidVerification(producerId, effects);
    }
    // The log's newer epoch keeps the marker's transaction out for good. A refusal would make the
    // coordinator retry for ever.
    return isOld ? Verdict.SKIP : Verdict.ASSIGN;
  }

  private void tick(long nowNanos, WriterEffects effects) {
    open.forEach(
        (producerId, current) -> {
          if (!current.hasTicked) {
            current.hasTicked = true;
            current.openedNanos = nowNanos;
            current.nextResolveNanos = nowNanos + RESOLVE_INTERVAL_NANOS;
          }
          if (current.number < 0 || nowNanos - current.nextResolveNanos >= 0) {
            current.nextResolveNanos = nowNanos + RESOLVE_INTERVAL_NANOS;
            resolveOnce(producerId, current, effects);
          }
        });
  }

  /// Asks now, even if an older request is unanswered.
  private void resolve(long producerId, WriterEffects effects) {
    Open current = open.get(producerId);
    if (current != null) {
      current.query = null;
      resolveOnce(producerId, current, effects);
    }
  }

  private void resolveOnce(long producerId, Open current, WriterEffects effects) {
    if (current.query == null) {
      CoordinatorQuery query = new CoordinatorQuery(origin, nextSerial++, producerId);
      current.query = query;
      effects.transactions().resolve(query);
    }
  }

  private void resolved(CoordinatorQuery query, Resolution resolution, WriterEffects effects) {
    long producerId = query.producerId();
    Open current = open.get(producerId);
    if (current == null || (!query.equals(current.query) && rules.dropsOvertakenAnswer())) {
      return;
    }
    current.query = null;
    switch (resolution) {
      case Resolution.Ongoing(int number) when isKnownAs(current, number) ->
          current.number = number;
      case Resolution.Decided(Marker marker)
          when isKnownAs(current, marker.number())
              && marker.producer().epoch() >= current.epoch -> {
        current.number = marker.number();
        if (!markers.contains(producerId)) {
          effects.transactions().appendMarker(marker, current.firstOffset, false);
        }
      }
      // An answer about another transaction also means that this one is unknown.
      case Resolution.Ongoing _, Resolution.Decided _, Resolution.Unknown _ ->
          abortOrphan(producerId, current, effects);
    }
    release(markers.remove(producerId), effects);
  }

  private static boolean isKnownAs(Open current, int number) {
    return current.number == NO_NUMBER || current.number == number;
  }

  /// The abort gets a number of its own, so that it can close no other transaction.
  private void abortOrphan(long producerId, Open current, WriterEffects effects) {
    if (!current.isOrphan()) {
      current.number = --lastOrphanNumber;
    }
    Marker abort =
        new Marker(new ProducerIdentity(producerId, current.epoch), current.number, false, 0);
    effects.transactions().appendMarker(abort, current.firstOffset, true);
    release(markers.remove(producerId), effects);
  }

  private void failed(WriterEvent.QueryFailed failure, WriterEffects effects) {
    long producerId = failure.query().producerId();
    Open current = open.get(producerId);
    if (current != null && failure.query().equals(current.query)) {
      current.query = null;
      for (Request held : markers.remove(producerId)) {
        refuse(held.token(), held.batch(), failure.error(), failure.reason(), effects);
      }
    }
    Verification asked = verifications.get(producerId);
    if (asked != null && asked.query().equals(failure.query())) {
      verifications.remove(producerId);
      List<Request> others = new ArrayList<>();
      for (Request held : batches.remove(producerId)) {
        if (asked.covers(held.batch(), held.transactionalId())) {
          refuse(held.token(), held.batch(), failure.error(), failure.reason(), effects);
        } else {
          others.add(held);
        }
      }
      release(others, effects);
    }
  }

  private static void release(List<Request> held, WriterEffects effects) {
    for (int i = held.size() - 1; i >= 0; i--) {
      effects.transactions().release(held.get(i).token());
    }
  }

  private Verdict refuse(
      long token, BatchInfo batch, TransactionError error, String reason, WriterEffects effects) {
    firstBatchGate.refusedIfNew(batch, producers);
    effects.transactions().notVerified(token, error, reason);
    return Verdict.HANDLED;
  }
}
