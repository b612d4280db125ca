package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.TransactionWorkload.ACCOUNTS;
import static io.floe.multijvm.workload.TransactionWorkload.LEDGER;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TransactionCheck;
import io.floe.multijvm.check.Transfer;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// An exactly-once application that carries out numbered orders. Each transaction writes a
/// [Transfer] and commits the next order's number as the offset of the teller's group. After any
/// error the teller starts again with a new producer, from its committed offset.
///
/// Thread-safety: one thread starts and ends it.
final class Teller {

  /// How the teller ends a transaction.
  enum Ending {
    COMMIT,
    ABORT,
    /// A successor takes over the transactional id, and the old producer goes on and commits.
    ZOMBIE,
    /// The producer vanishes and nobody uses its transactional id again, so only the timeout ends
    /// the transaction.
    ABANDON;

    static Ending of(long attempt) {
      if (attempt % 60 == 12) {
        return ABANDON;
      }
      if (attempt % 20 == 7) {
        return ZOMBIE;
      }
      return attempt % 5 == 3 ? ABORT : COMMIT;
    }
  }

  /// Only names the committed offset; the orders themselves are not stored.
  private static final TopicPartition ORDERS = ACCOUNTS.getFirst();

  private static final Duration CALL_LIMIT = Duration.ofSeconds(15);
  private static final int FILLER_BYTES_MAX = 1_400;

  private final String name;
  private final TransactionProtocol protocol;
  private final Endpoint bootstrap;
  private final History history;
  private final long pauseMillis;
  private final Random random;
  private final Thread thread;
  private final AtomicLong committed = new AtomicLong();
  private final Set<Ending> endings = ConcurrentHashMap.newKeySet();
  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;
  private long attempts;
  private int abandoned;

  Teller(
      String name,
      TransactionProtocol protocol,
      Endpoint bootstrap,
      History history,
      long pauseMillis,
      long seed) {
    this.name = name;
    this.protocol = protocol;
    this.bootstrap = bootstrap;
    this.history = history;
    this.pauseMillis = pauseMillis;
    random = new Random(seed);
    thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  long committed() {
    return committed.get();
  }

  /// The endings that it got to.
  Set<Ending> endings() {
    return Set.copyOf(endings);
  }

  /// Makes it end after it has read its final offset.
  void stop() {
    isStopped = true;
  }

  List<Finding> awaitEnd(Duration limit) throws InterruptedException {
    if (!thread.join(limit)) {
      thread.interrupt();
      findings.add(new Finding("stuck", name, "cannot resume " + limit + " after the faults"));
    }
    return List.copyOf(findings);
  }

  private void run() {
    Map<String, Object> settings = LogReader.settings(bootstrap, name);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, name);
    try (var group =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      while (!runOneProducer(group)) {
        Thread.sleep(pauseMillis);
      }
    } catch (InterruptedException | RuntimeException e) {
      findings.add(new Finding("client failed", name, e.toString()));
    }
  }

  /// Returns whether the teller is done.
  private boolean runOneProducer(KafkaConsumer<?, ?> group) throws InterruptedException {
    KafkaProducer<String, String> producer = newProducer();
    try {
      long order = resume(producer, group);
      if (order >= 0 && isStopped) {
        return true;
      }
      while (order >= 0 && !isStopped) {
        order = attempt(producer, group, order);
        Thread.sleep(pauseMillis);
      }
      return false;
    } finally {
      // With more time, it would abort its open transaction.
      producer.close(Duration.ZERO);
    }
  }

  /// Returns the next order, or -1 if the teller has to start again.
  private long resume(KafkaProducer<?, ?> producer, KafkaConsumer<?, ?> group) {
    long operation = history.invoke(name, 0, TransactionCheck.RESUME, name, "");
    try {
      producer.initTransactions();
      OffsetAndMetadata offset = group.committed(Set.of(ORDERS), CALL_LIMIT).get(ORDERS);
      long order = offset == null ? 0 : offset.offset();
      history.ok(operation, Long.toString(order));
      return order;
    } catch (KafkaException e) {
      history.fail(operation, rootCause(e).toString());
      judge(e, System.nanoTime());
      return -1;
    }
  }

  /// Returns the next order, or -1 if the teller has to start again.
  private long attempt(
      KafkaProducer<String, String> producer, KafkaConsumer<?, ?> group, long order)
      throws InterruptedException {
    Ending ending = Ending.of(attempts);
    Transfer transfer = draw(name + "/" + attempts++, order);
    long operation = history.invoke(name, 0, TransactionCheck.TRANSFER, name, transfer.toString());
    long beganNanos = System.nanoTime();
    List<Transfer.Entry> entries = transfer.entries();
    try {
      producer.beginTransaction();
      // A zombie sends its last entry after it was fenced.
      send(producer, ending == Ending.ZOMBIE ? entries.subList(1, entries.size()) : entries);
      producer.sendOffsetsToTransaction(
          Map.of(ORDERS, new OffsetAndMetadata(order + 1)), group.groupMetadata());
      if (TransactionProtocol.of(producer) != protocol) {
        throw new UnsupportedOperationException(name + " does not use protocol " + protocol);
      }
      switch (ending) {
        case COMMIT -> commit(producer, TransactionCheck.COMMIT, transfer);
        case ABORT -> producer.abortTransaction();
        case ZOMBIE -> goOnAsZombie(producer, transfer);
        case ABANDON -> abandoned++;
      }
    } catch (KafkaException | ExecutionException | IllegalStateException e) {
      history.info(operation, rootCause(e).toString());
      judge(e, beganNanos);
      return -1;
    }
    endings.add(ending);
    if (ending != Ending.COMMIT) {
      history.fail(operation, ending.name());
      return ending == Ending.ABORT ? order : -1;
    }
    history.ok(operation, "");
    committed.incrementAndGet();
    return order + 1;
  }

  private void goOnAsZombie(KafkaProducer<String, String> zombie, Transfer transfer)
      throws InterruptedException {
    KafkaProducer<String, String> successor = newProducer();
    try {
      successor.initTransactions();
    } finally {
      successor.close(Duration.ZERO);
    }
    try {
      if (random.nextBoolean()) {
        send(zombie, transfer.entries().subList(0, 1));
      }
      commit(zombie, TransactionCheck.ZOMBIE_COMMIT, transfer);
    } catch (KafkaException | ExecutionException fenced) {
      // The checker finds a zombie that gets through.
    }
  }

  private void commit(KafkaProducer<?, ?> producer, String function, Transfer transfer) {
    long operation = history.invoke(name, 0, function, transfer.id(), "");
    try {
      producer.commitTransaction();
      history.ok(operation, "");
    } catch (KafkaException e) {
      history.info(operation, rootCause(e).toString());
      throw e;
    }
  }

  private void send(KafkaProducer<String, String> producer, List<Transfer.Entry> entries)
      throws ExecutionException, InterruptedException {
    List<Future<?>> acks = new ArrayList<>();
    for (Transfer.Entry entry : entries) {
      // A table takes any value but JSON for a bad record.
      String filler = "{\"x\":\"" + "x".repeat(random.nextInt(FILLER_BYTES_MAX)) + "\"}";
      acks.add(
          producer.send(
              new ProducerRecord<>(LEDGER.name(), entry.account(), entry.toString(), filler)));
    }
    for (Future<?> ack : acks) {
      ack.get();
    }
  }

  /// Two to four entries that sum to zero.
  private Transfer draw(String id, long order) {
    List<TopicPartition> accounts = new ArrayList<>(ACCOUNTS);
    Collections.shuffle(accounts, random);
    List<Transfer.Entry> entries = new ArrayList<>();
    long paid = 0;
    for (TopicPartition payee : accounts.subList(1, 2 + random.nextInt(3))) {
      long amount = 1L + random.nextInt(100);
      entries.add(new Transfer.Entry(id, payee.partition(), amount));
      paid += amount;
    }
    entries.add(new Transfer.Entry(id, accounts.getFirst().partition(), -paid));
    return new Transfer(id, order, entries);
  }

  private void judge(Exception error, long beganNanos) {
    if (isUnexpected(error, beganNanos, bootstrap)) {
      findings.add(
          new Finding("fatal error", name, "before attempt " + attempts + ": " + rootCause(error)));
    }
  }

  /// A fault may delay a transaction, but only its timeout may get its producer a fatal error.
  static boolean isUnexpected(Exception error, long beganNanos, Endpoint cluster) {
    Throwable cause = rootCause(error);
    return !(cause instanceof RetriableException || cause instanceof TransactionAbortableException)
        && System.nanoTime() - beganNanos < TransactionWorkload.timeout(cluster).toNanos();
  }

  private static Throwable rootCause(Throwable error) {
    Throwable cause = error.getCause();
    return cause == null ? error : rootCause(cause);
  }

  private KafkaProducer<String, String> newProducer() {
    int timeoutMillis = (int) TransactionWorkload.timeout(bootstrap).toMillis();
    Map<String, Object> settings = bootstrap.settingsForFaults();
    settings.put(ProducerConfig.CLIENT_ID_CONFIG, bootstrap.producerId(name + "-" + abandoned));
    settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, name + "-" + abandoned);
    settings.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, timeoutMillis);
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, CALL_LIMIT.toMillis());
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int) CALL_LIMIT.toMillis());
    // Short, so that a request is sent again while its first copy may still arrive.
    settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, timeoutMillis / 3);
    settings.put(ProducerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
    settings.put(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    protocol.select(producer);
    return producer;
  }
}
