package io.floe.testsupport.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.model.transaction.ProducerIdentity;

/// A [MemoryLog] that a client of the native protocol can use at once: its node is registered, and
/// coordinates one group and all transactions.
public class CoordinatingLog extends MemoryLog {
  public final MemoryGroups groups = new MemoryGroups();
  public final MemoryTransactions transactions = groups.transactions;

  @SuppressWarnings("this-escape") // Both methods use only the superclass's state.
  public CoordinatingLog() {
    register(NODE, "127.0.0.1", 9092);
    provideGroups(groups);
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  void inTransaction(
      TransactionalWrite write,
      ProducerIdentity producer,
      MemoryPartition partition,
      Runnable append) {
    assertThat(write.addsPartition()).as("the coordinator knows only KIP-890's protocol").isTrue();
    transactions.write(
        write.transactionalId(),
        producer,
        partition,
        () -> {
          append.run();
          return true;
        });
  }
}
