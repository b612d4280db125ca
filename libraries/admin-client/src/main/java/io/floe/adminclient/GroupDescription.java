package io.floe.adminclient;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A consumer group: its members, and how far it is.
///
/// @param coordinator id of the node that keeps it
/// @param assignor who shares out the partitions; empty when there is none, or it has no name
public record GroupDescription(
    String group,
    String type,
    String state,
    int coordinator,
    String assignor,
    List<Member> members,
    List<Progress> progress) {
  public GroupDescription {
    members = List.copyOf(members);
    progress = List.copyOf(progress);
  }

  /// Who reads.
  ///
  /// @param instanceId of a static member
  /// @param partitions what it is to read, as `topic-index`; with Kafka Streams those of its active
  ///   tasks
  public record Member(
      String memberId,
      @Nullable String instanceId,
      String clientId,
      String host,
      List<String> partitions) {
    public Member {
      partitions = List.copyOf(partitions);
    }
  }

  /// How far the group is in a partition. Start, end and lag are -1 when no writer tells them.
  ///
  /// @param committed -1 when nothing is committed
  /// @param lagRecords offsets between the committed one (else the log's start) and the end,
  ///   without gaps; 0 when they hold only markers and aborted records
  /// @param lagMillis age of the oldest record that is not committed; 0 when there is none, -1 when
  ///   it could not be read
  /// @param member who reads it now
  public record Progress(
      String topic,
      int partition,
      long committed,
      long start,
      long end,
      long lagRecords,
      long lagMillis,
      @Nullable String member) {}
}
