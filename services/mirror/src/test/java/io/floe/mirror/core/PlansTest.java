package io.floe.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.PartitionName;
import io.floe.mirror.core.SettingsPlan.Setting;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

final class PlansTest {
  private static final long SECOND = 1_000_000_000;

  private static SettingsPlan plan(Map<String, Setting> source) {
    return SettingsPlan.of(new TreeMap<>(source), FeatureLevel.HIGHEST, MirrorRules.SAFE);
  }

  @Test
  void copiesEffectiveSettingsAndSaysWhatItLeavesOut() {
    SettingsPlan plan =
        plan(
            Map.of(
                "retention.ms", new Setting("-1", false),
                "segment.bytes", new Setting("1073741824", false),
                "flush.ms", new Setting("5", false),
                "preallocate", new Setting("true", true),
                "min.insync.replicas", new Setting("2", true),
                "confluent.tier.enable", new Setting("true", true),
                "compression.type", new Setting("brotli", true)));
    assertThat(plan.configs()).isEqualTo(Map.of("retention.ms", "-1"));
    assertThat(plan.notCopied())
        .map(note -> note.split("=", 2)[0])
        .containsExactly(
            "compression.type", "confluent.tier.enable", "min.insync.replicas", "preallocate");
  }

  @Test
  void namesABatchLimitAboveFloes() {
    assertThat(plan(Map.of("max.message.bytes", new Setting("16777217", false))).notCopied())
        .singleElement()
        .asString()
        .contains("max.message.bytes=16777217", "16 MiB");
    assertThat(plan(Map.of("max.message.bytes", new Setting("16777216", true))).notCopied())
        .isEmpty();
  }

  @Test
  void aFetchWaitsLongerAfterEachMissUntilThePartitionIsAtTheEnd() {
    FetchWait wait = new FetchWait();
    wait.missed(false, true);
    wait.missed(true, false);
    assertThat(wait.millis()).isEqualTo(250);
    wait.missed(true, true);
    wait.found(true);
    assertThat(wait.millis()).isEqualTo(500);
    LongStream.range(0, 40).forEach(_ -> wait.missed(true, true));
    assertThat(wait.millis()).isEqualTo(8_000);
    wait.found(false);
    assertThat(wait.millis()).isEqualTo(250);
  }

  @Test
  void aCopyStallsWhileItIsBehindAndDoesNotAdvance() {
    LagClock clock = new LagClock(0);
    clock.observed(5, 5, 10 * SECOND);
    clock.observed(9, 5, 20 * SECOND);
    assertThat(clock.stalledNanos(30 * SECOND)).isEqualTo(20 * SECOND);
    clock.observed(9, 6, 40 * SECOND);
    assertThat(clock.stalledNanos(41 * SECOND)).isEqualTo(SECOND);
  }

  @Test
  void anEmptyCleanupPolicyKeepsEverything() {
    assertThat(
            plan(Map.of(
                    "cleanup.policy",
                    new Setting("", true),
                    "retention.ms",
                    new Setting("5", false)))
                .configs())
        .containsEntry("retention.ms", "-1")
        .containsEntry("cleanup.policy", "delete");
  }

  private static Acl acl(Permission permission, String principal, Resource resource) {
    return new Acl(
        resource.type(),
        PatternType.LITERAL,
        resource.name(),
        principal,
        "*",
        AclOperation.READ,
        permission);
  }

  private static AclPlan aclPlan(Acl... source) {
    List<AclPlan.Entry> entries =
        Stream.of(source)
            .map(acl -> new AclPlan.Entry(acl, acl.permission() == Permission.DENY, acl.name()))
            .toList();
    return AclPlan.of(entries, List.of("orders"), List.of(), "billing"::equals);
  }

  @Test
  void copiesEveryDenyAndTheAllowsOfWhatIsMirrored() {
    Acl orders = acl(Permission.ALLOW, "User:a", Resource.topic("orders"));
    Acl billing = acl(Permission.ALLOW, "User:a", Resource.group("billing"));
    Acl deny = acl(Permission.DENY, "User:b", Resource.topic("other"));
    Acl otherTopic = acl(Permission.ALLOW, "User:a", Resource.topic("other"));
    Acl otherGroup = acl(Permission.ALLOW, "User:a", Resource.group("other"));
    AclPlan plan =
        aclPlan(
            orders,
            billing,
            deny,
            otherTopic,
            otherGroup,
            acl(Permission.ALLOW, "User:a", Resource.CLUSTER));
    assertThat(plan.acls()).containsExactlyInAnyOrder(orders, billing, deny);
    assertThat(plan.notCopied()).singleElement().asString().contains("kafka-cluster");

    Acl oldDeny = acl(Permission.DENY, "User:c", Resource.topic("orders"));
    SortedSet<Acl> tagged = new TreeSet<>(List.of(otherTopic, oldDeny));
    assertThat(plan.steps(tagged, tagged))
        .containsExactly(
            new AclPlan.Step(List.of(deny), List.of()),
            new AclPlan.Step(List.of(), List.of(otherTopic)),
            new AclPlan.Step(List.of(orders, billing), List.of()),
            new AclPlan.Step(List.of(), List.of(oldDeny)));
  }

  @Test
  void aDenyThatCannotBeStoredStopsAllGrants() {
    AclPlan plan =
        aclPlan(
            acl(Permission.ALLOW, "User:*", Resource.topic("orders")),
            acl(Permission.DENY, "Group:interns", Resource.topic("orders")));
    assertThat(plan.acls()).isEmpty();
    assertThat(plan.notCopied()).hasSize(2).first().asString().startsWith("all ALLOW ACLs");
  }

  @Test
  void lagCountsFromWhenAnOffsetWasFirstSeen() {
    LagClock clock = new LagClock(0);
    for (int second = 1; second <= 200; second++) {
      clock.observed(10L * second, 0, second * SECOND);
    }
    assertThat(clock.lagNanos(0, 200 * SECOND)).isEqualTo(199 * SECOND);
    assertThat(clock.lagNanos(1_990, 200 * SECOND)).isBetween(0L, 2 * SECOND);
    assertThat(clock.lagNanos(2_000, 201 * SECOND)).isZero();
    assertThat(clock.lagNanos(2_000, 210 * SECOND)).isEqualTo(10 * SECOND);
  }

  @Test
  void aCompactedTopicIsInDoubtOnceItsTombstonesMayBeGone() {
    TopicId id = new TopicId(new UUID(1, 1));
    TopicRecord topic =
        new TopicRecord(
            id,
            "t",
            1,
            TreePMap.from(Map.of("cleanup.policy", "compact", "delete.retention.ms", "400000")),
            TreePVector.empty(),
            0);
    MirrorTopic mirrored =
        new MirrorTopic(id, "t", "m", id.value(), MirrorTopic.Status.MIRRORING, "", 0);
    assertThat(
            LongStream.of(50_000, 150_000, 450_000)
                .mapToObj(
                    now ->
                        TombstoneWatch.isDue(topic, mirrored, now)
                            + " "
                            + TombstoneWatch.isInDoubt(topic, mirrored, now)))
        .containsExactly("false false", "true false", "false true");

    TombstoneWatch watch = new TombstoneWatch();
    assertThat(watch.observe(id, 1, List.of(10L), _ -> 5)).isEqualTo(-1);
    assertThat(watch.observe(id, 2, List.of(20L), _ -> 15)).isOne();
  }

  @Test
  void aPromotionNamesEachObstacle() {
    Map<Promotion.Partition, String> cases =
        Map.of(
            new Promotion.Partition(new PartitionName("t", 0), 9, 5, 1, 5, 1),
                "t-0 has an open transaction at the source, from offset 5",
            new Promotion.Partition(new PartitionName("t", 0), 9, 9, 1, 5, 1),
                "t-0 ends at 5 here, and at 9 at the source",
            new Promotion.Partition(new PartitionName("t", 0), 9, 9, 1, -1, 1),
                "t-0 has no leader here that answers",
            new Promotion.Partition(new PartitionName("t", 0), 9, 9, 2, 9, 1),
                "t-0 is not yet checked against the source's present leader");
    cases.forEach(
        (partition, obstacle) ->
            assertThat(Promotion.attempt(new Unchanging(partition), MirrorRules.SAFE))
                .containsExactly(obstacle));
  }

  private record Unchanging(Promotion.Partition partition) implements Promotion.Host {
    @Override
    public Promotion.Observation observe() {
      return new Promotion.Observation(List.of(partition), List.of(), Map.of());
    }

    @Override
    public void awaitQuiet() {}

    @Override
    public void fence() {}

    @Override
    public long mirrorVersion() {
      return 0;
    }

    @Override
    public List<String> copy(long version, Promotion.Observation seen) {
      return List.of();
    }

    @Override
    public List<String> commit(long version, Promotion.Observation seen) {
      return List.of();
    }
  }

  @Test
  void aScheduleTopicStaysOneOnlyIfItsTargetIsMirrored() {
    SettingsPlan plan = plan(Map.of("floe.schedule.target", new Setting("jobs", true)));
    assertThat(plan.withTargets("jobs"::equals).atCreation())
        .containsEntry("floe.schedule.target", "jobs");
    assertThat(plan.withTargets("other"::equals).atCreation()).isEmpty();
    assertThat(plan.withTargets("other"::equals).notCopied())
        .singleElement()
        .asString()
        .contains("nothing will be delivered");
  }
}
