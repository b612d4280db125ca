package io.floe.http.v1.records;

import io.floe.api.producer.OwnProducer;
import io.floe.api.transaction.TransactionException;
import io.floe.http.filter.RecordFilter;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One request of a replay: it sends some dead letters of one partition back to their topics. The
/// copies and their entry in the [ReplayLedger] are one transaction, so a repeated replay sends
/// each letter once.
///
/// Thread-safety: the thread of the request.
final class Replay {
  private static final int PROBLEMS_MAX = 10;

  /// After this, a request takes no further letter. Reading originals can be slow.
  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// A partition, and once it is begun, the next offset and the end that it had then. With a moving
  /// end, the replay would never finish while its records fail again.
  private static final Pattern CURSOR =
      Pattern.compile("(\\d{1,9})(?:\\.(\\d{1,18})\\.(\\d{1,18}))?");

  private final Call call;
  private final TopicRecord topic;
  private final int partition;
  private final List<ReplayCopies.Copy> copies = new ArrayList<>();
  private final List<ReplayStep.SkippedLetter> problems = new ArrayList<>();
  private long alreadyReplayed;
  private long skipped;

  private Replay(Call call, TopicRecord topic, int partition) {
    this.call = call;
    this.topic = topic;
    this.partition = partition;
  }

  static ApiResponse step(Call call) {
    call.requireNoBody();
    TopicRecord topic = call.topic();
    RecordFilter filter = ReadOptions.filter(call);
    Matcher cursor = CURSOR.matcher(Objects.requireNonNullElse(call.query("cursor"), "0"));
    if (!cursor.matches() || topic.partition(Integer.parseInt(cursor.group(1))) == null) {
      throw Problem.invalid("cursor", "is not the cursor of an earlier response");
    }
    if (!call.metadata().featureLevel().isAtLeast(FeatureLevel.RELEASE_0_5)) {
      throw new Problem(
          409,
          "conflict",
          "a replay needs feature level "
              + FeatureLevel.RELEASE_0_5.number()
              + "; finish the upgrade with 'floe cluster upgrade finalize'");
    }
    Replay replay = new Replay(call, topic, Integer.parseInt(cursor.group(1)));
    return ApiResponse.ok(
        cursor.group(2) == null
            ? replay.run(filter, Start.EARLIEST, Long.MAX_VALUE)
            : replay.run(
                filter,
                Start.offset(Long.parseLong(cursor.group(2))),
                Long.parseLong(cursor.group(3))));
  }

  private ReplayStep run(@Nullable RecordFilter filter, Start start, long knownEnd) {
    MergedRead read = new MergedRead(call, topic, Map.of(partition, start), Leaders.UNTIL_FAILOVER);
    read.run(ReadOptions.whole(ReadOptions.LIMIT_MAX, filter), 0);
    LeaderRead.Result result = read.partitions().require(partition);
    long end = Math.min(knownEnd, result.end());
    List<RecordCopy> letters =
        read.records().stream().filter(letter -> letter.offset() < end).toList();
    long next = letters.isEmpty() ? result.nextOffset() : replay(letters, result.nextOffset());
    for (Skipped range : read.skipped()) {
      if (range.reason().equals(Skipped.DAMAGED) && range.fromOffset() < Math.min(next, end)) {
        skip(range.fromOffset(), range.detail());
      }
    }
    String cursor =
        next < end
            ? partition + "." + next + "." + end
            : topic.partition(partition + 1) == null ? null : Integer.toString(partition + 1);
    return new ReplayStep(
        call.isDryRun(),
        targets(),
        alreadyReplayed,
        skipped,
        problems,
        read.scannedRecords(),
        cursor);
  }

  /// Replays the first letters, and returns the offset at which to continue.
  private long replay(List<RecordCopy> letters, long scannedEnd) {
    ReplayLedger ledger =
        new ReplayLedger(call, new PartitionId(topic.id(), partition), letters.getFirst().offset());
    ReplayCopies source = new ReplayCopies(call, topic);
    long deadlineNanos = System.nanoTime() + STEP_NANOS;
    long bytes = 0;
    long next = scannedEnd;
    for (RecordCopy letter : letters) {
      if (letter.offset() >= ledger.endOffset()
          || bytes > ReadOptions.BYTES_MAX
          || (copies.size() + skipped > 0 && System.nanoTime() - deadlineNanos >= 0)) {
        next = letter.offset();
        break;
      }
      try {
        if (ledger.contains(letter.offset())) {
          alreadyReplayed++;
        } else {
          copies.add(source.of(letter));
          bytes += copies.getLast().entry().payloadBytes();
        }
      } catch (ReplayCopies.Unfit unfit) {
        skip(letter.offset(), String.valueOf(unfit.getMessage()));
      }
    }
    if (!copies.isEmpty() && !call.isDryRun()) {
      call.requireWithin(QuotaKind.PRODUCE_BYTES);
      call.charge(QuotaKind.PRODUCE_BYTES, bytes);
      send(ledger);
    }
    return next;
  }

  private void send(ReplayLedger ledger) {
    OwnProducer producer = null;
    try {
      producer = new OwnProducer(call.node(), "replay-" + topic.id().value() + "-" + partition);
      ledger.reload(producer);
      int count = copies.size();
      copies.removeIf(copy -> ledger.contains(copy.letterOffset()));
      alreadyReplayed += count - copies.size();
      ledger.add(producer, copies.stream().map(ReplayCopies.Copy::letterOffset).toList());
      copies.stream()
          .collect(
              Collectors.groupingBy(
                  copy -> new PartitionId(copy.topic().id(), copy.partition()),
                  Collectors.mapping(ReplayCopies.Copy::entry, Collectors.toList())))
          .forEach(producer::send);
      producer.commit();
      producer = null;
    } catch (TransactionException e) {
      throw Problem.outcomeUnknown(
          "the replay has stopped, and may be repeated unless another one is running: "
              + e.getMessage());
    } finally {
      if (producer != null) {
        producer.abandon();
      }
    }
  }

  private void skip(long offset, String reason) {
    if (skipped++ < PROBLEMS_MAX) {
      problems.add(new ReplayStep.SkippedLetter(partition, offset, reason));
    }
  }

  private List<ReplayStep.Target> targets() {
    Map<String, ReplayStep.Target> targets = new TreeMap<>();
    for (ReplayCopies.Copy copy : copies) {
      targets.merge(
          copy.topic().name(),
          new ReplayStep.Target(copy.topic().name(), 1, copy.topic().isCompacted()),
          ReplayStep.Target::plus);
    }
    return List.copyOf(targets.values());
  }
}
