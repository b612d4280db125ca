package io.floe.gateway;

import io.floe.api.admin.Admin;
import io.floe.api.health.Findings;
import io.floe.api.transaction.Transactions;
import io.floe.model.metadata.FeatureLevel;
import io.floe.testsupport.log.MemoryLog;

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
}
