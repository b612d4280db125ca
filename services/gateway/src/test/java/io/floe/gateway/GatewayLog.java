package io.floe.gateway;

import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.health.Findings;
import io.floe.api.transaction.Transactions;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.SegmentRecord;
import io.floe.testsupport.log.MemoryLog;
import io.floe.testsupport.log.MemoryPartition;

/// A [MemoryLog] with the node's real [Admin], and a transaction coordinator that tests script.
public final class GatewayLog extends MemoryLog {
  /// Steers what [#admin()] answers.
  public final MemoryAdmin admin = new MemoryAdmin(this, this::memory, executor());

  /// Steers what [#transactions()] answers.
  public final ScriptedTransactions transactions = new ScriptedTransactions(this);

  private final Findings findings = new Findings();

  public GatewayLog() {}

  public GatewayLog(FeatureLevel level) {
    super(level);
  }

  @Override
  public Findings findings() {
    return findings;
  }

  @Override
  public Admin admin() {
    return admin.admin();
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  public void provideGroups(Groups provided) {
    super.provideGroups(provided);
    admin.admin().provideGroups(provided);
  }

  /// Ends a partition's records with a gap up to `nextOffset`, as a restore or a forced seal does.
  public void leaveGap(String topic, int index, long nextOffset) {
    MemoryPartition partition = memory(topic, index);
    SegmentRecord open = topic(topic).partitions().get(index).last();
    require(new MetadataCommand.BeginSeal(partition.id(), open.id(), NODE));
    var seal =
        new MetadataCommand.SealAndOpenItem(
            partition.id(),
            open.id(),
            1,
            partition.highWatermark(),
            0,
            false,
            open.replicas(),
            false,
            open.writer(),
            open.replicas(),
            open.ackQuorum());
    require(new MetadataCommand.ForceSeal(seal, nextOffset, "test"));
    partition.endAt(nextOffset);
  }
}
