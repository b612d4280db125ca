package io.floe.api.wire;

import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.model.PartitionId;
import java.nio.ByteBuffer;

/// What a client sends.
public sealed interface Request {

  /// The first frame of a connection, and no other. Answered by [Reply.Welcome], or by
  /// [Reply.Mechanisms] if a login must come first.
  record Hello(int versionMin, int versionMax, String client) implements Request {}

  /// One step of a login, which may be repeated later to extend the session. Answered by
  /// [Reply.Challenge], [Reply.Authenticated] or [Reply.Denied].
  ///
  /// @param mechanism one of [Reply.Mechanisms], or [Wire#EXTERNAL]
  /// @param message a SCRAM message, a token, or empty
  record Authenticate(String mechanism, String message) implements Request {
    @Override
    public String toString() {
      return "Authenticate[" + mechanism + "]";
    }
  }

  /// Whether the caller may see a topic of this name, which need not exist. Answered by
  /// [Reply.Pong] or [Reply.Denied].
  record CheckTopic(String name) implements Request {}

  /// What changed of topics and nodes since the last answer on this connection; everything the
  /// first time. Answered by [Reply.Topics].
  ///
  /// @param mayWait answer when something has changed, not at once
  record Topics(boolean mayWait) implements Request {}

  /// Answered by [Reply.ProducerId].
  record ProducerId() implements Request {}

  /// Appends one batch. Answered by [Reply.Appended], [Reply.AppendRefused] or
  /// [Reply.AppendUnknown].
  ///
  /// @param batch one whole record batch, format v2
  record Produce(PartitionId partition, ByteBuffer batch) implements Request {}

  /// Resolves a position to an offset. Answered by [Reply.Located] or [Reply.NotRead].
  ///
  /// @param timestamp milliseconds since the epoch, for [Position#TIMESTAMP]
  record Locate(PartitionId partition, Position position, long timestamp) implements Request {}

  /// Batches from the one that holds `offset`. Answered by [Reply.Batches], [Reply.AtEnd] or
  /// [Reply.NotRead].
  ///
  /// @param epoch of the record before `offset`, or -1 when unknown: if the log has lost that
  ///   record, the answer is [Reply.ReadError#EPOCH_ENDED]
  /// @param bytesMax the credit: how much may come back; one batch may be larger
  record Fetch(PartitionId partition, long offset, int epoch, int bytesMax) implements Request {}

  /// Answered by [Reply.Woken] when there is something behind `offset`, or the partition changed.
  record Await(PartitionId partition, long offset) implements Request {}

  /// Gives up an await. Its correlation is the await's; neither is answered.
  record Cancel() implements Request {}

  /// Answered by [Reply.Pong].
  record Ping() implements Request {}

  /// Commits a group's offsets. Answered by [Reply.CommitDone] or [Reply.GroupRefused].
  record Commit(OffsetCommit commit) implements Request {}

  /// Asks for a group's offsets. Answered by [Reply.Committed] or [Reply.GroupRefused].
  record Committed(OffsetQuery query) implements Request {}

  /// A group member's sign of life. Answered by [Reply.Member] or [Reply.GroupRefused].
  record Heartbeat(GroupHeartbeat heartbeat) implements Request {}

  /// What [Locate] looks for.
  enum Position {
    EARLIEST,
    LATEST,
    TIMESTAMP
  }
}
