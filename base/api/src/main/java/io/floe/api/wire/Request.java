package io.floe.api.wire;

import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.model.PartitionId;
import io.floe.model.keys.KeyQuery;
import io.floe.model.share.Acknowledgement;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client sends.
public sealed interface Request {
  /// Whether it needs [Wire#TRANSACTIONS_SINCE].
  default boolean needsTransactions() {
    return this instanceof InitTransactions
        || this instanceof CommitInTransaction
        || this instanceof EndTransaction
        || (this instanceof Produce produce && produce.transactionalId() != null)
        || (this instanceof Read read && read.isolation() != null);
  }

  /// Whether it needs [Wire#SHARE_GROUPS_SINCE].
  default boolean needsShareGroups() {
    return this instanceof ShareHeartbeat || this instanceof Share;
  }

  /// Whether it needs [Wire#KEYS_SINCE].
  default boolean needsKeys() {
    return this instanceof DescribeKeys || this instanceof ReadKey;
  }

  /// A request about a share session, which belongs to its connection. Each may also be answered by
  /// [Reply.ShareRefused].
  sealed interface Share extends Request {}

  /// A request whose answer depends on the isolation level.
  sealed interface Read extends Request {
    /// Null before [Wire#TRANSACTIONS_SINCE]. Such a client reads committed, and the node removes
    /// aborted batches for it.
    @Nullable Isolation isolation();

    /// The form that older versions know.
    Read withoutIsolation();
  }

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
  /// @param transactionalId set for a transactional batch, which adds the partition to the
  ///   transaction (KIP-890). The answer may then be [Reply.TransactionRefused]
  record Produce(PartitionId partition, @Nullable String transactionalId, ByteBuffer batch)
      implements Request {
    /// Outside a transaction.
    public Produce(PartitionId partition, ByteBuffer batch) {
      this(partition, null, batch);
    }
  }

  /// Resolves a position to an offset. Answered by [Reply.Located] or [Reply.NotRead].
  ///
  /// @param timestamp milliseconds since the epoch, for [Position#TIMESTAMP]
  record Locate(
      PartitionId partition, Position position, long timestamp, @Nullable Isolation isolation)
      implements Read {
    public Locate(PartitionId partition, Position position, long timestamp) {
      this(partition, position, timestamp, null);
    }

    @Override
    public Locate withoutIsolation() {
      return new Locate(partition, position, timestamp);
    }
  }

  /// Batches from the one that holds `offset`. Answered by [Reply.Batches], [Reply.AtEnd] or
  /// [Reply.NotRead].
  ///
  /// @param epoch of the record before `offset`, or -1 when unknown: if the log has lost that
  ///   record, the answer is [Reply.ReadError#EPOCH_ENDED]
  /// @param bytesMax the credit: how much may come back; one batch may be larger
  record Fetch(
      PartitionId partition, long offset, int epoch, int bytesMax, @Nullable Isolation isolation)
      implements Read {
    public Fetch(PartitionId partition, long offset, int epoch, int bytesMax) {
      this(partition, offset, epoch, bytesMax, null);
    }

    @Override
    public Fetch withoutIsolation() {
      return new Fetch(partition, offset, epoch, bytesMax);
    }
  }

  /// Answered by [Reply.Woken] when there is something behind `offset`, or the partition changed.
  record Await(PartitionId partition, long offset, @Nullable Isolation isolation) implements Read {
    public Await(PartitionId partition, long offset) {
      this(partition, offset, null);
    }

    @Override
    public Await withoutIsolation() {
      return new Await(partition, offset);
    }
  }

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

  /// Fences the id's earlier producers and aborts their open transaction. Answered by
  /// [Reply.NextProducer] or [Reply.TransactionRefused].
  record InitTransactions(String transactionalId, int timeoutMillis) implements Request {}

  /// Commits a group's offsets with the producer's transaction. Answered as [Commit], or by
  /// [Reply.TransactionRefused].
  record CommitInTransaction(String transactionalId, ProducerIdentity producer, OffsetCommit commit)
      implements Request {}

  /// Commits or aborts the producer's transaction, and may be repeated. Answered as
  /// [InitTransactions].
  record EndTransaction(String transactionalId, ProducerIdentity producer, boolean isCommit)
      implements Request {}

  /// As [Heartbeat], for a share group.
  record ShareHeartbeat(GroupHeartbeat heartbeat) implements Request {}

  /// Opens a session for a member's locks on this node. Answered by [Reply.ShareOpened].
  record ShareOpen(String groupId, String memberId) implements Share {}

  /// Locks and reads the records that are available now. Answered by [Reply.Acquired].
  ///
  /// @param bytesMax the first batch may be larger
  record ShareFetch(int session, PartitionId partition, int recordsMax, int bytesMax)
      implements Share {}

  /// Answered by [Reply.Woken] when a [ShareFetch] may find records or fail. It ends the session's
  /// earlier wait for the partition.
  record ShareAwait(int session, PartitionId partition) implements Share {}

  /// Applies all acknowledgements or none. Answered by [Reply.Acknowledged].
  ///
  /// @param acknowledgements ascending and disjoint
  record ShareAcknowledge(
      int session, PartitionId partition, List<Acknowledgement> acknowledgements) implements Share {
    public ShareAcknowledge {
      acknowledgements = List.copyOf(acknowledgements);
    }

    /// For a node before [Wire#SHARE_RETURN_SINCE], which can only release the records.
    public ShareAcknowledge withoutReturns() {
      return new ShareAcknowledge(
          session,
          partition,
          acknowledgements.stream()
              .map(
                  each ->
                      each.type() == Acknowledgement.Type.RETURN
                          ? new Acknowledgement(
                              each.firstOffset(), each.lastOffset(), Acknowledgement.Type.RELEASE)
                          : each)
              .toList());
    }
  }

  /// Releases the session's locks and ends its waits. Answered by [Reply.Pong].
  record ShareClose(int session) implements Share {}

  /// Asks how the partition's topic keeps its keys. Answered by [Reply.KeysDescribed] or
  /// [Reply.KeyNotRead].
  record DescribeKeys(PartitionId partition) implements Request {}

  /// Answered by [Reply.KeyRead] or [Reply.KeyNotRead].
  record ReadKey(PartitionId partition, KeyQuery query) implements Request {}

  /// What [Locate] looks for.
  enum Position {
    EARLIEST,
    LATEST,
    TIMESTAMP
  }
}
