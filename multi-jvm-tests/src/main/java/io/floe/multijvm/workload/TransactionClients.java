package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.TransactionWorkload.ACCOUNTS;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TransactionCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// The clients of a [TransactionWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class TransactionClients implements Workload.Running {

  private static final int TELLERS_PER_PROTOCOL = 2;

  /// For a transaction's timeout and a failover, on a machine that does much else.
  private static final Duration END_LIMIT = Duration.ofSeconds(60);

  private static final Set<TransactionState> UNFINISHED =
      EnumSet.of(
          TransactionState.ONGOING,
          TransactionState.PREPARE_COMMIT,
          TransactionState.PREPARE_ABORT);

  private final Endpoint bootstrap;
  private final History history;
  private final List<Teller> tellers = new ArrayList<>();
  private final List<LedgerReader> readers = new ArrayList<>();

  /// Creates the topic and starts the clients.
  TransactionClients(TestCluster cluster, History history, long pauseMillis, long seed)
      throws IOException, InterruptedException {
    this.history = history;
    bootstrap = cluster.endpoint();
    LogClients.create(bootstrap, TransactionWorkload.LEDGER);
    Random seeds = new Random(seed);
    for (TransactionProtocol protocol : TransactionProtocol.values()) {
      for (int i = 1; i <= TELLERS_PER_PROTOCOL; i++) {
        String name = "teller-" + protocol.name().toLowerCase(Locale.ROOT) + "-" + i;
        tellers.add(new Teller(name, protocol, bootstrap, history, pauseMillis, seeds.nextLong()));
      }
    }
    readers.add(new LedgerReader("reader-leaders", "", bootstrap, history));
    for (int node : cluster.ids()) {
      String rack = TransactionWorkload.RACK + node;
      readers.add(new LedgerReader("reader-" + rack, rack, bootstrap, history));
    }
    tellers.forEach(Teller::start);
    readers.forEach(LedgerReader::start);
  }

  @Override
  public long acknowledged() {
    return tellers.stream().mapToLong(Teller::committed).sum();
  }

  @Override
  public List<Finding> finish() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    tellers.forEach(Teller::stop);
    for (Teller teller : tellers) {
      findings.addAll(teller.awaitEnd(END_LIMIT));
    }
    Map<TopicPartition, Long> ends;
    try (Admin admin = Admin.create(bootstrap.settings())) {
      recordOpenTransactions(admin);
      ends = endOffsets(admin, ACCOUNTS, IsolationLevel.READ_COMMITTED);
    } catch (ExecutionException e) {
      throw new IOException("cannot find the ends of the accounts: " + e.getCause(), e);
    }
    LedgerReader last = new LedgerReader("final", "", bootstrap, history);
    last.start();
    findings.addAll(last.finish(ends, END_LIMIT));
    last.recordAsFinal();
    for (LedgerReader reader : readers) {
      findings.addAll(reader.finish(ends, END_LIMIT));
    }
    findings.addAll(notExercised());
    return findings;
  }

  private void recordOpenTransactions(Admin admin) throws InterruptedException {
    long operation = history.invoke("final", 0, TransactionCheck.OPEN, "cluster", "");
    long end = System.nanoTime() + END_LIMIT.toNanos();
    List<String> open = openTransactions(admin);
    while (!open.isEmpty() && System.nanoTime() < end) {
      Thread.sleep(200);
      open = openTransactions(admin);
    }
    history.ok(operation, String.join("; ", open));
  }

  /// Asks the coordinators and the partitions, since either may hold what the other has forgotten.
  ///
  /// A node that does not answer may have one. Kafka's client does not ask it again by itself.
  private static List<String> openTransactions(Admin admin) throws InterruptedException {
    try {
      return askForOpenTransactions(admin);
    } catch (ExecutionException e) {
      return List.of("unknown: " + e.getCause());
    }
  }

  private static List<String> askForOpenTransactions(Admin admin)
      throws ExecutionException, InterruptedException {
    List<String> open = new ArrayList<>();
    admin
        .listTransactions(new ListTransactionsOptions().filterStates(UNFINISHED))
        .all()
        .get()
        .forEach(listing -> open.add(listing.toString()));
    Map<TopicPartition, Long> stable = endOffsets(admin, ACCOUNTS, IsolationLevel.READ_COMMITTED);
    endOffsets(admin, ACCOUNTS, IsolationLevel.READ_UNCOMMITTED)
        .forEach(
            (account, end) -> {
              if (!end.equals(stable.get(account))) {
                open.add(account + " is stable to " + stable.get(account) + " of " + end);
              }
            });
    return open;
  }

  static Map<TopicPartition, Long> endOffsets(
      Admin admin, List<TopicPartition> partitions, IsolationLevel isolation)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
    Map<TopicPartition, Long> ends = new HashMap<>();
    admin
        .listOffsets(latest, new ListOffsetsOptions(isolation))
        .all()
        .get()
        .forEach((partition, result) -> ends.put(partition, result.offset()));
    return ends;
  }

  /// A run that lacks a case proves nothing about it.
  private List<Finding> notExercised() {
    List<Finding> findings = new ArrayList<>();
    Set<Teller.Ending> missing = EnumSet.allOf(Teller.Ending.class);
    tellers.forEach(teller -> missing.removeAll(teller.endings()));
    if (!missing.isEmpty()) {
      findings.add(new Finding("not exercised", "tellers", "no transaction ended as " + missing));
    }
    if (readers.stream().noneMatch(LedgerReader::hasReadFromFollower)) {
      findings.add(new Finding("not exercised", "readers", "none was sent to a follower"));
    }
    return findings;
  }
}
