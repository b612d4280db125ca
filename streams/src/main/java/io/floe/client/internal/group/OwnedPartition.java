package io.floe.client.internal.group;

import io.floe.api.group.GroupPartition;
import io.floe.client.TopicPartition;

/// A partition during the time for which a group gave it to a source. Given again later, it is
/// another object: offsets of the time before are not committed any more.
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

  void gone() {
    isOwned = false;
  }

  /// The stage has to stop reading it. Still owned for the commits that are under way.
  boolean isRevoked() {
    return isRevoked;
  }

  void revoked() {
    isRevoked = true;
  }

  /// Records that everything before `end` was emitted downstream.
  public void emitted(long end) {
    if (end <= emittedEnd) {
      // The committed offset is not in the log any more, and reading began before it.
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

  /// Whether a commit that ends there is of use: of several committers one may be behind.
  boolean isNews(long end) {
    return isOwned && end >= committedEnd;
  }

  /// Whether something was emitted that is not committed.
  boolean isBehind() {
    return isOwned && emittedEnd > committedEnd;
  }
}
