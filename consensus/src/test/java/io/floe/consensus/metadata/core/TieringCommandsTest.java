package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TieringCommandsTest {
  private static final String CLUSTER = ClusterId.of(new UUID(1, 2));
  private static final PartitionId PARTITION = new PartitionId(MetadataFixture.topicId(1), 0);

  private final MetadataFixture log = new MetadataFixture();
  private long nonce;

  /// A tiered partition with four sealed segments of ten records.
  @BeforeEach
  void createTopic() {
    log.accept(new MetadataCommand.FoundCluster(CLUSTER, FeatureLevel.TIERING));
    log.accept(new MetadataCommand.RegisterNode(MetadataFixture.node(0, 100, 1)));
    log.createTopic(1, "orders", 1, 1, settings("remote.storage.enable=true"));
    for (int end = 10; end <= 40; end += 10) {
      log.accept(log.seal(log.roll(PARTITION, end)));
    }
  }

  private static SortedMap<String, String> settings(String text) {
    SortedMap<String, String> settings = new TreeMap<>();
    for (String setting : text.split(" ", -1)) {
      settings.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
    }
    return settings;
  }

  private SegmentRecord segment(int index) {
    return log.partition(PARTITION).chain().get(index);
  }

  private ObjectKey key(String cluster, int index, long sweep) {
    return new ObjectKey(cluster, PARTITION, segment(index).id(), sweep, ++nonce);
  }

  private static TieringCommand upload(ObjectKey key, long digest) {
    return new TieringCommand.CommitUploads(
        List.of(new RemoteSegment.Uploaded(key, digest, 1_000, 100, 5, 6, 0, 0, false)));
  }

  private TieringCommand upload(int index) {
    return upload(key(CLUSTER, index, log.state.tiering().sweep()), 99);
  }

  private TieringCommand evict(int index) {
    return new TieringCommand.Evict(List.of(segment(index).remote().key()));
  }

  private TieringCommand commitPoint(long number, long listedVersion, int kept) {
    return new TieringCommand.CommitPoint(
        new TieringState.Point(number, 7, 8, 9, 0), listedVersion, kept);
  }

  private void writePoint() {
    long number = log.state.tiering().begunPoint() + 1;
    log.accept(new TieringCommand.BeginPoint(number, 7));
    log.accept(commitPoint(number, log.state.version(), 2));
  }

  private void evictFirst(int count) {
    for (int index = 0; index < count; index++) {
      log.accept(upload(index));
      writePoint();
      log.accept(evict(index));
    }
  }

  private void assertRefused(MetadataCommand command, String reason) {
    assertThat(log.refuse(command).message()).contains(reason);
  }

  private MetadataCommand alter(String text) {
    return new MetadataCommand.AlterTopicConfigs(
        PARTITION.topic(),
        log.topic("orders").version(),
        settings(text).entrySet().stream()
            .map(each -> new MetadataCommand.ConfigChange(each.getKey(), each.getValue()))
            .toList(),
        null);
  }

  @Test
  void listsOnlyAnObjectThatIsItsSegmentsNextAndEqualsIt() {
    assertRefused(upload(1), "has no object yet");
    assertRefused(upload(key(CLUSTER, 0, 0), 98), "differs from its segment");
    assertRefused(upload(4), "needs no object");
    log.accept(upload(0));
    assertRefused(upload(0), "needs no object");

    log.accept(new TieringCommand.MarkObjects(List.of(segment(0).remote().key()), true));
    log.accept(upload(0));
    assertThat(segment(0).sealed().hasIntactObject()).isTrue();
  }

  @Test
  void refusesAnObjectThatASweepMayHaveDeleted() {
    assertRefused(upload(key(CLUSTER, 0, 1), 99), "may have been deleted");
    assertRefused(upload(key(ClusterId.successor(CLUSTER, 5), 0, 0), 99), "may have been deleted");
    log.accept(new TieringCommand.BeginSweep(1, 0));
    log.accept(upload(key(CLUSTER, 0, 0), 99));
    log.accept(new TieringCommand.BeginSweep(2, 0));

    assertRefused(upload(key(CLUSTER, 1, 0), 99), "may have been deleted by sweep 2");
    assertRefused(new TieringCommand.BeginSweep(2, 0), "sweep 2 has begun");
  }

  @Test
  void evictsOnlyForAnIntactObjectThatAPointLists() {
    writePoint();
    log.accept(upload(0));
    assertRefused(evict(0), "no restore point lists");
    writePoint();
    List<ObjectKey> keys = List.of(segment(0).remote().key());
    log.accept(new TieringCommand.MarkObjects(keys, true));
    assertRefused(evict(0), "is damaged");
    log.accept(new TieringCommand.MarkObjects(keys, false));
    assertRefused(new TieringCommand.Evict(List.of(key(CLUSTER, 0, 0))), "belongs to no segment");

    log.accept(evict(0));

    assertThat(segment(0).isEvicted()).isTrue();
    assertThat(log.accept(evict(0))).isEmpty();
  }

  @Test
  void commitsOnlyThePointThatBeganLast() {
    log.accept(new TieringCommand.BeginPoint(1, 7));
    assertRefused(new TieringCommand.BeginPoint(1, 7), "restore point 1 has begun");
    log.accept(new TieringCommand.BeginPoint(2, 8));
    assertRefused(commitPoint(1, 0, 2), "not the one that is being written");
    assertRefused(commitPoint(2, 0, 0), "out of range");
    assertRefused(commitPoint(2, log.state.version() + 1, 2), "out of range");
    log.accept(commitPoint(2, 0, 2));
    assertRefused(commitPoint(2, 0, 2), "not the one that is being written");
    writePoint();
    writePoint();

    assertThat(log.state.tiering().points())
        .extracting(TieringState.Point::number)
        .containsExactly(3L, 4L);
  }

  @Test
  void retiresOnlyARelative() {
    assertRefused(new TieringCommand.Retire(CLUSTER), "only another cluster");
    assertRefused(new TieringCommand.Retire(ClusterId.of(new UUID(3, 4))), "only another cluster");
    String drill = ClusterId.successor(CLUSTER, 5);
    log.accept(new TieringCommand.Retire(drill));

    assertThat(log.state.tiering().retired()).containsExactly(drill);
  }

  @Test
  void refusesTooManyItems() {
    assertRefused(
        new TieringCommand.Evict(
            Collections.nCopies(MetadataLimits.TIERING_ITEMS_MAX + 1, key(CLUSTER, 0, 0))),
        "items are more than");
  }

  @Test
  void switchingTieringOffDeletesWhatIsEvictedOnlyOnRequest() {
    evictFirst(2);
    log.accept(upload(2));
    assertRefused(alter("remote.storage.enable=false"), "needs remote.log.delete.on.disable=true");

    log.accept(alter("remote.storage.enable=false remote.log.delete.on.disable=true"));

    assertThat(log.partition(PARTITION).logStartOffset()).isEqualTo(20);
    assertThat(log.partition(PARTITION).chain()).hasSize(3).allMatch(each -> each.remote() == null);
    assertRefused(upload(0), "is not in a tiered partition");
  }

  @Test
  void aCompactedTopicWithEvictedSegmentsStaysTiered() {
    log.accept(alter("remote.storage.enable=true cleanup.policy=compact"));
    evictFirst(1);

    assertRefused(
        alter(
            "remote.storage.enable=false remote.log.delete.on.disable=true cleanup.policy=compact"),
        "must stay tiered");
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms=1000 local.retention.ms=2000, keeps more than",
    "retention.bytes=1000 local.retention.bytes=-1, keeps more than",
    "remote.log.copy.disable=true local.retention.ms=1000, be -2 or equal",
    "remote.log.copy.disable=true cleanup.policy=compact, would stop the compaction"
  })
  void refusesSettingsThatContradictEachOther(String settings, String reason) {
    assertRefused(alter("remote.storage.enable=true " + settings), reason);
  }

  @Test
  void needsItsFeatureLevel() {
    MetadataFixture old = new MetadataFixture();
    old.accept(new MetadataCommand.FoundCluster(CLUSTER, FeatureLevel.CLUSTER_SETTINGS));
    old.accept(new MetadataCommand.RegisterNode(MetadataFixture.node(0, 100, 1)));

    assertThat(old.refuse(new TieringCommand.BeginPoint(1, 7)).message()).contains("level 7");
    assertThat(
            old.refuse(
                    new MetadataCommand.CreateTopic(
                        PARTITION.topic(), "orders", 1, 1, settings("remote.storage.enable=true")))
                .message())
        .contains("remote.storage.enable");
  }

  @Test
  void switchingTieringOffWaitsForATable() {
    log.accept(RaiseFeatureLevel.supportedByAll(log.state, FeatureLevel.RELEASE_0_4));
    log.accept(alter("floe.table=append"));
    evictFirst(2);
    String off = "remote.storage.enable=false remote.log.delete.on.disable=true";
    assertRefused(alter(off), "still needs evicted records");
    log.accept(alter(off + " floe.table=off"));
  }
}
