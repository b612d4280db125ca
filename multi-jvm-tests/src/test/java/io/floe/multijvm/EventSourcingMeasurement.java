package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.examples.accounts.Account;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.persistence.ClusterReadJournal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the example's [Account] on one Floe node and on PostgreSQL, in turns. It is no test, and
/// runs only when it is named: see `docs/evidence/event-sourcing.md`.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class EventSourcingMeasurement {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(8);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// A journal under an actor system.
  ///
  /// @param events all accounts' events, as a projection gets them
  private record Journal(
      String name,
      ActorSystem<Void> system,
      boolean needsTags,
      Supplier<Source<Account.Booked, ?>> events) {
    ActorRef<Account.Book> spawn(String id) {
      return Adapter.spawnAnonymous(
          system.classicSystem(),
          new Account(id) {
            @Override
            public Set<String> tagsFor(Booked event) {
              return needsTags && id.startsWith("projected") ? Set.of("all") : Set.of();
            }
          });
    }

    List<ActorRef<Account.Book>> spawn(String prefix, int count) {
      return IntStream.range(0, count).mapToObj(i -> spawn(prefix + "-" + i)).toList();
    }

    CompletableFuture<Account.Receipt> book(
        ActorRef<Account.Book> account, String reference, long amount) {
      return AskPattern.<Account.Book, Account.Receipt>ask(
              account,
              replyTo -> new Account.Book(reference, amount, replyTo),
              WAIT,
              system.scheduler())
          .toCompletableFuture();
    }

    /// Each account gets its next command with the receipt of the last.
    void drive(List<ActorRef<Account.Book>> accounts, Predicate<Account.Receipt> goesOn) {
      List<CompletableFuture<Boolean>> ends =
          accounts.stream().map(_ -> new CompletableFuture<Boolean>()).toList();
      for (int i = 0; i < accounts.size(); i++) {
        next(accounts.get(i), goesOn, ends.get(i));
      }
      ends.forEach(CompletableFuture::join);
    }

    private void next(
        ActorRef<Account.Book> account,
        Predicate<Account.Receipt> goesOn,
        CompletableFuture<Boolean> end) {
      var _ =
          book(account, "x".repeat(70), 1)
              .whenComplete(
                  (receipt, failure) -> {
                    if (failure != null) {
                      end.completeExceptionally(failure);
                    } else if (goesOn.test(receipt)) {
                      next(account, goesOn, end);
                    } else {
                      end.complete(true);
                    }
                  });
    }

    void stop(List<ActorRef<Account.Book>> accounts) {
      accounts.forEach(account -> system.classicSystem().stop(Adapter.toClassic(account)));
    }
  }

  private static ActorSystem<Void> system(String settings) {
    return Adapter.toTyped(
        org.apache.pekko.actor.ActorSystem.create(
            "accounts",
            ConfigFactory.parseString("pekko.actor.provider = local\n" + settings)
                .withFallback(ConfigFactory.load("accounts"))));
  }

  private Journal floe() throws Exception {
    TestCluster cluster = KeysMeasurement.form(fixture, 1);
    try (var connection = cluster.connect(1)) {
      connection
          .topics()
          .create(
              "events",
              4,
              1,
              Map.of("floe.keys", "versioned", "floe.keys.partitioner", "pekko-slice"));
      connection
          .topics()
          .create("snapshots", 1, 1, Map.of("floe.keys", "versioned", "cleanup.policy", "compact"));
    }
    ActorSystem<Void> system =
        system("floe.persistence.bootstrap = \"" + cluster.nativeClients(1) + "\"");
    return bySlices("Floe", system, ClusterReadJournal.IDENTIFIER);
  }

  private static Journal bySlices(String name, ActorSystem<Void> system, String plugin) {
    EventsBySliceQuery queries =
        PersistenceQuery.get(system).getReadJournalFor(EventsBySliceQuery.class, plugin);
    return new Journal(
        name,
        system,
        false,
        () ->
            Source.from(queries.sliceRanges(4))
                .flatMapMerge(
                    4,
                    range ->
                        queries.<Account.Booked>eventsBySlices(
                            "Account", range.first(), range.second(), Offset.noOffset()))
                .filter(each -> each.eventOption().isDefined())
                .map(each -> each.event()));
  }

  /// Creates the plugin's tables in a database of its own.
  private static Journal r2dbc(Postgres postgres, Path tables, boolean publishes) throws Exception {
    String database = "r2dbc_" + publishes;
    String url = postgres.url().replace("/postgres?", "/" + database + "?");
    for (var step :
        List.of(
            Map.entry(postgres.url(), "create database " + database),
            Map.entry(url, Files.readString(tables)))) {
      try (var connection = java.sql.DriverManager.getConnection(step.getKey());
          var statement = connection.createStatement()) {
        statement.execute(step.getValue());
      }
    }
    ActorSystem<Void> system =
        system(
            """
      pekko.persistence { journal.plugin = pekko.persistence.r2dbc.journal, snapshot-store.plugin = pekko.persistence.r2dbc.snapshot }
      pekko.persistence.r2dbc { journal.publish-events = %b, query.publish-events = %1$b }
      pekko.persistence.r2dbc.connection-factory.url = "%2$s"
      """
                .formatted(
                    publishes,
                    url.replaceFirst(
                        "jdbc:(.*//)(.*)\\?user=(.*)&password=(.*)", "r2dbc:$1$3:$4@$2")));
    return bySlices(
        "PostgreSQL with R2DBC" + (publishes ? " and publish-events" : ""),
        system,
        "pekko.persistence.r2dbc.query");
  }

  private static Journal jdbc(Postgres postgres) {
    ActorSystem<Void> system =
        system(
            """
        pekko.persistence { journal.plugin = jdbc-journal, snapshot-store.plugin = jdbc-snapshot-store }
        pekko-persistence-jdbc.shared-databases.slick { profile = "slick.jdbc.PostgresProfile$", db { url = "%s", driver = org.postgresql.Driver, numThreads = 20, maxConnections = 20 } }
        jdbc-journal.use-shared-db = slick
        jdbc-snapshot-store.use-shared-db = slick
        jdbc-read-journal.use-shared-db = slick
        """
                .formatted(postgres.url()));
    SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
    JdbcReadJournal queries =
        PersistenceQuery.get(system)
            .getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
    return new Journal(
        "PostgreSQL with JDBC",
        system,
        true,
        () ->
            queries
                .eventsByTag("all", Offset.noOffset())
                .map(each -> (Account.Booked) each.event()));
  }

  @Test
  void besidePostgres() throws Exception {
    try (Postgres postgres =
        new Postgres(fixture.directory(), "-c shared_buffers=1GB -c max_wal_size=4GB")) {
      List<Journal> journals = new ArrayList<>(List.of(floe(), jdbc(postgres)));
      String tables = System.getProperty("r2dbc.tables");
      if (tables != null) {
        journals.add(r2dbc(postgres, Path.of(tables), false));
        journals.add(r2dbc(postgres, Path.of(tables), true));
      }
      for (String round : List.of("warm-up", "round 1", "round 2", "round 3")) {
        for (Journal journal : journals) {
          KeysMeasurement.result(
              "%s, %s: %.0f events/s with 64 entities; %.0f us an event with one; 100 scattered events recovered in %s",
              round,
              journal.name,
              rate(journal, round, 64),
              1e6 / rate(journal, round, 1),
              recovery(journal, round));
        }
      }
      for (Journal journal : journals) {
        KeysMeasurement.result(
            "%s: from persist to projection %s", journal.name, projection(journal));
        journal.system.terminate();
      }
    }
  }

  private static double rate(Journal journal, String round, int entities) {
    List<ActorRef<Account.Book>> accounts = journal.spawn(round + "-of-" + entities, entities);
    LongAdder events = new LongAdder();
    long start = System.nanoTime();
    journal.drive(
        accounts,
        _ -> {
          events.increment();
          return System.nanoTime() - start < RUN_NANOS;
        });
    double rate = (double) events.sum() * 1e9 / (double) (System.nanoTime() - start);
    journal.stop(accounts);
    return rate;
  }

  /// From spawning an entity to its first reply. 200 entities wrote at the same time.
  private static String recovery(Journal journal, String round) {
    List<ActorRef<Account.Book>> accounts = journal.spawn(round + "-recovered", 200);
    journal.drive(accounts, receipt -> receipt.balance() < 100);
    journal.stop(accounts);
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < accounts.size(); i++) {
      long start = System.nanoTime();
      ActorRef<Account.Book> account = journal.spawn(round + "-recovered-" + i);
      assertThat(journal.book(account, "", 0).join().balance()).isEqualTo(100);
      nanos.add(System.nanoTime() - start);
      journal.stop(List.of(account));
    }
    return KeysMeasurement.percentiles(nanos);
  }

  /// 500 events a second, each from when it was due. The first five seconds do not count.
  private static String projection(Journal journal) throws InterruptedException {
    BlockingQueue<Long> delays = new LinkedBlockingQueue<>();
    // R2DBC's query repeats events, which its offset store would drop.
    Set<String> seen = new HashSet<>();
    journal
        .events
        .get()
        .filter(event -> event.amount() == 2 && seen.add(event.reference()))
        .runForeach(
            event -> delays.add(System.nanoTime() - Long.parseLong(event.reference())),
            journal.system);
    List<ActorRef<Account.Book>> accounts = journal.spawn("projected", 64);
    // The query has caught up once these arrive.
    accounts.forEach(account -> journal.book(account, Long.toString(System.nanoTime()), 2).join());
    for (int i = 0; i < accounts.size(); i++) {
      assertThat(delays.poll(10, TimeUnit.MINUTES)).isNotNull();
    }
    long start = System.nanoTime();
    int count = 10_000;
    for (int i = 0; i < count; i++) {
      long due = start + i * 2_000_000L;
      LockSupport.parkNanos(due - System.nanoTime());
      var _ = journal.book(accounts.get(i % accounts.size()), Long.toString(due), 2);
    }
    List<Long> nanos = new ArrayList<>();
    while (nanos.size() < count) {
      nanos.add(Objects.requireNonNull(delays.poll(5, TimeUnit.MINUTES)));
    }
    return KeysMeasurement.percentiles(nanos.subList(count / 4, count));
  }
}
