package io.floe.model.mirror;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.security.Acl;
import java.util.List;
import org.pcollections.PSortedMap;

/// A proposed change of the mirrors. Each is refused once what it was planned for has changed, so a
/// late one does no harm. None applies to a promoted topic.
public sealed interface MirrorChange {
  /// Adds a mirror without topics.
  ///
  /// @param producerIdJump drawn by the proposer; see [MirrorLimits#PRODUCER_JUMP_MIN]
  record Create(String mirror, MirrorSpec spec, String sourceClusterId, long producerIdJump)
      implements MirrorChange {}

  record Alter(String mirror, long version, MirrorSpec spec) implements MirrorChange {}

  /// Resuming also retries failed topics, and resumes the mirror itself.
  ///
  /// @param topics empty for the whole mirror
  record SetPaused(String mirror, List<TopicId> topics, boolean isPaused) implements MirrorChange {
    public SetPaused {
      topics = List.copyOf(topics);
    }
  }

  record Delete(String mirror) implements MirrorChange {}

  /// Gives the mirror a new version, which ends all copies of group offsets and ACLs in flight.
  record Fence(String mirror) implements MirrorChange {}

  /// Creates a mirrored topic.
  ///
  /// @param topic is MIRRORING
  /// @param starts the source's log start of each partition
  record AddTopic(
      long version,
      MirrorTopic topic,
      int replicationFactor,
      PSortedMap<String, String> configs,
      List<Long> starts)
      implements MirrorChange {
    public AddTopic {
      starts = List.copyOf(starts);
    }
  }

  /// Follows a source topic that has grown.
  ///
  /// @param first the index of the first new partition
  record AddPartitions(TopicId topic, int first, List<Long> starts) implements MirrorChange {
    public AddPartitions {
      starts = List.copyOf(starts);
    }
  }

  /// Replaces the copied settings.
  ///
  /// @param topicVersion as it was before the source was read
  record Configure(TopicId topic, long topicVersion, PSortedMap<String, String> configs)
      implements MirrorChange {}

  /// Begins source epochs. Items that do not fit are left out.
  record BeginEpochs(List<EpochStart> items) implements MirrorChange {
    public BeginEpochs {
      items = List.copyOf(items);
    }
  }

  /// Where a source epoch begins in a partition.
  ///
  /// @param leaderEpoch of the local leader that proposes it
  /// @param expected the latest source epoch that the proposer saw
  /// @param skippedTo if above the offset of `next`, the source has deleted the offsets between
  record EpochStart(
      PartitionId partition,
      int leaderEpoch,
      MirrorPartition.Epoch expected,
      MirrorPartition.Epoch next,
      long skippedTo) {}

  /// Raises log starts. Items that do not fit are left out.
  record Trim(List<LogStart> items) implements MirrorChange {
    public Trim {
      items = List.copyOf(items);
    }
  }

  /// A partition's log start at the source.
  ///
  /// @param offset at most the local high watermark
  record LogStart(PartitionId partition, long offset) {}

  record Fail(TopicId topic, String reason, boolean hasDiverged) implements MirrorChange {
    public Fail {
      reason = reason.substring(0, Math.min(reason.length(), MirrorLimits.REASON_LENGTH_MAX));
    }
  }

  /// Advances [MirrorTopic#completeMillis] of the topics that are still mirrored, and need no
  /// verification.
  record MarkComplete(List<TopicId> topics, long millis) implements MirrorChange {
    public MarkComplete {
      topics = List.copyOf(topics);
    }
  }

  /// Keeps a topic from a planned promotion until it is [Verified]. Since feature level 11.
  record RequireVerification(TopicId topic) implements MirrorChange {}

  /// Ends the need for a verification, unless another was required meanwhile. Since level 11.
  ///
  /// @param expected [MirrorTopic#completeMillis] as it was when the verification began
  /// @param millis when it began
  record Verified(TopicId topic, long expected, long millis) implements MirrorChange {}

  /// An ACL that the cluster has already is not tagged, and one without the tag is not removed.
  record ChangeAcls(String mirror, long version, List<Acl> added, List<Acl> removed)
      implements MirrorChange {
    public ChangeAcls {
      added = List.copyOf(added);
      removed = List.copyOf(removed);
    }
  }

  /// Makes topics writable, all or none.
  record Promote(String mirror, long version, List<Promoted> topics) implements MirrorChange {
    public Promote {
      topics = List.copyOf(topics);
    }
  }

  /// A topic that becomes writable.
  ///
  /// @param ends the source's end of each partition; empty for a failover
  record Promoted(TopicId topic, List<Long> ends) {
    public Promoted {
      ends = List.copyOf(ends);
    }
  }
}
