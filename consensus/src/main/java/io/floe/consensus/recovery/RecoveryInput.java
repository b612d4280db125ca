package io.floe.consensus.recovery;

import io.floe.model.NodeId;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything that a [RecoveryPlan] is computed from. Every machine derives the same plan from it.
///
/// @param reason the operator's words, which are stored with each gap
/// @param nonce random; makes the new cluster id differ from that of any other recovery
public record RecoveryInput(
    List<Inventory> survivors, @Nullable MetadataCopy backup, String reason, long nonce) {
  public RecoveryInput {
    survivors = survivors.stream().sorted(Comparator.comparing(Inventory::node)).toList();
  }

  public @Nullable Inventory survivor(NodeId node) {
    return survivors.stream().filter(each -> each.node().equals(node)).findFirst().orElse(null);
  }
}
