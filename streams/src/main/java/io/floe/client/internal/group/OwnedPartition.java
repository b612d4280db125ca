package io.floe.client.internal.group;

import io.floe.api.group.GroupPartition;
import io.floe.client.TopicPartition;

/// One period of a source's ownership of a partition. A later assignment gets a new object, so
/// offsets from an earlier period are never committed.
///
/// Thread-safety: any thread.
public final class OwnedPartition {
  public final TopicPartition name;
  final GroupPartition id;
  private volatile boolean isOwned = true;
  private volatile boolean isRevoked;
  private volatile long emittedEnd = -1;
  private volatile long committedEnd = -1;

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
  public void emitted(long end) {
    if (end <= emittedEnd) {
      // The committed offset is no longer in the log, and reading restarted below it.
      committedEnd = -1;
    }
    emittedEnd = end;
  }

  void committed(long end) {
    committedEnd = end;
  }

  public boolean isCommitted(long offset) {
    return committedEnd > offset;
  }

  /// Whether to commit `end`. With several committers, one may lag behind the others.
  boolean shouldCommit(long end) {
    return isOwned && end >= committedEnd;
  }

  boolean hasUncommitted() {
    return isOwned && emittedEnd > committedEnd;
  }
}
