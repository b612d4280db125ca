package io.floe.consensus.transaction;

import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The markers of one decided transaction. Each is sent until it is committed or its topic is
/// deleted.
final class MarkerDelivery {
  private static final Backoff RETRY = Backoff.ofMillis(20, 500);

  /// A marker without an answer is sent again after this time.
  private static final long ANSWER_TIMEOUT_MILLIS = 5_000;

  private static final class Attempt {
    long dueMillis;
    int failures;

    Attempt(long dueMillis) {
      this.dueMillis = dueMillis;
    }
  }

  private final TransactionEntry entry;
  private final Marker marker;
  private final Map<PartitionId, Attempt> pending = new LinkedHashMap<>();

  MarkerDelivery(TransactionEntry entry, int coordinatorEpoch, long nowMillis) {
    this.entry = entry;
    marker = entry.marker(coordinatorEpoch);
    entry.partitions().forEach(partition -> pending.put(partition, new Attempt(nowMillis)));
  }

  void sendDue(PartitionCatalog catalog, long nowMillis, TransactionEffects effects) {
    // Metadata that is older than the transaction may lack a topic because it has yet to learn of
    // it.
    boolean knowsAllCreations = catalog.version() >= entry.metadataVersion();
    var attempts = pending.entrySet().iterator();
    while (attempts.hasNext()) {
      Map.Entry<PartitionId, Attempt> attempt = attempts.next();
      if (nowMillis < attempt.getValue().dueMillis) {
        continue;
      }
      if (knowsAllCreations && !catalog.contains(attempt.getKey())) {
        attempts.remove();
      } else {
        attempt.getValue().dueMillis = nowMillis + ANSWER_TIMEOUT_MILLIS;
        effects.sendMarker(attempt.getKey(), marker);
      }
    }
  }

  void answered(TransactionEvent.MarkerAnswered answer, long nowMillis) {
    Attempt attempt = pending.get(answer.partition());
    if (attempt == null || !answer.marker().equals(marker)) {
      return;
    }
    if (answer.isCommitted()) {
      pending.remove(answer.partition());
    } else {
      attempt.dueMillis = nowMillis + RETRY.pauseMillis(++attempt.failures);
    }
  }

  Set<PartitionId> pending() {
    return pending.keySet();
  }
}
