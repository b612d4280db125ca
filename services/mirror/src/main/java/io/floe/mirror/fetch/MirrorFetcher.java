package io.floe.mirror.fetch;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.cluster.PartitionProgress;
import io.floe.mirror.source.Source;
import io.floe.mirror.source.SourceProfiles;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorTopic;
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
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that copies the records of one mirror, for the partitions that this node leads. It
/// follows the metadata, keeps a connection to the source, and batches the cores' proposals.
///
/// Thread-safety: the public methods may be called from any thread, and do not block.
public final class MirrorFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorFetcher.class);
  private static final long RECONNECT_NANOS = Duration.ofSeconds(1).toNanos();

  private final String name;
  private final LocalCluster cluster;
  private final SourceProfiles profiles;
  private final FetchMemory memory;
  private final SourceFacts facts;
  private final long trimNanos;
  private final Thread thread;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final Map<PartitionId, PartitionCopy> copies = new ConcurrentHashMap<>();
  private final LongAdder copiedRecords = new LongAdder();
  private final LongAdder fetchedBytes = new LongAdder();
  private volatile @Nullable SourceLeaders source;
  private volatile @Nullable String problem;
  private volatile boolean isClosed;

  // The following belong to the thread.
  private final Host host = new Host();
  private final RateLimit rate = new RateLimit(System.nanoTime());
  private final Map<PartitionCopy, MirrorChange.EpochStart> epochStarts = new LinkedHashMap<>();
  private List<PartitionCopy> active = List.of();
  private @Nullable Mirror mirror;
  private long followedVersion = -1;
  private int appendsInFlight;
  private long connectNanos = System.nanoTime();
  private long trimmedNanos = System.nanoTime();

  /// @param trimInterval between two moves of the log starts
  public MirrorFetcher(
      String name,
      LocalCluster cluster,
      SourceProfiles profiles,
      FetchMemory memory,
      Duration trimInterval) {
    this.name = name;
    this.cluster = cluster;
    this.profiles = profiles;
    this.memory = memory;
    facts = new SourceFacts(() -> Source.open(profiles, cluster.mirror(name).spec()));
    trimNanos = trimInterval.toNanos();
    thread = Thread.ofPlatform().daemon().name("floe-mirror-" + name).unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  public void wake() {
    if (!isWoken.getAndSet(true)) {
      SourceLeaders connected = source;
      if (connected != null) {
        connected.wakeup();
      }
      LockSupport.unpark(thread);
    }
  }

  public void close() {
    isClosed = true;
    wake();
  }

  public List<PartitionProgress> progress() {
    long now = System.nanoTime();
    return copies.values().stream().map(copy -> copy.progress(now)).toList();
  }

  /// Why it has no connection, or null.
  public @Nullable String problem() {
    return problem;
  }

  public long copiedRecords() {
    return copiedRecords.sum();
  }

  public long fetchedBytes() {
    return fetchedBytes.sum();
  }

  private void run() {
    while (!isClosed) {
      try {
        step();
      } catch (MirrorException e) {
        failed(e.getMessage(), null);
      } catch (KafkaException e) {
        failed(
            Source.unusable("fetch from the source", "Read on the topics", e).getMessage(), null);
      } catch (RuntimeException e) {
        failed("the fetcher failed: " + e, e);
      }
    }
    disconnect();
    // The answers to the last appends free their memory.
    while (appendsInFlight > 0) {
      LockSupport.parkNanos(RECONNECT_NANOS / 100);
      drainInbox();
    }
  }

  private void failed(String message, @Nullable RuntimeException cause) {
    if (!message.equals(problem)) {
      LOG.atWarn()
          .addKeyValue("mirror", name)
          .addKeyValue("cause", message)
          .setCause(cause)
          .log("the mirror cannot fetch; retrying");
    }
    problem = message;
    disconnect();
    connectNanos = System.nanoTime() + RECONNECT_NANOS;
  }

  private void step() {
    isWoken.set(false);
    follow(cluster.metadata());
    drainInbox();
    proposeEpochs();
    trim();
    Mirror current = mirror;
    if (current == null || active.isEmpty()) {
      problem = null;
      disconnect();
    } else if (source == null && System.nanoTime() - connectNanos >= 0) {
      SourceLeaders connected =
          new SourceLeaders(
              profiles.connect(current.spec()),
              current.sourceClusterId(),
              memory,
              rate,
              fetchedBytes);
      connected.copy(active);
      source = connected;
    }
    SourceLeaders connected = source;
    if (connected == null) {
      LockSupport.parkNanos(RECONNECT_NANOS / 4);
    } else {
      connected.poll();
      problem = connected.hasAnswered() ? null : problem;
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
