package io.floe.api.wire;

import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import io.floe.api.log.KeyReadException;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.ShareError;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.VersionConflict;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;

/// What a server sends.
public sealed interface Reply {

  /// The connection may be used.
  ///
  /// @param version that both will speak
  /// @param frameBytesMax largest frame that the server takes
  record Welcome(int version, String clusterId, NodeId node, int frameBytesMax) implements Reply {}

  /// The client must log in; [Welcome] follows when it has.
  ///
  /// @param names of the SASL mechanisms that the listener takes
  record Mechanisms(List<String> names) implements Reply {
    public Mechanisms {
      names = List.copyOf(names);
    }
  }

  /// The login needs another step.
  record Challenge(String message) implements Reply {}

  /// The login has succeeded.
  ///
  /// @param message the mechanism's last one; may be empty
  /// @param sessionMillis when the node closes the connection unless the client has logged in
  ///   again, from now; [#NO_EXPIRY] for never
  record Authenticated(String message, long sessionMillis) implements Reply {
    public static final long NO_EXPIRY = -1;
  }

  /// The request was refused for security and changed nothing. Except after [Denial#ACCESS], the
  /// node closes the connection.
  record Denied(Denial reason, String message) implements Reply {}

  /// Changes since the last one on the connection.
  ///
  /// @param version of the metadata after all of the changes
  /// @param hasMore the changes go on in the answer to the next request; they count together
  /// @param nodes all nodes that can be connected to
  /// @param changed topics that are new or have another shape
  /// @param gone topics that are deleted
  record Topics(
      long version, boolean hasMore, List<Node> nodes, List<Topic> changed, List<TopicId> gone)
      implements Reply {
    public Topics {
      nodes = List.copyOf(nodes);
      changed = List.copyOf(changed);
      gone = List.copyOf(gone);
    }
  }

  /// Where a node's native listener is.
  record Node(NodeId id, String host, int port) {}

  /// A topic.
  ///
  /// @param batchBytesMax largest batch that it takes
  /// @param writers node that writes each partition, by index; [#NO_NODE] while none does
  record Topic(TopicId id, String name, int batchBytesMax, List<Integer> writers) {
    public static final int NO_NODE = -1;

    public Topic {
      writers = List.copyOf(writers);
    }
  }

  record ProducerId(long id) implements Reply {}

  /// The batch is on the ack quorum's disks, synced.
  ///
  /// @param baseOffset -1 when it is a duplicate of which nobody remembers where it lies
  /// @param logAppendTime the records' timestamp if the log set it, else -1; always -1 before
  ///   [Wire#LOG_APPEND_TIME_SINCE]
  record Appended(long baseOffset, long logStartOffset, boolean isDuplicate, long logAppendTime)
      implements Reply {
    /// Without a log append time.
    public Appended(long baseOffset, long logStartOffset, boolean isDuplicate) {
      this(baseOffset, logStartOffset, isDuplicate, -1);
    }
  }

  /// Nothing of the batch is in the log.
  record AppendRefused(Refusal reason, String message) implements Reply {}

  /// The batch may be in the log or not.
  record AppendUnknown(String message) implements Reply {}

  /// The offset of a requested position.
  ///
  /// @param epoch what a [Request.Fetch] from there tells
  record Located(long offset, int epoch) implements Reply {}

  /// What a fetch found.
  ///
  /// @param endOffset the last stable offset for a committed read, else the high watermark
  /// @param nextOffset where the next fetch goes on
  /// @param aborts the aborted transactions that overlap the batches; empty before
  ///   [Wire#TRANSACTIONS_SINCE]
  /// @param bytes whole batches; the first may begin before the wanted offset
  record Batches(long endOffset, long nextOffset, List<AbortedTransaction> aborts, ByteBuffer bytes)
      implements Reply {
    public Batches {
      aborts = List.copyOf(aborts);
    }

    /// Without aborted transactions.
    public Batches(long endOffset, long nextOffset, ByteBuffer bytes) {
      this(endOffset, nextOffset, List.of(), bytes);
    }
  }

  /// Nothing to read yet.
  ///
  /// @param endOffset as in [Batches]
  record AtEnd(long endOffset) implements Reply {}

  /// Nothing can be read there.
  ///
  /// @param logStartOffset for [ReadError#OUT_OF_RANGE], as the next two, else 0
  /// @param endOffset as in [Batches]
  /// @param logEndOffset for [ReadError#DAMAGED] the first offset behind the damage, for
  ///   [ReadError#EPOCH_ENDED] the end of the epoch
  record NotRead(
      ReadError error, long logStartOffset, long endOffset, long logEndOffset, String message)
      implements Reply {
    public static NotRead of(ReadError error, String message) {
      return new NotRead(error, 0, 0, 0, message);
    }
  }

  /// An append was refused for a key's version. Before [Wire#KEYS_SINCE] it is [Refusal#INVALID].
  record Conflict(VersionConflict conflict) implements Reply {}

  record KeysDescribed(KeyLayout layout) implements Reply {}

  record KeyRead(KeyPage page) implements Reply {}

  record KeyNotRead(KeyReadException.Kind kind, String message) implements Reply {}

  record Woken() implements Reply {}

  record Pong() implements Reply {}

  record CommitDone(CommitResult result) implements Reply {}

  record Committed(SortedMap<GroupPartition, CommittedOffset> offsets) implements Reply {}

  record Member(Membership membership) implements Reply {}

  record GroupRefused(GroupError error, String message) implements Reply {}

  /// The identity for the producer's next transaction, whose sequences start at 0.
  record NextProducer(ProducerIdentity producer) implements Reply {}

  record TransactionRefused(TransactionError error, String message) implements Reply {}

  /// A new share session, whose number is valid on this connection only.
  record ShareOpened(int session) implements Reply {}

  /// The records that a share fetch has locked, which may be none.
  ///
  /// @param lockMillis how long their locks last unless they are renewed
  record Acquired(int lockMillis, AcquiredRecords records) implements Reply {}

  /// The effect of the acknowledgements is committed.
  ///
  /// @param lockMillis how long renewed locks last
  record Acknowledged(int lockMillis) implements Reply {}

  record ShareRefused(ShareError error, String message) implements Reply {}

  /// The request could not be taken up.
  ///
  /// @param isFatal the server closes the connection behind this
  record Failed(boolean isFatal, String message) implements Reply {}

  /// What a [Denied] request lacks.
  enum Denial {
    TLS,
    LOGIN,
    ACCESS
  }

  /// Why nothing can be read.
  enum ReadError {
    /// Another node serves the partition, or none: ask for the topics again.
    NOT_SERVED,
    /// The topic or the partition does not exist.
    UNKNOWN_PARTITION,
    OUT_OF_RANGE,
    DAMAGED,
    /// The store cannot serve it now.
    FAILED,
    /// The epoch that the client has read last ended before the wanted offset: records behind that
    /// end are lost, and others have their offsets.
    EPOCH_ENDED
  }

  /// Why a batch was refused.
  enum Refusal {
    OUT_OF_ORDER_SEQUENCE,
    PRODUCER_FENCED,
    NOT_WRITER,
    UNKNOWN_PARTITION,
    OVERLOADED,
    NO_SPACE,
    STORE_FAILED,
    /// It must never be sent again as it is: too large, damaged, or of a kind that is not taken.
    INVALID
  }
}
