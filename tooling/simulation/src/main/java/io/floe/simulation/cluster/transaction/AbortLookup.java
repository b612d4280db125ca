package io.floe.simulation.cluster.transaction;

import io.floe.consensus.isolation.AbortSearch;
import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.transaction.VisibleBatches;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.transaction.TransactionCase;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Finds the aborted transactions of a read as a node does: from the footers of one snapshot of the
/// chain, and from the list of its open segment.
///
/// @param isSilent drawn for each replica that could answer
public record AbortLookup(
    ClusterTransactions cluster,
    List<SimulatedHost> nodes,
    PartitionRecord record,
    OutcomeList openList,
    BooleanSupplier isSilent) {

  /// Returns null if a list is missing.
  ///
  /// @param known what earlier searches found out about the transactions open at the segment's end
  public @Nullable VisibleBatches visible(
      SegmentId read, long from, long to, Map<Long, Outcome> known) {
    if (to <= record.compaction().cleanOffset()) {
      return VisibleBatches.of(List.of()); // Compaction has resolved every transaction there.
    }
    List<SegmentRecord> chain = record.chain();
    int first = record.indexOf(read);
    long end =
        chain.get(first).state() instanceof SegmentState.Sealed sealed ? sealed.endOffset() : to;
    AbortSearch search = new AbortSearch(from, to, end, known, cluster.rules.isolation());
    for (int i = first; !search.isDone(); i++) {
      OutcomeList list =
          i < chain.size() - 1 ? sealedList(chain.get(i)) : i < chain.size() ? openList : null;
      if (list == null) {
        search.listMissing();
      } else {
        search.accept(list);
      }
      if (i > first) {
        cluster.history.count(TransactionCase.READ_NEEDED_A_LATER_LIST);
      }
    }
    return search.isFailed() ? null : VisibleBatches.of(search.aborts());
  }

  /// The list in the footer of any sound replica. Null if none answers.
  private @Nullable OutcomeList sealedList(SegmentRecord segment) {
    if (segment.isRewritten()) {
      return null;
    }
    SegmentState.Sealed sealed = (SegmentState.Sealed) segment.state();
    for (ReplicaId replica : sealed.replicas()) {
      SimulatedHost holder = nodes.get(replica.node().value() - 1);
      ReplicaFile file = holder.store().file(segment.id());
      byte[] table = file == null || !holder.isUp() ? null : file.tableAtEnd();
      if (table != null && !isSilent.getAsBoolean()) {
        return ProducerState.decodeOutcomes(table, segment.baseOffset(), sealed.endOffset());
      }
    }
    return null;
  }
}
