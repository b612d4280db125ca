package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the history of a share group with key order and a dead-letter topic. Producers record
/// their writes and commits as for [CompactionCheck]. The key of every event is a partition.
///
/// | Rule | Broken by |
/// |---|---|
/// | foreign | a delivery or dead letter that is not the record which was written at its offset |
/// | aborted read | a delivery or dead letter of a record whose commit was not requested before |
/// | lost | an acknowledged record that was neither accepted nor dead-lettered |
/// | redelivered | a fetch that began after a confirmed accept and returned that record |
/// | overtaken | a delivery before any worker had tried to finish an earlier record of its key |
/// | reordered | a fetch that began after the delivery of a later record of a key, and returned an earlier one |
/// | wrong dead letter | a dead letter of a record that was neither rejected nor out of deliveries |
///
/// A fetch begins when the client sends its request, which may be long before the `poll` that
/// returns its records. Every other time is that of an event, which is early for a beginning and
/// late for an end, so no rule fails a correct history.
///
/// An acknowledgement with an unknown outcome may have finished its record. A record may also run
/// out of deliveries that no worker reported, so for such a record only `reordered` applies. On a
/// compacted topic, any record but the last of its key may vanish.
public final class QueueCheck {

  /// A worker got a record. The result is a [Delivery].
  public static final String DELIVER = "deliver";

  /// A worker acknowledges the offset in the value. It fails only if it certainly had no effect.
  public static final String ACCEPT = "accept";

  public static final String RELEASE = "release";
  public static final String REJECT = "reject";

  /// The dead-letter topic has a record. The result is a [DeadLetter].
  public static final String DEAD_LETTER = "dead-letter";

  private static final int FINDINGS_PER_RULE_MAX = 20;

  /// A record as a worker received it.
  ///
  /// @param id of the [KeyedRecord]
  /// @param fetchNanos when the request that acquired it was sent, in the history's time
  public record Delivery(long offset, String id, int count, long fetchNanos) {

    static Delivery parse(String text) {
      String[] fields = text.split(" ", -1);
      return new Delivery(
          Long.parseLong(fields[0]),
          fields[1],
          Integer.parseInt(fields[2]),
          Long.parseLong(fields[3]));
    }

    @Override
    public String toString() {
      return offset + " " + id + " " + count + " " + fetchNanos;
    }
  }

  /// A record of the dead-letter topic.
  ///
  /// @param id of the [KeyedRecord] that it copies; empty without a copy
  public record DeadLetter(long offset, String id, int deliveries) {

    static DeadLetter parse(String text) {
      String[] fields = text.split(" ", -1);
      return new DeadLetter(Long.parseLong(fields[0]), fields[1], Integer.parseInt(fields[2]));
    }

    @Override
    public String toString() {
      return offset + " " + id + " " + deliveries;
    }
  }

  /// A record, and the earliest time at which each thing happened to it.
  private static final class Job {
    final String partition;
    final KeyedRecord record;
    final @Nullable String transaction;
    long offset = -1;
    boolean isAcknowledged;
    boolean hasDeadLetter;
    boolean isOutOfDeliveries;
    long deliveredNanos = Operation.NEVER;
    long acceptSentNanos = Operation.NEVER;
    long acceptConfirmedNanos = Operation.NEVER;
    long rejectSentNanos = Operation.NEVER;

    /// The beginning of the last fetch that returned it.
    long lastFetchNanos = Long.MIN_VALUE;

    Job(Operation write) {
      String[] fields = write.argument().split(" ", -1);
      partition = write.key();
      record = KeyedRecord.parse(fields[0]);
      transaction = fields.length > 1 ? fields[1] : null;
    }

    @Override
    public String toString() {
      return record.id() + " (key " + record.key() + ", offset " + offset + ")";
    }
  }

  private final int deliveriesMax;
  private final boolean isCompacted;
  private final Map<String, Job> byId = new HashMap<>();
  private final Map<String, NavigableMap<Long, Job>> byOffset = new TreeMap<>();
  private final Map<String, Operation> commits = new HashMap<>();
  private final Set<String> seenTransactions = new HashSet<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private QueueCheck(int deliveriesMax, boolean isCompacted) {
    this.deliveriesMax = deliveriesMax;
    this.isCompacted = isCompacted;
  }

  /// Checks a history that ends with all dead letters, after the group has finished its partitions.
  public static List<Finding> findings(
      List<Event> history, int deliveriesMax, boolean isCompacted) {
    QueueCheck check = new QueueCheck(deliveriesMax, isCompacted);
    Operation.of(history).forEach(check::add);
    for (NavigableMap<Long, Job> partition : check.byOffset.values()) {
      Map<String, List<Job>> byKey = new TreeMap<>();
      for (Job job : partition.values()) {
        byKey.computeIfAbsent(job.record.key(), _ -> new ArrayList<>()).add(job);
      }
      byKey.values().forEach(check::checkKey);
    }
    return check.findings;
  }

  private void add(Operation operation) {
    boolean isOk = operation.outcome() == Event.Type.OK;
    switch (operation.function()) {
      case CompactionCheck.WRITE -> {
        Job job = new Job(operation);
        byId.put(job.record.id(), job);
        job.isAcknowledged = isOk;
        if (isOk) {
          var _ = place(job.record.id(), Long.parseLong(operation.result()), operation);
        }
      }
      case CompactionCheck.COMMIT -> commits.put(operation.key(), operation);
      case DELIVER -> addDelivery(operation);
      case ACCEPT, REJECT -> addAcknowledgement(operation);
      case DEAD_LETTER -> addDeadLetter(operation);
      default -> {}
    }
  }

  private NavigableMap<Long, Job> partition(Operation operation) {
    return byOffset.computeIfAbsent(operation.key(), _ -> new TreeMap<>());
  }

  /// Notes that a record is at an offset. Returns null if that contradicts the history so far.
  private @Nullable Job place(String id, long offset, Operation operation) {
    Job job = byId.get(id);
    if (job == null
        || !job.partition.equals(operation.key())
        || (job.offset >= 0 && job.offset != offset)
        || !partition(operation).computeIfAbsent(offset, _ -> job).equals(job)) {
      found("foreign", operation.key(), operation.toString());
      return null;
    }
    job.offset = offset;
    return job;
  }

  /// Commits are added in the order in which they began, so a missing one had not begun.
  private void requireCommitted(Job job, Operation operation) {
    if (job.transaction != null) {
      if (commits.containsKey(job.transaction)) {
        seenTransactions.add(job.transaction);
      } else {
        found("aborted read", job.partition, job + ": " + operation);
      }
    }
  }

  private void addDelivery(Operation operation) {
    Delivery delivery = Delivery.parse(operation.result());
    Job job = place(delivery.id(), delivery.offset(), operation);
    if (job != null) {
      requireCommitted(job, operation);
      job.deliveredNanos = Math.min(job.deliveredNanos, operation.returnedNanos());
      job.lastFetchNanos = Math.max(job.lastFetchNanos, delivery.fetchNanos());
    }
  }

  private void addAcknowledgement(Operation operation) {
    Job job = partition(operation).get(Long.parseLong(operation.argument()));
    if (job == null || operation.outcome() == Event.Type.FAIL) {
      return;
    }
    if (operation.function().equals(REJECT)) {
      job.rejectSentNanos = Math.min(job.rejectSentNanos, operation.invokedNanos());
    } else {
      job.acceptSentNanos = Math.min(job.acceptSentNanos, operation.invokedNanos());
      job.acceptConfirmedNanos = Math.min(job.acceptConfirmedNanos, operation.returnedNanos());
    }
  }

  private void addDeadLetter(Operation operation) {
    DeadLetter letter = DeadLetter.parse(operation.result());
    Job job =
        letter.id().isEmpty() && isCompacted
            ? partition(operation).get(letter.offset())
            : place(letter.id(), letter.offset(), operation);
    if (job == null) {
      return;
    }
    requireCommitted(job, operation);
    job.hasDeadLetter = true;
    job.isOutOfDeliveries |= letter.deliveries() >= deliveriesMax;
    if (job.rejectSentNanos == Operation.NEVER && !job.isOutOfDeliveries) {
      found("wrong dead letter", job.partition, job + " after " + letter.deliveries() + " tries");
    }
  }

  /// A transaction with an unknown outcome was committed if a worker got any of its records.
  private boolean isCommitted(Job job) {
    if (job.transaction == null) {
      return job.isAcknowledged || job.deliveredNanos != Operation.NEVER;
    }
    Operation commit = commits.get(job.transaction);
    return commit != null
        && (commit.outcome() == Event.Type.OK || seenTransactions.contains(job.transaction));
  }

  /// @param jobs of one key, in offset order
  private void checkKey(List<Job> jobs) {
    Job firstDelivered = null;
    boolean isSuperseded = false;
    for (Job job : jobs.reversed()) {
      boolean mustBeFinished = isCommitted(job) && !(isCompacted && isSuperseded);
      if (mustBeFinished && job.acceptSentNanos == Operation.NEVER && !job.hasDeadLetter) {
        found("lost", job.partition, job + " was neither accepted nor dead-lettered");
      }
      if (job.lastFetchNanos > job.acceptConfirmedNanos) {
        found(
            "redelivered",
            job.partition,
            "%s was accepted by %s, and returned by a fetch that began at %s"
                .formatted(job, seconds(job.acceptConfirmedNanos), seconds(job.lastFetchNanos)));
      }
      if (firstDelivered != null) {
        checkOrder(job, mustBeFinished, firstDelivered);
      }
      if (firstDelivered == null || job.deliveredNanos < firstDelivered.deliveredNanos) {
        firstDelivered = job;
      }
      isSuperseded |= job.transaction == null || commits.containsKey(job.transaction);
    }
  }

  /// @param later the record that was delivered first among those after `job` with its key
  private void checkOrder(Job job, boolean mustBeFinished, Job later) {
    if (later.deliveredNanos == Operation.NEVER) {
      return;
    }
    String delivered = later + " was delivered by " + seconds(later.deliveredNanos);
    if (job.lastFetchNanos > later.deliveredNanos) {
      found(
          "reordered",
          job.partition,
          "%s, and %s by a fetch that began at %s"
              .formatted(delivered, job, seconds(job.lastFetchNanos)));
    } else if (mustBeFinished && !mayHaveFinished(job, later.deliveredNanos)) {
      found("overtaken", job.partition, delivered + ", while " + job + " was unfinished");
    }
  }

  private static boolean mayHaveFinished(Job job, long nanos) {
    return Math.min(job.acceptSentNanos, job.rejectSentNanos) < nanos || job.isOutOfDeliveries;
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.4f s", nanos / 1e9);
  }

  private void found(String rule, String partition, String details) {
    if (counts.merge(rule, 1, Integer::sum) <= FINDINGS_PER_RULE_MAX) {
      findings.add(new Finding(rule, partition, details));
    }
  }
}
