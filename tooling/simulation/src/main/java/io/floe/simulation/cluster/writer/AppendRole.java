package io.floe.simulation.cluster.writer;

import io.floe.consensus.replication.core.WriterEvent;
import io.floe.model.batch.BatchInfo;

/// What a request to append says beside its batch.
public sealed interface AppendRole {

  record Plain() implements AppendRole {}

  record InTransaction(String transactionalId, boolean addsPartition) implements AppendRole {}

  /// The marker of the transaction with this number.
  record AsMarker(int number) implements AppendRole {}

  /// A coordinator's write to its own log, which the writer of another epoch refuses.
  record InEpoch(int epoch) implements AppendRole {}

  default WriterEvent event(long token, BatchInfo batch, long connection) {
    return switch (this) {
      case Plain _, InEpoch _ -> new WriterEvent.Append(token, batch, connection);
      case InTransaction(String id, boolean addsPartition) ->
          new WriterEvent.AppendTransactional(token, batch, connection, id, addsPartition);
      case AsMarker(int number) -> new WriterEvent.AppendMarker(token, batch, number);
    };
  }
}
