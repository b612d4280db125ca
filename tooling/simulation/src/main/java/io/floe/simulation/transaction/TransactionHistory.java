package io.floe.simulation.transaction;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.transaction.TransactionEntry;
import io.floe.consensus.transaction.TransactionRecord;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The checkers of I21 to I25. They see the committed logs, and what clients and readers were told.
/// They share no code with the cores.
///
/// Errors: [BrokenInvariant].
public final class TransactionHistory {
  private static final String ATOMIC = "I21 Atomic";
  private static final String READ_COMMITTED = "I22 ReadCommitted";
  private static final String STABLE_MONOTONE = "I23 StableMonotone";
  private static final String OPEN_IS_KNOWN = "I24 OpenIsKnown";
  private static final String FENCED = "I25 Fenced";

  private final Map<TransactionCase, Long> cases = new EnumMap<>(TransactionCase.class);

  /// The coordinator's committed state.
  private final Map<String, TransactionEntry> entries = new TreeMap<>();

  private final Map<Name, Boolean> decisions = new HashMap<>();
  private final Map<PartitionId, Log> logs = new TreeMap<>();
  private final Map<ProducerIdentity, String> holders = new HashMap<>();
  private final List<ClientTransaction> clientTransactions = new ArrayList<>();

  /// By content. An offset commit that was repeated is in the log more than once.
  private final Map<Long, List<Part>> partsOfWrites = new HashMap<>();

  /// By key, in log order.
  private final Map<Integer, List<OffsetWrite>> offsets = new HashMap<>();

  /// A transaction as the coordinator names it.
  private record Name(long producerId, int number) {
    static Name of(TransactionEntry entry) {
      return new Name(entry.transactionProducer().id(), entry.number());
    }
  }

  /// @param part null outside a transaction
  private record OffsetWrite(long value, @Nullable Part part) {}

  /// A transaction's records in one partition.
  private static final class Part {
    final Name name;
    final long firstOffset;
    boolean isOpen = true;
    boolean isCommitted;

    Part(Name name, long firstOffset) {
      this.name = name;
      this.firstOffset = firstOffset;
    }
  }

  private static final class Log {
    /// By producer id, oldest first.
    final Map<Long, Part> open = new LinkedHashMap<>();

    final Map<Long, Part> byOffset = new HashMap<>();
    final Map<Long, Short> markerEpochs = new HashMap<>();

    /// The highest last stable offset that a writer has published, and that writer's epoch.
    long stableOffset;

    int stableEpoch;

    long firstOpenOffset() {
      return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().firstOffset;
    }
  }

  public void count(TransactionCase reached) {
    cases.merge(reached, 1L, Long::sum);
  }

  public Map<TransactionCase, Long> cases() {
    return cases;
  }

  private Log log(PartitionId partition) {
    return logs.computeIfAbsent(partition, _ -> new Log());
  }

  // ---- committed logs

  /// The coordinator's log has committed its next record.
  public void committed(TransactionRecord record) {
    switch (record) {
      case TransactionEntry entry -> committed(entry);
      case TransactionRecord.Expired(String id) -> {
        entries.remove(id);
        count(TransactionCase.TRANSACTIONAL_ID_EXPIRED);
      }
      case TransactionRecord.NextProducer _ -> {}
    }
    logs.forEach(
        (partition, log) -> log.open.values().forEach(part -> checkKnown(partition, part)));
  }

  private void committed(TransactionEntry entry) {
    entries.put(entry.transactionalId(), entry);
    if (entry.isPrepared()) {
      boolean isCommit = entry.state() == TransactionState.PREPARE_COMMIT;
      Boolean before = decisions.put(Name.of(entry), isCommit);
      check(before == null || before == isCommit, ATOMIC, "decided both ways: %s", entry);
      if (before == null && entry.producer().id() != entry.transactionProducer().id()) {
        count(TransactionCase.EPOCH_EXHAUSTED);
      }
    }
  }

  /// The producer's transaction that contains the partition, according to the coordinator's log.
  private @Nullable Name known(long producerId, PartitionId partition) {
    for (TransactionEntry entry : entries.values()) {
      if (entry.state().isOpen()
          && entry.transactionProducer().id() == producerId
          && entry.partitions().contains(partition)) {
        return Name.of(entry);
      }
    }
    return null;
  }

  private void checkKnown(PartitionId partition, Part part) {
    check(
        part.name.equals(known(part.name.producerId(), partition)),
        OPEN_IS_KNOWN,
        "%s is open at offset %s of %s, and the coordinator has %s",
        part.name,
        part.firstOffset,
        partition,
        entries.values());
  }

  /// A data partition has committed its next batch.
  public void committed(PartitionId partition, long offset, long content, BatchInfo batch) {
    ProducerIdentity producer = new ProducerIdentity(batch.producerId(), batch.producerEpoch());
    switch (batch.kind()) {
      case PLAIN -> {}
      case TRANSACTIONAL ->
          log(partition).byOffset.put(offset, written(partition, offset, content, producer));
      case COMMIT, ABORT -> marked(partition, offset, producer, batch.kind() == BatchKind.COMMIT);
    }
  }

  /// The partition of offsets has committed its next record.
  public void committed(PartitionId partition, long offset, OffsetRecord record) {
    switch (record) {
      case OffsetRecord.Value value when value.isCopy() -> {}
      case OffsetRecord.Value(int key, long value, ProducerIdentity producer, boolean _) -> {
        Part part = producer == null ? null : written(partition, offset, value, producer);
        offsets.computeIfAbsent(key, _ -> new ArrayList<>()).add(new OffsetWrite(value, part));
      }
      case OffsetRecord.End(ProducerIdentity producer, boolean isCommit) ->
          marked(partition, offset, producer, isCommit);
    }
  }

  private Part written(
      PartitionId partition, long offset, long content, ProducerIdentity producer) {
    Log log = log(partition);
    check(
        producer.epoch() >= log.markerEpochs.getOrDefault(producer.id(), (short) 0),
        FENCED,
        "%s writes offset %s of %s after a marker with a higher epoch",
        producer,
        offset,
        partition);
    Name name = known(producer.id(), partition);
    check(
        name != null,
        OPEN_IS_KNOWN,
        "%s writes offset %s of %s, and the coordinator has %s",
        producer,
        offset,
        partition,
        entries.values());
    Part part =
        log.open.computeIfAbsent(
            producer.id(), _ -> new Part(Objects.requireNonNull(name), offset));
    partsOfWrites.computeIfAbsent(content, _ -> new ArrayList<>()).add(part);
    return part;
  }

  private void marked(
      PartitionId partition, long offset, ProducerIdentity producer, boolean isCommit) {
    Log log = log(partition);
    log.markerEpochs.merge(producer.id(), producer.epoch(), (a, b) -> a > b ? a : b);
    Part part = log.open.remove(producer.id());
    if (part == null) {
      count(TransactionCase.MARKER_WITH_NOTHING_OPEN);
      return;
    }
    Boolean decision = decisions.get(part.name);
    check(
        Objects.equals(decision, isCommit),
        ATOMIC,
        "offset %s of %s %s %s, which is %s",
        offset,
        partition,
        isCommit ? "commits" : "aborts",
        part.name,
        decision == null ? "not decided" : "decided the other way");
    part.isOpen = false;
    part.isCommitted = isCommit;
  }

  // ---- readers

  /// The writer of an epoch has a last stable offset.
  public void published(PartitionId partition, int epoch, long stableOffset) {
    Log log = log(partition);
    check(
        stableOffset <= log.firstOpenOffset(),
        READ_COMMITTED,
        "the last stable offset of %s is %s, and the transaction at %s has no committed marker",
        partition,
        stableOffset,
        log.firstOpenOffset());
    check(
        stableOffset >= log.stableOffset || epoch < log.stableEpoch,
        STABLE_MONOTONE,
        "the last stable offset of %s falls from %s to %s",
        partition,
        log.stableOffset,
        stableOffset);
    if (stableOffset >= log.stableOffset) {
      log.stableOffset = stableOffset;
      log.stableEpoch = Math.max(log.stableEpoch, epoch);
    }
  }

  /// A committed reader has passed a transactional batch.
  ///
  /// @param isVisible whether its application got the records
  public void read(PartitionId partition, long offset, boolean isVisible) {
    Part part = log(partition).byOffset.get(offset);
    boolean isDecided = part != null && !part.isOpen;
    boolean isCommitted = part != null && part.isCommitted;
    check(
        isDecided && isVisible == isCommitted,
        READ_COMMITTED,
        "a reader %s offset %s of %s, which is %s",
        isVisible ? "gets" : "skips",
        offset,
        partition,
        isCommitted ? "committed" : isDecided ? "aborted" : "undecided");
    if (!isVisible) {
      count(TransactionCase.READ_SKIPPED_AN_ABORTED_BATCH);
    }
  }

  /// A group coordinator that has applied exactly the committed log holds this for a key.
  ///
  /// @param value the committed one, or -1
  public void fetched(int key, long value, boolean hasPending) {
    OffsetWrite latest = new OffsetWrite(-1, null);
    boolean isPending = false;
    for (OffsetWrite write : offsets.getOrDefault(key, List.of())) {
      Part part = write.part();
      isPending |= part != null && part.isOpen;
      latest = part == null || part.isCommitted ? write : latest;
    }
    check(
        value == latest.value() && hasPending == isPending,
        ATOMIC,
        "key %s has offset %s (pending: %s), and the log says %s (pending: %s)",
        key,
        value,
        hasPending,
        latest.value(),
        isPending);
    if (latest.part() != null) {
      count(TransactionCase.OFFSET_COMMITTED_BY_A_TRANSACTION);
    }
  }

  // ---- clients

  /// Two processes with the same identity could not be fenced from each other.
  void issued(ProducerIdentity identity, String client) {
    String before = holders.put(identity, client);
    check(before == null, FENCED, "%s is given to %s and to %s", identity, before, client);
  }

  ClientTransaction begin(String name) {
    clientTransactions.add(new ClientTransaction(name));
    return clientTransactions.getLast();
  }

  // ---- the end

  /// A transaction that has not ended, or null. By I24 the coordinator's log has them all.
  public @Nullable TransactionEntry unfinished() {
    return entries.values().stream()
        .filter(entry -> entry.state().isOpen())
        .findFirst()
        .orElse(null);
  }

  /// Checks that each transaction took effect wholly or not at all, and as its client was told.
  /// Every transaction must have ended.
  public void checkClients() {
    for (ClientTransaction each : clientTransactions) {
      List<Long> committed = each.writes.stream().filter(this::isCommitted).toList();
      boolean isAtomic =
          committed.isEmpty()
              ? !each.isCommitAcknowledged
              : committed.equals(each.writes)
                  && each.isCommitRequested
                  && !each.isAbortAcknowledged;
      if (!isAtomic) {
        check(
            each.mayMeetALateRequest,
            ATOMIC,
            "%s wrote %s and %s, but %s are committed",
            each.name,
            each.writes,
            each.isCommitRequested && !each.isAbortAcknowledged
                ? "asked to commit"
                : "did not commit",
            committed);
        count(TransactionCase.ANOMALY_OF_THE_OLDER_PROTOCOL);
      }
    }
  }

  private boolean isCommitted(long content) {
    return partsOfWrites.getOrDefault(content, List.of()).stream()
        .anyMatch(part -> part.isCommitted);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void check(
      boolean holds, String invariant, String detail, @Nullable Object... args) {
    if (!holds) {
      throw new BrokenInvariant(invariant, String.format(detail, args));
    }
  }
}
