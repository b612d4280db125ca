package io.floe.simulation.mirror;

import io.floe.api.admin.PartitionName;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.mirror.core.Promotion;
import io.floe.mirror.core.Promotion.Observation;
import io.floe.mirror.core.SettingsPlan;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Mirrors one partition with the real cores and the real metadata state machine, under random
/// faults, until it is promoted or failed over. After the faults, a sound source must be promoted.
public final class MirrorSimulation {
  static final String NOTHING_LOST = "M5 a planned promotion loses nothing";
  static final String OFFSET_FINAL = "a promoted group continues at its source offset";
  static final String SETTINGS = "a mirrored topic keeps what its source keeps";
  static final String LIVE = "a sound source is promoted once the faults end";

  private static final int STEPS = 1_500;
  private static final int CALM_ATTEMPTS = 60;
  private static final GroupPartition GROUP_PARTITION = new GroupPartition("t", 0);

  private final World world;
  private final SourceLog source;
  private final CopiedLog log;
  private final CopiedGroup group;
  private final List<Runnable> proposals = new ArrayList<>();
  private final List<Runnable> offsetCopies = new ArrayList<>();
  private final boolean maySourceFail;
  private MirrorLeader leader;
  private boolean isSourceUsed = true;
  private boolean isCalm;

  private MirrorSimulation(World world) {
    this.world = world;
    source = new SourceLog(world);
    maySourceFail = world.oneIn(2);
    for (int count = world.random.nextInt(12); count > 0; count--) {
      source.produce();
    }
    source.trim();
    createTopic();
    log = new CopiedLog(world);
    group = new CopiedGroup(world, log);
    leader = new MirrorLeader(world, source, log, proposals);
  }

  /// Returns how often each case occurred.
  ///
  /// Errors: `BrokenInvariant`.
  public static Map<MirrorCase, Long> run(
      long seed, MirrorBug bug, @Nullable Consumer<String> story) {
    World world = new World(seed, bug, story);
    new MirrorSimulation(world).run();
    return world.cases;
  }

  private void createTopic() {
    world.change(
        new MirrorChange.Create(
            World.MIRROR,
            MirrorSpec.of("kafka:9092", "t"),
            "there",
            MirrorLimits.PRODUCER_JUMP_MIN));
    SortedMap<String, SettingsPlan.Setting> settings =
        new TreeMap<>(Map.of("retention.ms", new SettingsPlan.Setting("-1", false)));
    MirrorTopic topic =
        new MirrorTopic(
            World.PARTITION.topic(),
            "t",
            World.MIRROR,
            source.id,
            MirrorTopic.Status.MIRRORING,
            "",
            0);
    world.change(
        new MirrorChange.AddTopic(
            world.mirrorVersion(),
            topic,
            1,
            SettingsPlan.of(settings, FeatureLevel.MIRRORS, world.rules).configs(),
            List.of(source.logStart)));
    World.check(
        world.topicRecord().number(TopicConfigs.RETENTION_MS) == -1, SETTINGS, "retention.ms");
  }

  private void run() {
    for (int step = 0; step < STEPS && world.topic().isMirrored(); step++) {
      step();
      if (step > STEPS / 3 && world.oneIn(100)) {
        isSourceUsed = false;
        source.settle();
        attemptPromotion();
        isSourceUsed = true;
      }
    }
    isCalm = true;
    isSourceUsed = false;
    leader.hasFaults = false;
    source.settle();
    for (int attempt = 0;
        attempt < CALM_ATTEMPTS && world.topic().status() == MirrorTopic.Status.MIRRORING;
        attempt++) {
      attemptPromotion();
    }
    if (world.topic().isMirrored()) {
      World.check(source.isFaulty, LIVE, "it ends at " + log.end + " of " + source.stableEnd());
      world.change(
          new MirrorChange.Promote(
              World.MIRROR,
              world.mirrorVersion(),
              List.of(new MirrorChange.Promoted(World.PARTITION.topic(), List.of()))));
      world.count(MirrorCase.FAILED_OVER);
    }
    isSourceUsed = true;
    steps(100);
    leader.checkReleased();
  }

  private void steps(int count) {
    for (int step = 0; step < count; step++) {
      step();
    }
  }

  private void step() {
    world.nowNanos += 20_000_000;
    int draw = world.random.nextInt(100);
    if (draw < 35) {
      leader.network();
    } else if (draw < 70) {
      leader.local();
    } else if (draw < 75) {
      leader.refresh();
    } else if (draw < 81) {
      runOne(proposals);
    } else if (draw < 84) {
      runOne(offsetCopies);
    } else if (draw < 88) {
      offsetCopies.add(group.copy(world.mirrorVersion(), group.sourceOffset));
    } else if (draw < 89) {
      log.clientAppend();
    } else if (draw < 97) {
      // An application that was forgotten uses the source now and then.
      if (isSourceUsed || (!isCalm && world.oneIn(15))) {
        useSource();
      }
    } else if (!isCalm) {
      fault();
    }
  }

  private void runOne(List<Runnable> waiting) {
    if (!waiting.isEmpty()) {
      waiting.remove(world.random.nextInt(waiting.size())).run();
    }
  }

  private void useSource() {
    if (world.oneIn(4)) {
      group.sourceOffset =
          source.logStart + world.random.nextLong(source.stableEnd() - source.logStart + 1);
    } else {
      source.produce();
    }
  }

  private void fault() {
    int draw = world.random.nextInt(100);
    world.tell("fault " + draw);
    if (world.hasSparseSource && world.oneIn(4)) {
      source.thinOut(maySourceFail);
    } else if (draw < 35) {
      source.elect();
    } else if (draw < 55) {
      world.count(MirrorCase.LEADER_CHANGED);
      leader.crash();
      log.seal(source.view());
      world.newLeaderEpoch();
      leader = new MirrorLeader(world, source, log, proposals);
    } else if (draw < 72) {
      source.compact();
    } else if (draw < 80) {
      source.trim();
    } else if (draw < 81) {
      group.commitLocally();
    } else if (maySourceFail && draw < 98) {
      source.truncate();
    } else if (maySourceFail && draw == 98) {
      source.corrupt();
    } else if (maySourceFail) {
      world.count(MirrorCase.SOURCE_RECREATED);
      source.recreate();
    }
  }

  /// As the operator is told to. A verification of an incomplete copy does not count.
  private void verify() {
    if (world.topic().needsVerification()
        && log.end == source.highWatermark()
        && log.equalsSource(source.view())) {
      world.count(MirrorCase.VERIFIED);
      world.change(
          new MirrorChange.Verified(World.PARTITION.topic(), world.topic().completeMillis(), 0));
    }
  }

  private void attemptPromotion() {
    verify();
    List<String> obstacles = Promotion.attempt(new Promoter(), world.rules);
    world.tell("promotion: " + obstacles);
    world.count(obstacles.isEmpty() ? MirrorCase.PROMOTED : MirrorCase.PROMOTION_HELD_BACK);
  }

  /// Everything else goes on between the steps of a promotion.
  private final class Promoter implements Promotion.Host {
    private SortedMap<Long, Long> committedBeforeRecheck = new TreeMap<>();

    @Override
    public Observation observe() {
      Promotion.Partition partition =
          new Promotion.Partition(
              new PartitionName("t", 0),
              source.highWatermark(),
              source.stableEnd(),
              source.leaderEpoch,
              log.end,
              leader.core.checkedEpoch());
      Map<String, Map<GroupPartition, CommittedOffset>> offsets =
          group.sourceOffset < 0
              ? Map.of()
              : Map.of("g", Map.of(GROUP_PARTITION, CommittedOffset.of(group.sourceOffset)));
      return new Observation(
          List.of(partition),
          world.topic().isCopyOf(source.id) ? List.of() : List.of("it is gone"),
          offsets);
    }

    @Override
    public void awaitQuiet() {
      steps(100);
    }

    @Override
    public void fence() {
      world.change(new MirrorChange.Fence(World.MIRROR));
    }

    @Override
    public long mirrorVersion() {
      return world.mirrorVersion();
    }

    @Override
    public List<String> copy(long version, Observation seen) {
      steps(10);
      group.copy(version, offset(seen)).run();
      steps(40);
      committedBeforeRecheck = source.view().committed();
      return List.of();
    }

    private static long offset(Observation seen) {
      return seen.offsets().getOrDefault("g", Map.of()).values().stream()
          .mapToLong(CommittedOffset::offset)
          .findAny()
          .orElse(-1);
    }

    @Override
    public List<String> commit(long version, Observation seen) {
      long end = seen.partitions().getFirst().sourceEnd();
      if (!world.change(
          new MirrorChange.Promote(
              World.MIRROR,
              version,
              List.of(new MirrorChange.Promoted(World.PARTITION.topic(), List.of(end)))))) {
        return List.of("it was refused");
      }
      log.checkHas(committedBeforeRecheck, NOTHING_LOST);
      World.check(
          group.hasLocalCommit || group.storedOffset == Math.min(group.sourceOffset, end),
          OFFSET_FINAL,
          group.storedOffset + " is not " + group.sourceOffset);
      return List.of();
    }
  }
}
