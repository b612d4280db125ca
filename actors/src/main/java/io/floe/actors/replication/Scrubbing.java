package io.floe.actors.replication;

import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.consensus.placement.ScrubSchedule;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/// Looks at every byte of this node's sealed copies, one copy at a time: what an operator asks for
/// first, then what a reader met damage in, then whatever is due ([ScrubSchedule]). Compares each
/// with what was sealed, and has a copy that is not that made anew from another node.
///
/// An open segment cannot be verified: it changes. One that a reader met damage in is rolled, if
/// its writer is here, and looked at as soon as it is sealed.
public final class Scrubbing extends AbstractMatchingBehavior<Scrubbing.Command> {

  /// What it is told.
  public sealed interface Command {}

  /// An operator wants all copies of a topic verified, or of all topics.
  public record Verify(String token, @Nullable TopicId topic, ActorRef<VerificationReport> replyTo)
      implements Command {}

  public record Reports(ActorRef<ReportsAnswer> replyTo) implements Command {}

  /// Of the newest requests of operators, the oldest first.
  public record ReportsAnswer(List<VerificationReport> reports) {
    public ReportsAnswer {
      reports = List.copyOf(reports);
    }
  }

  /// A read met damage.
  public record Suspect(SegmentId segment) implements Command {}

  private enum Tick implements Command {
    TICK
  }

  private record Looked(
      SegmentId segment, @Nullable ScrubResult result, @Nullable Throwable failure)
      implements Command {}

  private record Remembered(SortedMap<SegmentId, Long> anchors) implements Command {}

  private record Written(@Nullable Throwable failure) implements Command {}

  /// Asks a writer here for a planned roll.
  @FunctionalInterface
  interface Rolls {
    void roll(PartitionId partition, SegmentId segment, String reason);
  }

  private static final Duration TICK_MAX = Duration.ofSeconds(10);
  private static final Duration TICK_MIN = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofMinutes(10);
  private static final long WRITE_NANOS = 60_000_000_000L;
  private static final long ROLL_NANOS = 60_000_000_000L;

  /// Requests of operators that are remembered.
  private static final int RUNS_MAX = 16;

  private static final int OPEN_SUSPECTS_MAX = 1_000;

  private final SegmentStore store;
  private final ReplicaId self;
  private final WriterId writer;
  private final ScrubSettings settings;
  private final ScrubMemory memory;
  private final Executor mayBlock;
  private final Supplier<MetadataState> metadata;
  private final Consumer<SegmentId> onBad;
  private final Rolls rolls;
  private final ReplicationMetrics metrics;
  private final ScrubSchedule schedule;
  private final LinkedHashMap<String, Run> runs = new LinkedHashMap<>();

  /// Met damage while they were open, with when their roll was asked for.
  private final Map<SegmentId, Long> openSuspects = new HashMap<>();

  /// Without a footer at the last look.
  private final Set<SegmentId> unfinished = new TreeSet<>();

  private SortedMap<SegmentId, ReplicaVerdicts.Listed> listed = new TreeMap<>();
  private @Nullable MetadataState seen;
  private @Nullable SegmentId looking;
  private @Nullable Run lookingFor;
  private boolean isRemembered;
  private boolean isWriting;
  private boolean isChanged;
  private long writtenNanos = System.nanoTime();

  /// One request of an operator.
  private static final class Run {
    private final String token;
    private final List<SegmentId> left;
    private final int total;
    private final int openSegments;
    private final List<ReplicaCheck> found = new ArrayList<>();
    private int foundCount;
    private int checked;
    private long checkedBytes;

    Run(String token, List<SegmentId> segments, int openSegments) {
      this.token = token;
      this.left = new ArrayList<>(segments.reversed());
      this.total = segments.size();
      this.openSegments = openSegments;
    }

    void add(ReplicaCheck check, long sizeBytes) {
      checked++;
      checkedBytes += sizeBytes;
      if (!check.isHealthy()) {
        foundCount++;
        if (found.size() < VerificationReport.FOUND_MAX) {
          found.add(check);
        }
      }
    }

    VerificationReport report() {
      return new VerificationReport(
          token, checked == total, total, checked, checkedBytes, openSegments, found, foundCount);
    }
  }

  private Scrubbing(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Replication.Parts parts,
      Supplier<MetadataState> metadata,
      Consumer<SegmentId> onBad,
      Rolls rolls) {
    super(context);
    context.setLoggerName(Scrubbing.class);
    this.store = parts.store();
    this.self = parts.self();
    this.writer = parts.writer();
    this.settings = parts.scrub();
    this.memory = new ScrubMemory(settings.memory());
    this.mayBlock = parts.mayBlock();
    this.metadata = metadata;
    this.onBad = onBad;
    this.rolls = rolls;
    this.metrics = parts.metrics();
    this.schedule =
        new ScrubSchedule(
            self.node(), Math.max(1, settings.interval().toMillis()), RETRY.toMillis());
    context.pipeToSelf(
        CompletableFuture.supplyAsync(memory::read, mayBlock),
        (anchors, failure) -> new Remembered(anchors == null ? new TreeMap<>() : anchors));
    timers.startTimerWithFixedDelay(Tick.TICK, tick(settings));
  }

  private static Duration tick(ScrubSettings settings) {
    Duration tenth = settings.interval().dividedBy(10);
    return settings.isOff() || tenth.compareTo(TICK_MAX) > 0
        ? TICK_MAX
        : tenth.compareTo(TICK_MIN) < 0 ? TICK_MIN : tenth;
  }

  /// @param metadata shows a segment's removal before its replica is deleted, which would otherwise
  ///   be reported as missing
  /// @param onBad a copy here is to be made anew
  static Behavior<Command> create(
      Replication.Parts parts,
      Supplier<MetadataState> metadata,
      Consumer<SegmentId> onBad,
      Rolls rolls) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new Scrubbing(context, timers, parts, metadata, onBad, rolls)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Verify verify -> onVerify(verify);
      case Reports asked ->
          asked.replyTo().tell(new ReportsAnswer(runs.values().stream().map(Run::report).toList()));
      case Suspect suspect -> onSuspect(suspect.segment());
      case Tick tick -> onTick();
      case Looked looked -> onLooked(looked);
      case Remembered remembered -> {
        isRemembered = true;
        schedule.remember(remembered.anchors());
        onTick();
      }
      case Written written -> {
        isWriting = false;
        if (written.failure() != null) {
          getContext()
              .getLog()
              .atWarn()
              .addKeyValue("cause", written.failure().toString())
              .log("the times of the last scrubs could not be saved");
        }
      }
    }
    return this;
  }

  // ---- what there is

  /// Follows the metadata, when it has changed. Looks at every segment of the cluster.
  private void follow() {
    MetadataState state = metadata.get();
    if (state == seen) {
      return;
    }
    seen = state;
    listed = listedHere(state);
    unfinished.retainAll(listed.keySet());
    followSchedule();
    for (SegmentId segment : List.copyOf(openSuspects.keySet())) {
      if (listed.containsKey(segment)) {
        openSuspects.remove(segment);
        schedule.suspect(segment);
      } else if (unsealed(state, segment) == null) {
        openSuspects.remove(segment); // It has left the chain, or was sealed without this store.
      }
    }
  }

  private void followSchedule() {
    if (isRemembered) {
      schedule.follow(listed.keySet(), System.currentTimeMillis());
    }
  }

  private SortedMap<SegmentId, ReplicaVerdicts.Listed> listedHere(MetadataState state) {
    TreeMap<SegmentId, ReplicaVerdicts.Listed> here = new TreeMap<>();
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        for (SegmentRecord segment : partition.chain()) {
          ReplicaVerdicts.Listed copy = listedHere(id, topic.name(), segment);
          if (copy != null) {
            here.put(segment.id(), copy);
          }
        }
      }
    }
    return here;
  }

  private ReplicaVerdicts.@Nullable Listed listedHere(
      PartitionId id, String topic, SegmentRecord segment) {
    return segment.state() instanceof SegmentState.Sealed sealed && sealed.replicas().contains(self)
        ? new ReplicaVerdicts.Listed(id, topic, segment.id(), segment.baseOffset(), sealed)
        : null;
  }

  /// A copy as the metadata lists it now, without a look at all others; null when it went away.
  private ReplicaVerdicts.@Nullable Listed listedNow(SegmentId id) {
    ReplicaVerdicts.Listed before = listed.get(id);
    if (before == null) {
      return null;
    }
    PartitionRecord partition = metadata.get().partition(before.partition());
    if (partition != null) {
      for (SegmentRecord segment : partition.chain()) {
        if (segment.id().equals(id)) {
          return listedHere(before.partition(), before.topic(), segment);
        }
      }
    }
    return null;
  }

  private void onVerify(Verify asked) {
    Run known = runs.get(asked.token());
    if (known == null) {
      follow();
      List<SegmentId> segments = new ArrayList<>();
      for (ReplicaVerdicts.Listed each : listed.values()) {
        if (asked.topic() == null || each.partition().topic().equals(asked.topic())) {
          segments.add(each.segment());
        }
      }
      known = new Run(asked.token(), segments, openHere(asked.topic()));
      while (runs.size() >= RUNS_MAX) {
        runs.remove(runs.firstEntry().getKey());
      }
      runs.put(asked.token(), known);
    }
    asked.replyTo().tell(known.report());
    lookOn();
  }

  private int openHere(@Nullable TopicId topic) {
    MetadataState state = seen;
    int open = 0;
    if (state != null) {
      for (TopicRecord each : state.topics()) {
        for (PartitionRecord partition : each.partitions()) {
          boolean isMeant = topic == null || each.id().equals(topic);
          open += isMeant && partition.last().replicas().contains(self) ? 1 : 0;
        }
      }
    }
    return open;
  }

  private void onSuspect(SegmentId segment) {
    if (!listed.containsKey(segment)) {
      follow(); // Readers that meet damage come in crowds.
    }
    if (listed.containsKey(segment)) {
      schedule.suspect(segment);
      lookOn();
      return;
    }
    long now = System.nanoTime();
    Long askedNanos = openSuspects.get(segment);
    boolean isDue = askedNanos == null || now - askedNanos > ROLL_NANOS;
    Place place = isDue ? unsealed(metadata.get(), segment) : null;
    if (place != null && openSuspects.size() < OPEN_SUSPECTS_MAX) {
      openSuspects.put(segment, now);
      getContext()
          .getLog()
          .atWarn()
          .addKeyValue("partition", place.partition())
          .addKeyValue("segment", segment)
          .log("a read met damage in an open segment: it is sealed, then repaired");
      if (place.record().writer().equals(writer)) {
        rolls.roll(place.partition(), segment, "damaged");
      }
    }
  }

  private record Place(PartitionId partition, SegmentRecord record) {}

  private static @Nullable Place unsealed(MetadataState state, SegmentId segment) {
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        if (partition.last().id().equals(segment)) {
          return new Place(new PartitionId(topic.id(), partition.index()), partition.last());
        }
      }
    }
    return null;
  }

  // ---- one look after the other

  private void onTick() {
    follow();
    followSchedule(); // Also when only the clock has moved.
    lookOn();
    remember();
  }

  private void lookOn() {
    if (looking != null) {
      return;
    }
    for (Run run : runs.values()) {
      if (!run.left.isEmpty()) {
        look(run.left.removeLast(), run);
        return;
      }
    }
    // What somebody met damage in is looked at in any case.
    if (!settings.isOff() || !schedule.isWithoutSuspects()) {
      SegmentId next = schedule.next(System.currentTimeMillis());
      if (next != null) {
        look(next, null);
      }
    }
  }

  private void look(SegmentId segment, @Nullable Run run) {
    looking = segment;
    lookingFor = run;
    getContext()
        .pipeToSelf(
            store.verify(
                segment, run == null ? settings.bytesPerSecond() : settings.askedBytesPerSecond()),
            (result, failure) -> new Looked(segment, result, failure));
  }

  private void onLooked(Looked looked) {
    Run run = lookingFor;
    looking = null;
    lookingFor = null;
    SegmentId segment = looked.segment();
    ReplicaVerdicts.Listed meant = listedNow(segment);
    if (meant == null) {
      // It went away meanwhile; nothing is wrong with that. The next tick forgets it.
      schedule.failed(segment, System.currentTimeMillis());
      if (run != null) {
        run.checked++;
      }
    } else {
      ReplicaCheck check =
          ReplicaVerdicts.of(
              meant,
              looked.result(),
              looked.result() != null || store.segments().contains(segment),
              looked.result() == null && store.status(segment) != null,
              looked.failure());
      if (run != null) {
        run.add(check, looked.result() == null ? 0 : looked.result().sizeBytes());
      }
      judge(meant, check);
    }
    lookOn();
  }

  private void judge(ReplicaVerdicts.Listed meant, ReplicaCheck check) {
    long now = System.currentTimeMillis();
    SegmentId segment = meant.segment();
    boolean isStillUnfinished = unfinished.remove(segment);
    switch (check.verdict()) {
      case HEALTHY -> verified(segment, now);
      case DAMAGED, DIFFERS, MISSING -> {
        verified(segment, now);
        heal(meant, check);
      }
      case UNFINISHED -> {
        schedule.failed(segment, now);
        if (isStillUnfinished) {
          heal(meant, check); // Whoever was to finish it has not, for as long as a retry takes.
        } else {
          unfinished.add(segment);
        }
      }
      case UNKNOWN -> {
        schedule.failed(segment, now);
        getContext()
            .getLog()
            .atWarn()
            .addKeyValue("segment", segment)
            .addKeyValue("cause", check.problem())
            .log("a replica could not be verified");
      }
    }
  }

  private void verified(SegmentId segment, long nowMillis) {
    schedule.verified(segment, nowMillis);
    isChanged = true;
  }

  private void heal(ReplicaVerdicts.Listed meant, ReplicaCheck check) {
    metrics.failedVerification();
    boolean isOnly = meant.sealed().replicas().size() == 1;
    var entry = isOnly ? getContext().getLog().atError() : getContext().getLog().atWarn();
    entry
        .addKeyValue("partition", meant.partition())
        .addKeyValue("segment", meant.segment())
        .addKeyValue("cause", check.problem())
        .log(
            isOnly
                ? "the only replica of a segment failed verification"
                : "a replica failed verification; repairing it from another node");
    onBad.accept(meant.segment());
  }

  private void remember() {
    long now = System.nanoTime();
    if (!isChanged || isWriting || now - writtenNanos < WRITE_NANOS) {
      return;
    }
    isChanged = false;
    isWriting = true;
    writtenNanos = now;
    SortedMap<SegmentId, Long> anchors = schedule.anchors();
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                () -> {
                  try {
                    memory.write(anchors);
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                },
                mayBlock),
            (done, failure) -> new Written(failure));
  }
}
