package io.floe.api.wire;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupMember;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The bodies of what concerns groups. What may be missing is preceded by a flag. Errors travel by
/// name, so that a newer one is not mistaken for another.
///
/// Thread-safety: stateless.
final class GroupFields {
  /// A topic's name and an index.
  private static final int PARTITION_BYTES_MIN = 2 + 4;

  private static final int OFFSET_BYTES_MIN = PARTITION_BYTES_MIN + 8 + 4 + 2;

  private GroupFields() {}

  // ---- pieces

  private static void text(Fields.Writer out, @Nullable String value) {
    out.flag(value != null);
    if (value != null) {
      out.text(value);
    }
  }

  private static @Nullable String text(Fields.Reader in) {
    return in.flag() ? in.text() : null;
  }

  private static void partition(Fields.Writer out, GroupPartition partition) {
    out.text(partition.topic()).int32(partition.index());
  }

  private static GroupPartition partition(Fields.Reader in) {
    String topic = in.text();
    int index = in.notNegative("partition");
    if (topic.isEmpty()) {
      throw new WireException("a topic's name is empty");
    }
    return new GroupPartition(topic, index);
  }

  private static void partitions(
      Fields.Writer out, @Nullable SortedSet<GroupPartition> partitions) {
    out.flag(partitions != null);
    if (partitions != null) {
      out.int32(partitions.size());
      partitions.forEach(each -> partition(out, each));
    }
  }

  private static @Nullable SortedSet<GroupPartition> partitions(Fields.Reader in) {
    if (!in.flag()) {
      return null;
    }
    TreeSet<GroupPartition> partitions = new TreeSet<>();
    for (int left = in.count("partitions", PARTITION_BYTES_MIN); left > 0; left--) {
      partitions.add(partition(in));
    }
    return partitions;
  }

  private static void member(Fields.Writer out, @Nullable GroupMember member) {
    out.flag(member != null);
    if (member != null) {
      out.text(member.memberId()).int32(member.memberEpoch());
      text(out, member.instanceId());
    }
  }

  private static @Nullable GroupMember member(Fields.Reader in) {
    return in.flag() ? new GroupMember(in.text(), in.int32(), text(in)) : null;
  }

  private static void offsets(
      Fields.Writer out, SortedMap<GroupPartition, CommittedOffset> offsets) {
    out.int32(offsets.size());
    offsets.forEach(
        (id, place) -> {
          partition(out, id);
          out.int64(place.offset()).int32(place.leaderEpoch()).text(place.metadata());
        });
  }

  private static SortedMap<GroupPartition, CommittedOffset> offsets(Fields.Reader in) {
    TreeMap<GroupPartition, CommittedOffset> offsets = new TreeMap<>();
    for (int left = in.count("offsets", OFFSET_BYTES_MIN); left > 0; left--) {
      GroupPartition id = partition(in);
      long offset = in.notNegativeLong("offset");
      int epoch = in.int32();
      if (epoch < -1) {
        throw new WireException("leader epoch is " + epoch);
      }
      offsets.put(id, new CommittedOffset(offset, epoch, in.text()));
    }
    return offsets;
  }

  static String needed(Fields.Reader in, String field) {
    String value = in.text();
    if (value.isEmpty()) {
      throw new WireException(field + " is empty");
    }
    return value;
  }

  static Fields.Writer error(Fields.Writer out, GroupError error) {
    return out.text(error.name());
  }

  static GroupError error(Fields.Reader in) {
    String name = in.text();
    for (GroupError error : GroupError.values()) {
      if (error.name().equals(name)) {
        return error;
      }
    }
    return GroupError.INTERNAL;
  }

  // ---- bodies

  static Fields.Writer commit(Fields.Writer out, OffsetCommit commit) {
    out.text(commit.groupId());
    member(out, commit.member());
    offsets(out, commit.offsets());
    return out;
  }

  static OffsetCommit commit(Fields.Reader in) {
    String group = needed(in, "group");
    GroupMember member = member(in);
    SortedMap<GroupPartition, CommittedOffset> offsets = offsets(in);
    if (offsets.isEmpty()) {
      throw new WireException("a commit without offsets");
    }
    return new OffsetCommit(group, member, offsets);
  }

  static Fields.Writer query(Fields.Writer out, OffsetQuery query) {
    out.text(query.groupId());
    member(out, query.member());
    partitions(out, query.partitions());
    return out;
  }

  static OffsetQuery query(Fields.Reader in) {
    return new OffsetQuery(needed(in, "group"), member(in), partitions(in));
  }

  static Fields.Writer heartbeat(Fields.Writer out, GroupHeartbeat beat) {
    out.text(beat.groupId()).text(beat.memberId()).int32(beat.memberEpoch());
    text(out, beat.instanceId());
    text(out, beat.rack());
    out.int32(beat.rebalanceTimeoutMillis());
    SortedSet<String> topics = beat.topics();
    out.flag(topics != null);
    if (topics != null) {
      out.int32(topics.size());
      topics.forEach(out::text);
    }
    text(out, beat.assignor());
    partitions(out, beat.owned());
    return out;
  }

  static GroupHeartbeat heartbeat(Fields.Reader in) {
    String group = needed(in, "group");
    String member = needed(in, "member");
    int epoch = in.int32();
    String instance = text(in);
    String rack = text(in);
    int timeout = in.int32();
    TreeSet<String> topics = null;
    if (in.flag()) {
      topics = new TreeSet<>();
      for (int left = in.count("topics", 2); left > 0; left--) {
        topics.add(in.text());
      }
    }
    return new GroupHeartbeat(
        group, member, epoch, instance, rack, timeout, topics, text(in), partitions(in));
  }

  static Fields.Writer result(Fields.Writer out, CommitResult result) {
    out.int32(result.refused().size());
    result
        .refused()
        .forEach(
            (id, error) -> {
              partition(out, id);
              error(out, error);
            });
    return out;
  }

  static CommitResult result(Fields.Reader in) {
    Map<GroupPartition, GroupError> refused = new TreeMap<>();
    for (int left = in.count("refusals", PARTITION_BYTES_MIN + 2); left > 0; left--) {
      refused.put(partition(in), error(in));
    }
    return new CommitResult(refused);
  }

  static Fields.Writer committed(
      Fields.Writer out, SortedMap<GroupPartition, CommittedOffset> offsets) {
    offsets(out, offsets);
    return out;
  }

  static SortedMap<GroupPartition, CommittedOffset> committed(Fields.Reader in) {
    return offsets(in);
  }

  static Fields.Writer membership(Fields.Writer out, Membership membership) {
    out.text(membership.memberId())
        .int32(membership.memberEpoch())
        .int32(membership.heartbeatIntervalMillis());
    partitions(out, membership.assignment());
    return out;
  }

  static Membership membership(Fields.Reader in) {
    return new Membership(in.text(), in.int32(), in.int32(), partitions(in));
  }
}
