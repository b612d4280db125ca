package io.floe.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointFlush;
import io.floe.consensus.tiering.PointWriter;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a restore point has, and whether it admits what it lacks.
final class PointContentsTest implements PartitionLeaders {
  private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");
  private static final String PAUSED = "remote.log.copy.disable";

  private final List<String> calls = new ArrayList<>();
  private long nowMillis;
  private MemoryBucket bucket = new MemoryBucket();
  private OneNodeMetadata log = new OneNodeMetadata(1, () -> nowMillis, TieringBug.NONE);
  private Runnable duringFlush = () -> {};
  private byte @Nullable [] shareStates = {1};

  @Override
  public Map<PartitionId, PartitionLeaders.Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
    calls.add("flush");
    duringFlush.run();
    Map<PartitionId, PartitionLeaders.Ends> ends = new TreeMap<>();
    for (PartitionId id : sealBelow.keySet()) {
      long end = log.partition(id).last().baseOffset();
      ends.put(id, new PartitionLeaders.Ends(end, end));
    }
    return ends;
  }

  @Override
  public byte @Nullable [] groupOffsets(PartitionId partition) {
    calls.add("export");
    return shareStates;
  }

  @Override
  public void pause() {
    nowMillis += PointFlush.POLL_MILLIS;
  }

  private RestorePoint write() throws TieringException {
    PointWriter.Settings settings = new PointWriter.Settings(1, 2, 1);
    var points = new PointWriter(bucket, log, this, settings, TieringBug.NONE.rules()).write();
    return new Catalog(bucket).read(log.metadata().clusterId(), points.getLast());
  }

  private void set(TopicId topic, String name, String value) {
    log.require(
        new MetadataCommand.AlterTopicConfigs(
            topic, -1, List.of(new MetadataCommand.ConfigChange(name, value)), null));
  }

  private void createShareTopic() {
    log.require(
        new MetadataCommand.CreateTopic(
            TopicId.SHARE_GROUP_STATE, TopicNames.SHARE_GROUP_STATE, 1, 1, new TreeMap<>()));
  }

  /// Uploads the first segment.
  private void upload(PartitionId id) throws TieringException {
    SegmentRecord segment = log.partition(id).chain().getFirst();
    ObjectKey key = new ObjectKey(log.metadata().clusterId(), id, segment.id(), 0, log.random());
    bucket.put(key.toString(), new byte[2]);
    log.commit(
        new TieringCommand.CommitUploads(
            List.of(
                new RemoteSegment.Uploaded(
                    key, segment.sealed().digest(), 1, 1, 0, 0, 0, 0, false))));
  }

  @Test
  void hasTheShareStatesFromBeforeTheFlushOrElseThoseOfThePreviousPoint() throws TieringException {
    createShareTopic();
    assertThat(write().groups().shareStates().get(0)).containsExactly(1);
    assertThat(calls).containsExactly("export", "flush");

    shareStates = null;
    RestorePoint second = write();
    assertThat(second.groups().shareStates().get(0)).containsExactly(1);
    assertThat(second.behind()).containsExactly("__share_group_state-0");

    bucket.objects.keySet().removeIf(key -> key.contains("/points/"));
    assertThat(write().groups().shareStates()).isEmpty();
  }

  @Test
  void hasVersionOneBelowLevelEleven() throws TieringException {
    log = new OneNodeMetadata(1, () -> nowMillis, TieringBug.NONE, FeatureLevel.of(10));
    createShareTopic();
    assertThat(write().extension()).isNull();
    assertThat(calls).containsExactly("flush");
  }

  @Test
  void aTopicThatStartsToUploadDuringTheFlushIsBehind() throws TieringException {
    TopicId untiered = log.create("untiered", 1, Map.of());
    TopicId paused = log.create("paused", 1, TIERED);
    set(paused, PAUSED, "true");
    duringFlush =
        () -> {
          set(untiered, "remote.storage.enable", "true");
          set(paused, PAUSED, "false");
        };
    assertThat(write().behind()).containsExactlyInAnyOrder("untiered-0", "paused-0");

    duringFlush = () -> {};
    assertThat(write().behind()).isEmpty();
  }

  @Test
  void inAnotherStoreAPartitionIsBehindUntilItIsUploadedAgain() throws TieringException {
    PartitionId id = new PartitionId(log.create("orders", 1, TIERED), 0);
    write();
    log.roll(id, 1);
    upload(id);
    assertThat(write().behind()).isEmpty();
    String marker = ObjectKey.marker(log.metadata().clusterId());

    bucket.delete(marker);
    assertThatThrownBy(this::write).hasMessageContainingAll(marker, "a rule that expires objects");
    bucket = new MemoryBucket();
    assertThatThrownBy(this::write).hasMessageContainingAll(marker, "another bucket", "copy");

    bucket.put(marker, new byte[1]);
    assertThat(write().behind()).containsExactly("orders-0");
    upload(id);
    assertThat(write().behind()).isEmpty();
  }
}
