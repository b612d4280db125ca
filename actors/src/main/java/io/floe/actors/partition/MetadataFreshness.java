package io.floe.actors.partition;

import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.function.LongSupplier;

/// How old this node's metadata may be, for readers of compacted topics.
///
/// A node that misses a pass still has the values that the pass removed. A reader that gets one
/// from it, and continues on another node after the tombstone has expired, never learns of the
/// deletion.
///
/// Hearing from a leader is not enough, because a node that has just returned does so before it has
/// caught up. The metadata is fresh as of the start of the last linearizable read whose result this
/// node has applied. [MetadataProbe] makes those reads.
///
/// Thread-safety: any thread.
public final class MetadataFreshness {
  static final Duration AGE_MAX = Duration.ofMinutes(1);

  /// A shorter `delete.retention.ms` lowers the limit, but not below this: an election of the
  /// metadata leader must not interrupt readers.
  static final Duration AGE_MIN = Duration.ofSeconds(15);

  private final LongSupplier nanoClock;
  private volatile MetadataState metadata;
  private volatile long freshNanos;

  /// A read whose result is not applied yet: its version, or -1, and its start.
  private long awaitedVersion = -1;

  private long awaitedNanos;

  /// @param metadata has this incarnation's registration, so it is fresh
  public MetadataFreshness(MetadataState metadata, LongSupplier nanoClock) {
    this.metadata = metadata;
    this.nanoClock = nanoClock;
    freshNanos = nanoClock.getAsLong();
  }

  /// The partitions have followed the metadata up to this state.
  public synchronized void applied(MetadataState state) {
    metadata = state;
    if (awaitedVersion >= 0 && state.version() >= awaitedVersion) {
      freshNanos = awaitedNanos;
      awaitedVersion = -1;
    }
  }

  /// No version above `version` was committed at `askedNanos`.
  synchronized void confirmed(long version, long askedNanos) {
    awaitedVersion = version;
    awaitedNanos = askedNanos;
    applied(metadata);
  }

  MetadataState metadata() {
    return metadata;
  }

  long nowNanos() {
    return nanoClock.getAsLong();
  }

  /// Whether the topic is compacted and the metadata is too old to serve it.
  boolean isStale(TopicId id) {
    long ageNanos = nowNanos() - freshNanos;
    if (ageNanos <= AGE_MIN.toNanos()) {
      return false;
    }
    MetadataState state = metadata;
    TopicRecord topic = state.topic(id);
    if (topic == null || !compacts(state) || !topic.isCompacted()) {
      return false;
    }
    long retentionMillis = Long.parseLong(topic.config(TopicConfigs.DELETE_RETENTION_MS));
    return ageNanos / 1_000_000 > Math.min(retentionMillis, AGE_MAX.toMillis());
  }

  static boolean compacts(MetadataState state) {
    return state.featureLevel().isAtLeast(FeatureLevel.COMPACTION);
  }
}
