package io.floe.consensus.node;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataLimits;
import java.util.ArrayList;
import java.util.List;

/// Merges the proposals of many sealers into few metadata entries. A node that dies can leave a
/// thousand segments to seal at once.
///
/// Thread-safety: none.
final class ProposalBatcher {
  private final NodeId sealer;
  private final List<BeginSealItem> toBegin = new ArrayList<>();
  private final List<SealAndOpenItem> toSeal = new ArrayList<>();

  ProposalBatcher(NodeId sealer) {
    this.sealer = sealer;
  }

  boolean isEmpty() {
    return toBegin.isEmpty() && toSeal.isEmpty();
  }

  /// Whether the seals that wait fill an entry.
  boolean hasFullSeal() {
    return toSeal.size() >= MetadataLimits.SEALS_PER_ENTRY;
  }

  void add(BeginSealItem item) {
    toBegin.add(item);
  }

  void add(SealAndOpenItem item) {
    toSeal.add(item);
  }

  /// Removes all items and returns them as commands that each fit in one entry.
  List<MetadataCommand> drain() {
    List<MetadataCommand> commands = new ArrayList<>();
    for (List<BeginSealItem> items : drain(toBegin, MetadataLimits.SEAL_ITEMS_MAX)) {
      commands.add(new MetadataCommand.BeginSeals(sealer, items));
    }
    for (List<SealAndOpenItem> items : drain(toSeal, MetadataLimits.SEALS_PER_ENTRY)) {
      commands.add(new MetadataCommand.SealAndOpen(items));
    }
    return commands;
  }

  private static <T> List<List<T>> drain(List<T> items, int sizeMax) {
    List<List<T>> batches = new ArrayList<>();
    for (int from = 0; from < items.size(); from += sizeMax) {
      batches.add(List.copyOf(items.subList(from, Math.min(items.size(), from + sizeMax))));
    }
    items.clear();
    return batches;
  }
}
