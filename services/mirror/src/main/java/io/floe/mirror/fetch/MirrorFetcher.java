package io.floe.mirror.fetch;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.PartitionLog;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.cluster.PartitionProgress;
import io.floe.mirror.source.Source;
import io.floe.mirror.source.SourceConnections;
import io.floe.model.Backoff;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Gatherers;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job that copies the records of one mirror, for the partitions that this node leads. It
/// follows the metadata, keeps a connection to the source, and batches the cores' proposals.
///
/// A step lasts as long as its connection, so that a fetch costs no change of threads.
///
/// Thread-safety: the public methods may be called from any thread, and do not block.
public final class MirrorFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorFetcher.class);
  private static final Pace PACE =
      new Pace(Pace.UNTIL_WOKEN, Duration.ofMillis(250), Backoff.constant(Duration.ofSeconds(1)));

  private final String name;
  private final LocalCluster cluster;
  private final SourceConnections sources;
  private final FetchMemory memory;
  private final SourceFacts facts;
  private final long trimNanos;
  private final Jobs jobs;
  private final Job job;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final Map<PartitionId, PartitionCopy> copies = new ConcurrentHashMap<>();
  private final LongAdder copiedRecords = new LongAdder();
  private final LongAdder fetchedBytes = new LongAdder();
  private volatile @Nullable SourceLeaders source;
  private volatile boolean isClosed;

  // The following belong to the job.
  private final Host host = new Host();
  private final RateLimit rate = new RateLimit(System.nanoTime());
  private final Map<PartitionCopy, MirrorChange.EpochStart> epochStarts = new LinkedHashMap<>();
  private List<PartitionCopy> active = List.of();
  private @Nullable Mirror mirror;
  private long followedVersion = -1;
  private int appendsInFlight;
  private long trimmedNanos = System.nanoTime();

  /// The first step waits for [#wake].
  ///
  /// @param sources closed by the caller, after [#close]
  /// @param trimInterval between two moves of the log starts
  public MirrorFetcher(
      String name,
      LocalCluster cluster,
      SourceConnections sources,
      FetchMemory memory,
      Duration trimInterval) {
    this.name = name;
    this.cluster = cluster;
    this.sources = sources;
    this.memory = memory;
    jobs = cluster.node().jobs();
    facts = new SourceFacts(jobs, () -> sources.open(cluster.mirror(name).spec()));
    trimNanos = trimInterval.toNanos();
    job = jobs.repeat("mirror-" + name, PACE, this::step);
  }

  /// After a failure it leaves the pause alone, so that a busy cluster does not flood the source.
  public void wake() {
    if (!isWoken.getAndSet(true)) {
      SourceLeaders connected = source;
      if (connected != null) {
        connected.wakeup();
      } else if (job.problem() == null) {
        job.wake();
      }
    }
  }

  /// The job disconnects, and then closes itself.
  public void close() {
    isClosed = true;
    facts.close();
    wake();
    job.wake();
  }

  public List<PartitionProgress> progress() {
    long now = System.nanoTime();
    return copies.values().stream().map(copy -> copy.progress(now)).toList();
  }

  /// Why it has no connection, or null.
  public @Nullable String problem() {
    return job.problem();
  }

  public long copiedRecords() {
    return copiedRecords.sum();
  }

  public long fetchedBytes() {
    return fetchedBytes.sum();
  }

  private void step() throws IOException {
    try {
      if (isClosed) {
        finish();
      } else {
        fetch();
      }
    } catch (RuntimeException e) {
      disconnect();
      if (isClosed) {
        return;
      }
      switch (e) {
        case MirrorException _ -> throw new IOException(e.getMessage(), e);
        case KafkaException failure ->
            throw new IOException(
                Source.unusable("fetch from the source", "Read on the topics", failure)
                    .getMessage(),
                e);
        default -> throw e;
      }
    }
  }

  private void fetch() {
    while (!isClosed && !jobs.isClosed()) {
      isWoken.set(false);
      follow(cluster.metadata());
      drainInbox();
      proposeEpochs();
      trim();
      Mirror current = mirror;
      if (current == null || active.isEmpty()) {
        break;
      }
      SourceLeaders connected = connect(current);
      connected.poll();
      if (connected.hasAnswered() && job.problem() != null) {
        // Only the end of a step ends the problem. The next one keeps the connection.
        job.wake();
        return;
      }
    }
    disconnect();
  }

  private SourceLeaders connect(Mirror current) {
    SourceLeaders connected = source;
    if (connected == null) {
      connected =
          new SourceLeaders(
              sources.settings(current.spec()),
              current.sourceClusterId(),
              memory,
              rate,
              fetchedBytes);
      connected.copy(active);
      source = connected;
    }
    return connected;
  }

  /// The answers to the last appends free their memory, which other mirrors share.
  private void finish() {
    disconnect();
    isWoken.set(false);
    drainInbox();
    if (appendsInFlight == 0) {
      job.close();
    }
  }

  private void drainInbox() {
    for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
      task.run();
    }
  }

  private void disconnect() {
    SourceLeaders connected = source;
    source = null;
    if (connected != null) {
      connected.close();
    }
  }

  private void follow(MetadataState state) {
    if (state.version() == followedVersion) {
      return;
    }
    followedVersion = state.version();
    Mirror before = mirror;
    Mirror now = state.mirrors().mirrors().get(name);
    mirror = now;
    if (before == null
        || now == null
        || !before.spec().source().equals(now.spec().source())
        || !Objects.equals(before.spec().profile(), now.spec().profile())) {
      disconnect();
    }
    List<PartitionCopy> next = new ArrayList<>();
    Set<PartitionId> led = new HashSet<>();
    int everywhere = 0;
    for (MirrorTopic topic : state.mirrors().topicsOf(name)) {
      TopicRecord record = state.topic(topic.id());
      if (record != null && topic.isMirrored()) {
        List<PartitionCopy> own = copiesOf(topic, record);
        own.forEach(copy -> led.add(copy.log.id()));
        if (topic.status() == MirrorTopic.Status.MIRRORING) {
          next.addAll(own);
          everywhere += record.partitions().size();
        }
      }
    }
    copies.keySet().retainAll(led);
    activate(next, before != null && now != null && before.version() != now.version());
    long total = now == null ? 0 : now.spec().rateBytes();
    rate.set(
        total == 0
            ? 0
            : Math.max(1, (long) ((double) total * next.size() / Math.max(1, everywhere))),
        System.nanoTime());
  }

  @SuppressWarnings("ReferenceEquality") // A new object is a new leadership.
  private List<PartitionCopy> copiesOf(MirrorTopic topic, TopicRecord record) {
    List<PartitionCopy> own = new ArrayList<>();
    for (int index = 0; index < record.partitions().size(); index++) {
      PartitionId id = new PartitionId(topic.id(), index);
      PartitionLog log = cluster.node().log().partition(Caller.NODE, id);
      if (log != null) {
        own.add(
            copies.compute(
                id,
                (_, known) ->
                    known != null && known.log == log
                        ? known
                        : new PartitionCopy(log, topic, host)));
      }
    }
    return own;
  }

  /// @param mayBeResumed whether a failure may have been committed and resumed unseen
  private void activate(List<PartitionCopy> next, boolean mayBeResumed) {
    Set<PartitionCopy> stopped = new HashSet<>(active);
    for (PartitionCopy copy : next) {
      boolean isNew = !stopped.remove(copy);
      if (isNew) {
        copy.resumed();
      }
      if (isNew || mayBeResumed) {
        copy.core.retry();
      }
    }
    stopped.forEach(copy -> copy.lostLeader(null));
    active = next;
    SourceLeaders connected = source;
    if (connected != null) {
      connected.copy(next);
    }
  }

  private void proposeEpochs() {
    if (epochStarts.isEmpty()) {
      return;
    }
    for (List<PartitionCopy> part : inParts(List.copyOf(epochStarts.keySet()))) {
      List<MirrorChange.EpochStart> items =
          part.stream().map(copy -> Objects.requireNonNull(epochStarts.get(copy))).toList();
      var _ =
          cluster
              .propose(new MirrorChange.BeginEpochs(items), false)
              .whenCompleteAsync(
                  (_, _) -> part.forEach(copy -> copy.core.epochProposed(System.nanoTime())), host);
    }
    epochStarts.clear();
  }

  /// One that is refused or lost is made again after the next interval.
  private void trim() {
    if (System.nanoTime() - trimmedNanos >= trimNanos) {
      trimmedNanos = System.nanoTime();
      for (var part :
          inParts(active.stream().map(PartitionCopy::trim).filter(Objects::nonNull).toList())) {
        var _ = cluster.propose(new MirrorChange.Trim(part), false);
      }
    }
  }

  private static <T> List<List<T>> inParts(List<T> items) {
    return items.stream().gather(Gatherers.windowFixed(MirrorLimits.ITEMS_MAX)).toList();
  }

  private final class Host implements PartitionCopy.Fetcher {
    @Override
    public void execute(Runnable task) {
      inbox.add(task);
      wake();
    }

    @Override
    public void executeAfter(Duration pause, Runnable task) {
      var _ = jobs.after("mirror-" + name, pause, () -> execute(task));
    }

    @Override
    public MetadataState metadata() {
      return cluster.metadata();
    }

    @Override
    public void beginEpoch(PartitionCopy copy, MirrorChange.EpochStart start) {
      epochStarts.put(copy, start);
      wake();
    }

    @Override
    public SourceFacts facts() {
      return facts;
    }

    @Override
    public void requireVerification(PartitionCopy copy, String reason) {
      LOG.atWarn()
          .addKeyValue("mirror", name)
          .addKeyValue("topic", copy.name.topic())
          .addKeyValue("partition", copy.name.partition())
          .addKeyValue("cause", reason)
          .log("the mirror assumes a compaction at the source, and the topic needs a verification");
      var _ =
          cluster
              .propose(new MirrorChange.RequireVerification(copy.topic.id()), false)
              .whenCompleteAsync(
                  (result, _) ->
                      copy.core.verificationRequired(
                          result instanceof AdminResult.Done, System.nanoTime()),
                  this);
    }

    /// If the proposal is lost, the core finds the fault again.
    @Override
    public void fail(PartitionCopy copy, MirrorChange.Fail failure) {
      LOG.atError()
          .addKeyValue("mirror", name)
          .addKeyValue("topic", copy.name.topic())
          .addKeyValue("cause", failure.reason())
          .log("the mirror has stopped copying a topic");
      var _ =
          cluster
              .propose(failure, false)
              .whenCompleteAsync(
                  (result, _) -> {
                    if (!(result instanceof AdminResult.Done)) {
                      copy.core.retry();
                    }
                  },
                  this);
    }

    @Override
    public void appending() {
      appendsInFlight++;
    }

    @Override
    public void appended(int records) {
      appendsInFlight--;
      copiedRecords.add(records);
    }
  }
}
