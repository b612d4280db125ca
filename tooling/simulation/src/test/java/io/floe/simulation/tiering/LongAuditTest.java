package io.floe.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.Archiver;
import io.floe.consensus.tiering.ObjectAudit;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An audit that began before the partition changed, and before a sweep followed the change.
final class LongAuditTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final OneNodeMetadata log = new OneNodeMetadata(1, () -> 0, TieringBug.NONE);
  private final PartitionId id =
      new PartitionId(log.create("orders", 1, Map.of("remote.storage.enable", "true")), 0);
  private final List<ObjectKey> keys = new ArrayList<>();
  private final List<Long> present = new ArrayList<>();
  private final List<Long> damaged = new ArrayList<>();
  private MetadataState begun;

  @BeforeEach
  void archiveFourSegments() throws TieringException {
    bucket.put(ObjectKey.MARKERS + log.metadata().clusterId(), new byte[0]);
    evictAndArchive(5);
    begun = log.metadata();
  }

  /// Each segment has one record.
  private void evictAndArchive(int segments) throws TieringException {
    for (int i = 0; i < segments; i++) {
      log.roll(id, keys.size() + 1);
      SegmentRecord segment = log.partition(id).chain().reversed().get(1);
      ObjectKey key = new ObjectKey(log.metadata().clusterId(), id, segment.id(), 0, log.random());
      keys.add(key);
      bucket.put(key.toString(), new byte[2]);
      log.commit(
          new TieringCommand.CommitUploads(
              List.of(
                  new RemoteSegment.Uploaded(
                      key, segment.sealed().digest(), 1, 1, 0, 0, 0, 0, false))));
      log.commit(new TieringCommand.BeginPoint(keys.size(), 1));
      log.commit(
          new TieringCommand.CommitPoint(
              new TieringState.Point(keys.size(), 1, 0, 1, 0), log.metadata().version(), 1));
      log.commit(new TieringCommand.Evict(List.of(key)));
    }
    assertThat(new Archiver(bucket, log, new Archiver.Shape(2, 100)).run(id)).isTrue();
  }

  private List<TieringCommand> audit() throws TieringException {
    return ObjectAudit.run(
        bucket,
        begun,
        log::metadata,
        new ObjectAudit.Listener() {
          @Override
          public void present(SegmentRecord segment, RemoteSegment.Uploaded object) {
            present.add(segment.baseOffset());
          }

          @Override
          public void damaged(SegmentRecord entry, String problem) {
            damaged.add(entry.baseOffset());
          }
        });
  }

  @Test
  void followsAReplacedPageAndStillFindsAMissingObject() throws TieringException {
    evictAndArchive(3);
    bucket.delete(begun.partition(id).chain().getFirst().remote().key().toString());
    bucket.delete(keys.get(2).toString());

    assertThat(audit())
        .containsExactly(
            new TieringCommand.MarkObjects(
                List.of(log.partition(id).chain().getFirst().remote().key()), true));
    assertThat(present).containsExactly(0L, 1L, 3L, 4L);
    assertThat(damaged).containsExactly(2L);
  }

  @Test
  void deletedRecordsAreNoDamage() throws TieringException {
    log.require(
        new MetadataCommand.TrimPartitions(List.of(new MetadataCommand.TrimItem(id, -1, 2, null))));
    bucket.delete(keys.get(1).toString());
    assertThat(audit()).isEmpty();

    log.require(new MetadataCommand.DeleteTopic(id.topic()));
    keys.forEach(key -> bucket.delete(key.toString()));
    assertThat(audit()).isEmpty();
    assertThat(damaged).isEmpty();
  }
}
