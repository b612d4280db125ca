package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.model.Exhaustive;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/// What sources of a group emit, and what is committed.
public final class ConsumerMessage {
  private ConsumerMessage() {}

  /// A record and the offset to commit once it is processed.
  public record CommittableMessage<K, V>(
      ConsumerRecord<K, V> record, CommittableOffset committableOffset) {}

  /// A record from [Transactional#source], and the offset that must accompany its output.
  public record TransactionalMessage<K, V>(
      ConsumerRecord<K, V> record, TransactionalOffset partitionOffset) {}

  /// A record's offset, which only [Transactional#flow] commits.
  public static final class TransactionalOffset {
    private final EmittedOffset emitted;

    TransactionalOffset(EmittedOffset emitted) {
      this.emitted = emitted;
    }

    public TopicPartition partition() {
      return emitted.partition().name;
    }

    /// Of the record itself.
    public long offset() {
      return emitted.offset();
    }

    EmittedOffset emitted() {
      return emitted;
    }

    @Override
    public String toString() {
      return emitted.toString();
    }
  }

  /// Something that can be committed. Committing says: everything up to here is processed.
  ///
  /// Thread-safety: any thread.
  public sealed interface Committable {

    /// Commits. The stage completes when the offset is on the ack quorum's disks, or when the group
    /// has taken the partition away: then its next owner begins at what was committed before. It
    /// fails with a `GroupException` when the group refuses, or is not there for longer than the
    /// commit timeout.
    CompletionStage<Done> commit();

    /// How many offsets of records it stands for.
    int batchSize();
  }

  /// The place behind a record.
  public static final class CommittableOffset implements Committable {
    private final GroupSession session;
    private final OwnedPartition partition;
    private final long offset;
    private final int epoch;
    private final String metadata;

    CommittableOffset(
        GroupSession session, OwnedPartition partition, long offset, int epoch, String metadata) {
      this.session = session;
      this.partition = partition;
      this.offset = offset;
      this.epoch = epoch;
      this.metadata = metadata;
    }

    /// Where the record is.
    public PartitionOffset partitionOffset() {
      return new PartitionOffset(partition.name, offset);
    }

    @Override
    public CompletionStage<Done> commit() {
      return new CommittableOffsetBatch(List.of(this)).commit();
    }

    /// False when the partition was taken away before, so that nothing was committed. Taken away
    /// right after, the record is this source's all the same: the next owner begins behind it.
    CompletionStage<Boolean> commitIfOwned() {
      return commit().thenApply(done -> partition.isCommitted(offset));
    }

    @Override
    public int batchSize() {
      return 1;
    }

    @Override
    public String toString() {
      return partitionOffset().toString();
    }
  }

  /// The latest of many offsets, of any partitions and groups.
  public static final class CommittableOffsetBatch implements Committable {
    private final Map<OwnedPartition, CommittableOffset> latest = new LinkedHashMap<>();
    private final int size;

    private CommittableOffsetBatch(Collection<? extends Committable> parts) {
      int count = 0;
      for (Committable part : parts) {
        count += part.batchSize();
        if (part instanceof CommittableOffset one) {
          add(one);
        } else if (part instanceof CommittableOffsetBatch many) {
          many.latest.values().forEach(this::add);
        } else {
          throw Exhaustive.unhandled(Committable.class, part);
        }
      }
      this.size = count;
    }

    private void add(CommittableOffset one) {
      latest.merge(one.partition, one, (a, b) -> a.offset > b.offset ? a : b);
    }

    public static CommittableOffsetBatch of(Collection<? extends Committable> parts) {
      return new CommittableOffsetBatch(parts);
    }

    /// The latest offset of each partition.
    public List<PartitionOffset> offsets() {
      return latest.values().stream().map(CommittableOffset::partitionOffset).toList();
    }

    @Override
    public int batchSize() {
      return size;
    }

    @Override
    public CompletionStage<Done> commit() {
      Map<GroupSession, Map<OwnedPartition, CommittedOffset>> bySession = new HashMap<>();
      for (CommittableOffset one : latest.values()) {
        bySession
            .computeIfAbsent(one.session, session -> new LinkedHashMap<>())
            .put(one.partition, new CommittedOffset(one.offset + 1, one.epoch, one.metadata));
      }
      List<CompletableFuture<Done>> commits = new ArrayList<>();
      bySession.forEach((session, offsets) -> commits.add(session.commit(offsets)));
      return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new))
          .thenApply(nothing -> Done.getInstance());
    }
  }
}
