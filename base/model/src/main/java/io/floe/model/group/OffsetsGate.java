package io.floe.model.group;

import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which transactional offset commits and markers enter a partition of
/// `__consumer_offsets`. It lives as long as one leadership, and is called in log order.
///
/// 1. Every commit is verified by the transaction's coordinator, which tells the transaction's
///    number. The gate therefore needs to remember no producer epochs.
/// 2. A marker voids the verifications of its producer that began before it.
/// 3. A marker closes an open transaction only if the numbers match. With nothing open it passes.
/// 4. The coordinator is asked about each inherited transaction, whose markers are refused until
///    its number is known, and every ten seconds about each open one. An answer that a marker has
///    overtaken is dropped.
///
/// Thread-safety: none.
public final class OffsetsGate {
  public static final long RESOLVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The pause before a question is repeated that has led neither to a number nor to a marker.
  public static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The number of an open transaction that its coordinator does not know, and of its abort.
  public static final int ORPHAN = -2;

  /// The number of an inherited transaction.
  private static final int UNKNOWN = -1;

  /// Producers whose last marker is remembered.
  static final int MARKED_MAX = 4096;

  private final Map<Long, Open> open = new LinkedHashMap<>();

  /// By producer id, the value of [#markers] after its last marker; oldest first.
  private final Map<Long, Long> lastMarkers = new LinkedHashMap<>();

  private long markers;

  /// Stands in for the last marker of each producer that is not remembered.
  private long forgotten;

  /// A request to a transaction coordinator, taken before it is sent. Valid for this gate only.
  ///
  /// @param markers how many markers had passed the gate
  public record Question(long producerId, long markers) {}

  private static final class Open {
    final ProducerIdentity producer;
    int number;
    long dueNanos;

    Open(ProducerIdentity producer, int number, long dueNanos) {
      this.producer = producer;
      this.number = number;
      this.dueNanos = dueNanos;
    }
  }

  /// @param inherited the producers with pending offsets in the log
  public OffsetsGate(Collection<ProducerIdentity> inherited, long nowNanos) {
    inherited.forEach(producer -> open.put(producer.id(), new Open(producer, UNKNOWN, nowNanos)));
  }

  /// Begins a verification.
  public Question question(long producerId) {
    return new Question(producerId, markers);
  }

  /// Whether a marker of the producer may have passed since the question was taken.
  public boolean isOvertaken(Question question) {
    return lastMarkers.getOrDefault(question.producerId(), forgotten) > question.markers();
  }

  /// Admits a verified commit, which the caller then appends. After false it may verify again, but
  /// only with KIP-890: a commit of the older protocol could join the next transaction.
  ///
  /// @param number the coordinator's answer to `verification`
  public boolean admitCommit(Question verification, short epoch, int number, long nowNanos) {
    if (isOvertaken(verification)) {
      return false;
    }
    Open transaction =
        open.computeIfAbsent(
            verification.producerId(),
            id ->
                new Open(
                    new ProducerIdentity(id, epoch), number, nowNanos + RESOLVE_INTERVAL_NANOS));
    return transaction.producer.epoch() == epoch && identify(transaction, number);
  }

  /// Whether [#admitMarker] would admit it now.
  public boolean fitsMarker(long producerId, int number) {
    Open transaction = open.get(producerId);
    return transaction == null || transaction.number == number;
  }

  /// Admits a marker, which the caller then appends, and acknowledges once it is committed.
  public boolean admitMarker(long producerId, int number) {
    if (!fitsMarker(producerId, number)) {
      return false;
    }
    open.remove(producerId);
    lastMarkers.remove(producerId);
    lastMarkers.put(producerId, ++markers);
    if (lastMarkers.size() > MARKED_MAX) {
      Iterator<Long> oldest = lastMarkers.values().iterator();
      forgotten = oldest.next();
      oldest.remove();
    }
    return true;
  }

  public int openCount() {
    return open.size();
  }

  /// Begins to resolve the producer's open transaction; null if it has none.
  public @Nullable Question resolve(long producerId) {
    return open.containsKey(producerId) ? question(producerId) : null;
  }

  /// Begins to resolve the open transactions whose time has come.
  public List<Question> due(long nowNanos) {
    List<Question> due = new ArrayList<>();
    for (Open transaction : open.values()) {
      if (nowNanos - transaction.dueNanos >= 0) {
        transaction.dueNanos = nowNanos + RETRY_NANOS;
        due.add(question(transaction.producer.id()));
      }
    }
    return due;
  }

  /// Takes the answer to a question of [#resolve] or [#due].
  ///
  /// @return the marker to offer to [#admitMarker], or null. Its number is [#ORPHAN] if it aborts a
  ///   transaction that the coordinator does not know
  public @Nullable Marker resolved(Question question, Resolution answer, long nowNanos) {
    Open transaction = open.get(question.producerId());
    if (transaction == null || isOvertaken(question)) {
      return null;
    }
    if (answer instanceof Resolution.Ongoing ongoing && identify(transaction, ongoing.number())) {
      transaction.dueNanos = nowNanos + RESOLVE_INTERVAL_NANOS;
      return null;
    }
    if (answer instanceof Resolution.Decided decided
        && identify(transaction, decided.marker().number())) {
      return decided.marker();
    }
    // An answer about another number also means that the coordinator has lost this transaction.
    transaction.number = ORPHAN;
    return new Marker(transaction.producer, ORPHAN, false, -1);
  }

  /// Whether the coordinator's current transaction is this one. An inherited one must be, because
  /// the coordinator begins no other before the marker is committed here (I24 OpenIsKnown).
  private static boolean identify(Open transaction, int number) {
    if (transaction.number == UNKNOWN) {
      transaction.number = number;
    }
    return transaction.number == number;
  }
}
