package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One period of a source's ownership of a partition. A later assignment gets a new object, so
/// offsets from an earlier period are never committed.
///
/// Thread-safety: any thread.
final class OwnedPartition {
  /// Offsets that hold only markers, aborted records and empty batches.
  private record Skipped(long from, StartAt.Offset next) {}

  final TopicPartition name;
  final GroupPartition id;
  private volatile boolean isOwned = true;
  private volatile boolean isRevoked;
  private volatile long emittedEnd = -1;
  private volatile @Nullable CommittedOffset committed;
  private volatile @Nullable Skipped skipped;

  OwnedPartition(TopicPartition name) {
    this.name = name;
    this.id = new GroupPartition(name.topic(), name.partition());
  }

  boolean isOwned() {
    return isOwned;
  }

  void disown() {
    isOwned = false;
  }

  /// Whether the stage must stop reading. The partition stays owned for its pending commits.
  boolean isRevoked() {
    return isRevoked;
  }

  /// False once the partition was revoked or lost, even if it has been assigned again since.
  boolean isReadable() {
    return isOwned && !isRevoked;
  }

  void revoke() {
    isRevoked = true;
  }

  /// Records that everything before `end` was emitted downstream.
  void emitted(long end) {
    if (end <= emittedEnd) {
      // The committed offset is no longer in the log, and reading restarted below it.
      committed = null;
    }
    emittedEnd = end;
  }

  void committed(CommittedOffset offset) {
    committed = offset;
  }

  private long committedEnd() {
    CommittedOffset last = committed;
    return last == null ? -1 : last.offset();
  }

  /// Remembers the latest run of markers and aborted records. Called by the stage that reads.
  void skipped(long from, StartAt.Offset next) {
    Skipped before = skipped;
    skipped =
        new Skipped(before != null && before.next().value() == from ? before.from() : from, next);
  }

  /// Moves an offset past the markers and aborted records that follow it directly.
  CommittedOffset pastSkipped(CommittedOffset offset) {
    Skipped run = skipped;
    return run == null || offset.offset() < run.from() || offset.offset() >= run.next().value()
        ? offset
        : new CommittedOffset(run.next().value(), run.next().epoch(), offset.metadata());
  }

  /// The committed offset after [#pastSkipped]; null if that does not move it.
  @Nullable CommittedOffset advancedCommit() {
    CommittedOffset last = committed;
    CommittedOffset advanced = last == null ? null : pastSkipped(last);
    return Objects.equals(advanced, last) ? null : advanced;
  }

  boolean isCommitted(long offset) {
    return committedEnd() > offset;
  }

  /// Whether to commit `end`. With several committers, one may lag behind the others.
  boolean shouldCommit(long end) {
    return isOwned && end >= committedEnd();
  }

  /// Whether the partition is revoked and no record after `offset` was emitted.
  boolean isDrainedBy(long offset) {
    return isRevoked && offset + 1 >= emittedEnd;
  }

  boolean hasUncommitted() {
    return isOwned && emittedEnd > committedEnd();
  }
}
