package io.floe.simulation.tiering;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryInput;
import io.floe.consensus.recovery.RecoveryPlanner;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.tiering.Archiver;
import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.Eviction;
import io.floe.consensus.tiering.EvictionPlan;
import io.floe.consensus.tiering.PointWriter;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.Sweep;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.UploadQueue;
import io.floe.model.NodeId;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.Processes;
import io.floe.simulation.World;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Two of each process race, as a deposed leader and its successor do, while drills are restored
/// from the bucket. After the faults everything must be uploaded, and nothing may be left over.
public final class TieringSimulation {
  /// The topic that the group reads.
  static final String CONSUMED = "orders";

  /// The bytes of a segment's object, unless the store has damaged them.
  static final byte[] INTACT_OBJECT = new byte[2];

  private static final int SECONDS = 90;
  private static final int CALM_SECONDS_MAX = 300;
  private static final Archiver.Shape SMALL_PAGES = new Archiver.Shape(2, 3);

  /// Puts a segment's object.
  interface Uploads {
    RemoteSegment.Uploaded put(ObjectKey key, long digest, long stableOffset)
        throws TieringException;
  }

  private final World<TieringCase> world;
  private final Processes<TieringException> processes;
  private final TieringBug bug;
  private final OneNodeMetadata log;
  private final SimulatedLeader leader;
  private final TieringChecks checks;
  private final RemoteCalls calls;
  private final MemoryBucket bucket = new MemoryBucket();

  /// Whether the store damages some objects, and the reads of footers may be slow or fail. Only in
  /// every fifth seed, so that the evictors of the others race at full speed.
  private final boolean hasFaultyObjects;

  private TieringSimulation(
      long seed, TieringBug bug, World<TieringCase> world, Processes<TieringException> processes) {
    this.world = world;
    this.processes = processes;
    this.bug = bug;
    hasFaultyObjects = seed % 5 == 0;
    log = new OneNodeMetadata(seed, () -> world.nowNanos() / World.MILLISECOND, bug);
    leader = new SimulatedLeader(world, processes, log);
    checks = new TieringChecks(world, bucket, log, leader.partitions);
    log.observe(checks);
    calls = new RemoteCalls(processes, bucket, log, checks);
  }

  /// Returns how often each case occurred.
  ///
  /// Errors: [BrokenInvariant].
  public static Map<TieringCase, Long> run(
      long seed, TieringBug bug, @Nullable Consumer<String> story) {
    World<TieringCase> world = new World<>(seed, TieringCase.class, story);
    var faults =
        new Processes.Faults<>(
            world, TieringCase.REQUEST_FAILED, TieringCase.ANSWER_LOST, TieringCase.LONG_PAUSE);
    try (Processes<TieringException> processes = new Processes<>(faults, TieringException::new)) {
      new TieringSimulation(seed, bug, world, processes).run();
    }
    return world.faults();
  }

  private void run() {
    PointWriter.Settings settings = new PointWriter.Settings(1_000, 1 + world.below(3), 1_000);
    processes.start("leader", 200, leader::work);
    processes.start("compactor", 4_000, () -> leader.compact(this::put, bug.compactionRules()));
    for (int pace : List.of(1, 10)) {
      UploadQueue queue = new UploadQueue(OneNodeMetadata.NODE.writer());
      processes.start("uploader", pace == 1 ? 100 : 60_000, () -> upload(queue));
      processes.start("evictor", 500 * pace, this::evict);
      PointWriter writer = new PointWriter(calls, calls, leader, settings, bug.rules());
      processes.start("coordinator", 200 * pace * pace, () -> coordinate(writer));
      processes.start("drill", 3_000, this::drill);
    }
    while (log.nowMillis() < SECONDS * 1_000L) {
      world.step();
    }
    world.calmDown();
    for (int second = SECONDS; !isSettled(); second++) {
      if (second > SECONDS + CALM_SECONDS_MAX) {
        throw new BrokenInvariant(
            "everything is uploaded, and no object leaks", checks.leaked().toString());
      }
      while (log.nowMillis() < second * 1_000L) {
        world.step();
      }
    }
  }

  /// The newest points are left over until the next sweep.
  private boolean isSettled() {
    return checks.leaked().stream().allMatch(key -> key.contains("/points/"))
        && checks.leaked().size() <= 2
        && leader.partitions.entrySet().stream()
            .allMatch(
                each ->
                    PartitionTiers.of(log.partition(each.getKey())).uploadedEndOffset()
                        == each.getValue().highWatermark);
  }

  private RemoteSegment.Uploaded put(ObjectKey key, long digest, long stableOffset)
      throws TieringException {
    boolean isDamaged = hasFaultyObjects && world.strikes(20);
    calls.put(key.toString(), isDamaged ? new byte[] {0, 1} : INTACT_OBJECT);
    return new RemoteSegment.Uploaded(key, digest, 1, 1, 0, 0, stableOffset, 0, false);
  }

  private void upload(UploadQueue queue) throws TieringException {
    queue.follow(log.metadata());
    UploadQueue.Job job =
        log.metadata().tiering().begunPoint() == 0
            ? null
            : queue.next(log.nowMillis(), log.random());
    if (job != null) {
      SegmentState.Sealed sealed = job.segment().sealed();
      try {
        queue.succeeded(
            put(
                job.key(),
                sealed.digest(),
                leader.contents(job.key().partition()).stableAt(sealed.endOffset())));
      } catch (TieringException e) {
        queue.failed(job, String.valueOf(e.getMessage()), log.nowMillis());
      }
    }
    TieringCommand commit = queue.commit();
    if (commit != null) {
      if (world.strikes(400)) {
        processes.sleep(40_000); // Several sweeps pass before the command arrives.
      }
      calls.commit(commit);
    }
  }

  private void evict() throws TieringException {
    for (PartitionId id : List.copyOf(leader.partitions.keySet())) {
      MetadataState state = log.metadata();
      TopicRecord topic = state.topic(id.topic());
      List<SegmentRecord> due =
          topic == null
              ? List.of()
              : EvictionPlan.byRetention(
                  state, topic, log.partition(id), new HealthyFacts(log.nowMillis()), bug.rules());
      if (!new Eviction(this::readFooter, calls, calls, bug.rules()).run(due).damage().isEmpty()) {
        world.count(TieringCase.DAMAGE_FOUND);
      }
      var _ = new Archiver(calls, calls, SMALL_PAGES).run(id);
    }
  }

  private void readFooter(SegmentRecord segment) throws TieringException {
    String key = Objects.requireNonNull(segment.remote()).key().toString();
    Bucket store = hasFaultyObjects ? calls : bucket;
    if (!Arrays.equals(store.get(key, INTACT_OBJECT.length), INTACT_OBJECT)) {
      throw new TieringException("object " + key + " is corrupt", true, null);
    }
  }

  /// Of a partition that has lost no replica.
  record HealthyFacts(long nowMillis) implements EvictionPlan.Facts {
    @Override
    public long bytesWithoutObject() {
      return 0;
    }

    @Override
    public boolean isLost(ReplicaId replica) {
      return false;
    }
  }

  private void coordinate(PointWriter writer) throws TieringException {
    if (writer.isSweepDue() && world.below(4) > 0) {
      var _ = Sweep.begin(calls, calls, writer, bug.rules()).delete();
    } else if (writer.isDue()) {
      var _ = writer.write();
    }
  }

  /// Restores a drawn point, keeps its objects for a while, and discards the drill.
  private void drill() throws TieringException {
    Catalog catalog = new Catalog(calls);
    String source = log.metadata().clusterId();
    List<Catalog.Listed> points = world.isCalm() ? List.of() : catalog.points(source);
    if (points.isEmpty()) {
      return;
    }
    RestorePoint point = catalog.read(points.get(world.below(points.size())));
    MetadataState restored = plan(point);
    processes.sleep(1 + world.below(3_000));
    try {
      catalog.pinForRestore(
          point, restored.tiering().ancestors(), restored.clusterId(), bug.rules());
      checks.restored(restored.clusterId(), restored);
      world.count(TieringCase.RESTORE);
      processes.sleep(1 + world.below(6_000));
    } catch (TieringException e) {
      world.count(TieringCase.RESTORE_REFUSED);
    }
    checks.discarded(restored.clusterId());
    bucket.delete(source + "/pins/" + restored.clusterId());
  }

  private MetadataState plan(RestorePoint point) throws TieringException {
    Inventory empty =
        new Inventory(
            new ReplicaId(new NodeId(1), new StoreIncarnation(2)),
            null,
            null,
            true,
            List.of(),
            List.of());
    MetadataCopy backup = point.copy();
    try {
      MetadataState restored =
          RecoveryPlanner.plan(new RecoveryInput(List.of(empty), backup, "drill", log.random()))
              .metadata()
              .state();
      for (TopicRecord topic : restored.topics()) {
        PartitionRecord listed =
            Objects.requireNonNull(backup.state().partition(new PartitionId(topic.id(), 0)));
        if (!objects(topic.partitions().getFirst(), 0)
            .equals(objects(listed, listed.logStartOffset()))) {
          throw new BrokenInvariant("a restore has the point's objects", topic.toString());
        }
      }
      return restored;
    } catch (RecoveryRefused e) {
      throw new BrokenInvariant("a point can be restored", String.valueOf(e.getMessage()));
    }
  }

  private static List<RemoteSegment> objects(PartitionRecord partition, long fromOffset) {
    return partition.chain().stream()
        .filter(each -> each.remote() != null && each.sealed().endOffset() > fromOffset)
        .map(SegmentRecord::remote)
        .toList();
  }
}
