package io.floe.actors.transaction;

import io.floe.consensus.transaction.IdKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Logs one coordinator's evictions of transactional ids, each kind at most once an hour.
///
/// Thread-safety: none.
final class EvictionLog {
  private static final Logger LOG = LoggerFactory.getLogger(EvictionLog.class);
  private static final long INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  private final int partition;
  private final int idsMax;
  private final Map<IdKind, Long> loggedNanos = new EnumMap<>(IdKind.class);

  EvictionLog(int partition, int idsMax) {
    this.partition = partition;
    this.idsMax = idsMax;
  }

  void evicted(String transactionalId, IdKind kind, long idleMillis, long nowNanos) {
    Long last = loggedNanos.get(kind);
    if (last != null && nowNanos - last < INTERVAL_NANOS) {
      return;
    }
    loggedNanos.put(kind, nowNanos);
    boolean isRoutine = kind == IdKind.SUPERSEDED;
    LOG.atLevel(isRoutine ? Level.INFO : Level.WARN)
        .addKeyValue("partition", partition)
        .addKeyValue("transactionalId", transactionalId)
        .addKeyValue("idleSeconds", TimeUnit.MILLISECONDS.toSeconds(idleMillis))
        .addKeyValue("limit", idsMax)
        .log(
            isRoutine
                ? "evicting superseded transactional ids to stay within floe.transactions.max-ids"
                : "evicting idle transactional ids, whose producers must initialize again; raise"
                    + " floe.transactions.max-ids to keep them");
  }
}
