package io.floe.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.client.ConsumerRecord;
import io.floe.client.Header;
import io.floe.client.KeyWrite;
import io.floe.client.KeyedRecord;
import io.floe.client.Keys;
import io.floe.model.Partitioner;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The journal, the snapshot store and the read journal under real entities and projections.
class ClusterPluginsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final String ID = "Note|a";
  private static final int SLICE = Partitioner.sliceOf(ID);

  private static JournalCluster cluster;

  private final String topic = "events-" + UUID.randomUUID();
  private final List<ActorSystem> systems = new ArrayList<>();
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final ActorSystem system = system(cluster.withTopics(topic));
  private final ClusterReadJournal journal =
      PersistenceQuery.get(system)
          .getReadJournalFor(ClusterReadJournal.class, ClusterReadJournal.IDENTIFIER);

  @BeforeAll
  static void start() {
    cluster = new JournalCluster();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void stopSystems() {
    systems.forEach(ActorSystem::terminate);
  }

  private ActorSystem system(Config config) {
    systems.add(
        ActorSystem.create(
            "test",
            ConfigFactory.parseString(
                    """
        pekko.projection.jdbc { dialect = h2-dialect, blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2 }
        pekko.projection.restart-backoff.min-backoff = 50 ms
        """)
                .withFallback(config)));
    return systems.getLast();
  }

  private enum Command {
    STATE,
    SNAPSHOT
  }

  /// Persists each list atomically and each other message without waiting, and deletes up to a
  /// number.
  private final class Notes extends AbstractPersistentActor {
    private final String id;
    private String state = "";
    private ActorRef asking;

    Notes(String id) {
      this.id = id;
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(String.class, this::apply)
          .match(SnapshotOffer.class, offer -> state = "[" + offer.snapshot() + "]")
          .build();
    }

    private void apply(Object event) {
      state += event instanceof Tagged tagged ? tagged.payload() : event;
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals(
              Command.STATE,
              _ -> deferAsync("", _ -> getSender().tell(state + "@" + lastSequenceNr(), getSelf())))
          .matchEquals(
              Command.SNAPSHOT,
              _ -> {
                asking = getSender();
                saveSnapshot(state);
              })
          .match(
              Long.class,
              to -> {
                asking = getSender();
                deleteMessages(to);
              })
          .match(SaveSnapshotSuccess.class, done -> asking.tell(done, getSelf()))
          .match(DeleteMessagesSuccess.class, done -> asking.tell(done, getSelf()))
          .match(List.class, events -> persistAll((List<?>) events, this::apply))
          .matchAny(event -> persistAsync(event, this::apply))
          .build();
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
      failures.add("failed: " + cause.getMessage());
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
      failures.add("rejected: " + cause.getMessage());
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
      failures.add("not recovered: " + cause.getMessage());
    }
  }

  private ActorRef entity(ActorSystem in, String id) {
    return in.actorOf(Props.create(Notes.class, () -> new Notes(id)));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Object ask(ActorRef entity, Object message) {
    return join(Patterns.ask(entity, message, WAIT));
  }

  /// Sends the messages, and returns the state.
  private static Object send(ActorRef entity, Object... messages) {
    Stream.of(messages).forEach(message -> entity.tell(message, ActorRef.noSender()));
    return ask(entity, Command.STATE);
  }

  private Object recovered() {
    return send(entity(system(cluster.config(topic)), ID));
  }

  private String failure() throws InterruptedException {
    return failures.poll(WAIT.toSeconds(), TimeUnit.SECONDS);
  }

  private <T> List<T> all(Source<T, ?> source) {
    return join(source.runWith(Sink.seq(), system));
  }

  private Keys<String, byte[]> records() {
    return SharedClient.of(system, ConfigFactory.empty()).events.keys;
  }

  @Test
  void theSecondIncarnationToWriteFailsAndStoresNothing() throws Exception {
    ActorRef first = entity(system, ID);
    send(first, "a");
    ActorRef second = entity(system(cluster.config(topic)), ID);
    assertThat(send(second)).isEqualTo("a@1");
    send(first, "b");
    second.tell(List.of("x", "y"), ActorRef.noSender());
    assertThat(failure())
        .contains("failed: event 2 of Note|a is not stored", "another incarnation");
    assertThat(recovered()).isEqualTo("ab@2");
  }

  @Test
  void continuesAfterRejectedEventsAndAfterASnapshotOfThem() throws Exception {
    ActorRef entity = entity(system, ID);
    assertThat(
            send(entity, "a", new Object(), List.of("b", "x".repeat(100_000)), "c", new Object()))
        .isEqualTo("ac@6");
    assertThat(failures)
        .hasSize(4)
        .anyMatch(failure -> failure.contains("max.message.bytes of topic"));
    assertThat(recovered()).isEqualTo("ac@5");
    ask(entity, Command.SNAPSHOT);
    assertThat(send(entity(system(cluster.config(topic)), ID), "d")).isEqualTo("[ac]d@7");
    assertThat(all(journal.currentEventsByPersistenceId(ID, 0, Long.MAX_VALUE)))
        .map(each -> each.sequenceNr())
        .containsExactly(1L, 5L, 7L);
  }

  @Test
  void splitsALongCallAndRecoversOverSeveralPages() {
    Object[] events = IntStream.range(0, 2_500).mapToObj(i -> (i + ",").repeat(50)).toArray();
    assertThat(send(entity(system, ID), events).equals(recovered())).isTrue();
    assertThat(all(journal.currentEventsBySlices("Note", SLICE, SLICE, Offset.noOffset())))
        .hasSize(events.length);
    assertThat(all(journal.currentEventsByPersistenceId(ID, 0, Long.MAX_VALUE)))
        .hasSize(events.length);
    assertThat(all(journal.eventsByPersistenceId(ID, 0, 0))).isEmpty();
    assertThat(all(journal.eventsByPersistenceId(ID, 1, 2_500))).hasSize(events.length);
    assertThat(failures).isEmpty();
  }

  @Test
  void deletingAllEventsKeepsTheHighestNumberAndHidesNoLaterOne() {
    ActorRef entity = entity(system, ID);
    send(entity, "a", "b");
    ask(entity, Long.MAX_VALUE);
    assertThat(recovered()).isEqualTo("@2");
    send(entity, "c");
    ask(entity, 1L);
    assertThat(recovered()).isEqualTo("c@3");
    assertThat(all(journal.currentEventsByPersistenceId(ID, 1, 9)))
        .map(each -> each.event())
        .containsExactly("c");
  }

  @Test
  void keepsOnlyTheNewestSnapshot() {
    ActorRef stale = entity(system, ID);
    send(stale, "a");
    ActorRef newer = entity(system, ID);
    send(newer, "b");
    ask(newer, Command.SNAPSHOT);
    ask(stale, Command.SNAPSHOT);
    assertThat(recovered()).isEqualTo("[ab]@2");
  }

  @Test
  void namesTheSnapshotThatIsAheadOfRestoredEvents() throws Exception {
    ActorRef entity = entity(system, ID);
    send(entity, "a");
    ask(entity, Command.SNAPSHOT);
    cluster.withTopics(topic + ".restored");
    entity(
            system(
                ConfigFactory.parseMap(Map.of("floe.persistence.events-topic", topic + ".restored"))
                    .withFallback(cluster.config(topic))),
            ID)
        .tell("b", ActorRef.noSender());
    assertThat(failure()).contains("its snapshot is ahead of its events");
  }

  @Test
  void failsARecoveryAtAForeignRecordAndWithoutSuitableTopics() throws Exception {
    join(records().append(ID, 0, new byte[1]));
    entity(system, ID);
    assertThat(failure())
        .contains("not recovered: the record at offset 0", "was not written by Pekko Persistence");
    entity(system(cluster.config("missing")), ID);
    assertThat(failure()).contains("floe topic create missing.snapshots");
    entity(
        system(
            ConfigFactory.parseMap(Map.of("floe.persistence.events-topic", topic + ".snapshots"))
                .withFallback(cluster.config(topic))),
        ID);
    assertThat(failure()).contains("floe.keys.partitioner=pekko-slice");
    assertThatThrownBy(
            () -> SharedClient.of(system, ConfigFactory.parseMap(Map.of("bootstrap", "x:1"))))
        .hasMessageContaining("set floe.persistence.bootstrap");
  }

  @Test
  void failsWhereTheChainOfEventsIsBroken() {
    Function<Long, KeyedRecord<String, byte[]>> event =
        version ->
            new KeyedRecord<>(
                new ConsumerRecord<>(topic, 0, 0, 0, 0, ID, null, List.of()), version, version - 1);
    assertThatThrownBy(
            () -> all(Events.unbroken(Source.from(List.of(1L, 2L, 5L)).map(event::apply), 1)))
        .hasMessageContaining("has lost the events 3 to 4 of Note|a");
    assertThatThrownBy(() -> all(Events.unbroken(Source.single(event.apply(3L)), 2)))
        .hasMessageContaining("the events 2 to 2");
  }

  @Test
  void storesTheSerializersBytesWithTagsAsHeaders() {
    send(entity(system, ID), new Tagged("{\"a\":1}", Set.of("red")));
    ConsumerRecord<String, byte[]> record = join(records().latest(ID)).orElseThrow().record();
    assertThat(record.value()).asString(UTF_8).isEqualTo("{\"a\":1}");
    assertThat(record.partition()).isEqualTo(journal.sliceForPersistenceId(ID) / 256);
    assertThat(record.headers())
        .contains(
            Header.of("floe.version", "1"),
            Header.of("pekko.serializer", "20"),
            Header.of("pekko.tag", "red"));
    assertThat(recovered()).isEqualTo("{\"a\":1}@1");
  }

  @Test
  void readsTheRecordsOfTheFirstFormat() {
    Function<String, List<Header>> headers =
        text ->
            Stream.of(text.split(" ", -1))
                .map(each -> each.split("=", 2))
                .map(pair -> Header.of(pair[0], pair[1]))
                .toList();
    Keys<String, byte[]> snapshots = SharedClient.of(system, ConfigFactory.empty()).snapshots.keys;
    for (int i = 0; i < 3; i++) {
      join(
          records()
              .append(
                  List.of(
                      KeyWrite.of(ID, i, ("e" + i).getBytes(UTF_8))
                          .withHeaders(headers.apply("pekko.serializer=20 pekko.writer=w")))));
    }
    join(
        snapshots.append(
            List.of(
                KeyWrite.of("snapshot/" + ID, 0, "s".getBytes(UTF_8))
                    .withHeaders(
                        headers.apply(
                            "pekko.serializer=20 pekko.sequence-nr=1 pekko.timestamp=7 pekko.last-event=1")))));
    join(
        snapshots.append(
            List.of(
                KeyWrite.of("deleted/" + ID, 0, new byte[0])
                    .withHeaders(headers.apply("pekko.deleted-to=2")))));
    assertThat(recovered()).isEqualTo("[s]e2@3");
  }

  @Test
  void queriesByIdAndBySlicesFromJavaAndScala() throws Exception {
    ScalaClusterReadJournal scala =
        PersistenceQuery.get(system).readJournalFor(ClusterReadJournal.IDENTIFIER);
    assertThat(all(journal.currentEventsBySlices("Note", SLICE, SLICE, Offset.noOffset())))
        .isEmpty();
    CompletionStage<List<Object>> live =
        scala
            .eventsByPersistenceId(ID, 2, 3)
            .asJava()
            .map(each -> each.event())
            .runWith(Sink.seq(), system);
    send(entity(system, ID), "a", "b", "c", "d");
    String neighbour =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "Notebook|" + i)
            .filter(id -> Partitioner.sliceOf(id) == SLICE)
            .findFirst()
            .orElseThrow();
    send(entity(system, neighbour), "other type");

    assertThat(join(live)).containsExactly("b", "c");
    List<EventEnvelope<String>> sliced =
        all(journal.currentEventsBySlices("Note", SLICE, SLICE, Offset.sequence(1)));
    assertThat(sliced).map(EventEnvelope::event).containsExactly("c", "d");
    assertThat(
            all(
                scala
                    .<String>currentEventsBySlices("Note", SLICE, SLICE, sliced.getFirst().offset())
                    .asJava()))
        .containsExactly(sliced.getLast());
    assertThat(all(journal.currentEventsBySlices("Note", SLICE ^ 1, SLICE ^ 1, Offset.noOffset())))
        .isEmpty();
    assertThat(join(journal.<String>loadEnvelope(ID, 3))).isEqualTo(sliced.getFirst());
    assertThat(join(journal.timestampOf(ID, 3)))
        .contains(Instant.ofEpochMilli(sliced.getFirst().timestamp()));
    assertThat(join(journal.timestampOf(ID, 5))).isEmpty();
    assertThatThrownBy(() -> join(journal.loadEnvelope(ID, 5)))
        .hasMessageContaining("has no event 5");
    assertThatThrownBy(() -> all(journal.eventsBySlices("Note", 0, 511, Offset.noOffset())))
        .hasMessageContaining("sliceRanges(4)");
    assertThatThrownBy(
            () ->
                journal.eventsBySlices(
                    "Note",
                    0,
                    1,
                    Offset.timeBasedUUID(UUID.fromString("c232ab00-9414-11ec-b3c8-9f6bdeced846"))))
        .hasMessageContaining("of the type Sequence");
  }

  private record Session(Connection connection) implements JdbcSession {
    static Session open(String url) {
      try {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return new Session(connection);
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public <R> R withConnection(org.apache.pekko.japi.function.Function<Connection, R> work)
        throws Exception {
      return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  @Test
  void aJdbcProjectionThatKeepsFailingHandlesEachEventOnce() throws Exception {
    String url = "jdbc:h2:mem:" + topic;
    var typed = Adapter.toTyped(system);
    try (Connection database = DriverManager.getConnection(url);
        Statement statement = database.createStatement()) {
      statement.execute("create table seen (id varchar, number bigint)");
      join(JdbcProjection.createTablesIfNotExists(() -> Session.open(url), typed));
      AtomicInteger handled = new AtomicInteger();
      JdbcHandler<EventEnvelope<String>, Session> handler =
          JdbcHandler.fromFunction(
              (session, envelope) -> {
                try (Statement insert = session.connection().createStatement()) {
                  insert.execute(
                      "insert into seen values ('%s', %d)"
                          .formatted(envelope.persistenceId(), envelope.sequenceNr()));
                } catch (SQLException e) {
                  throw new IllegalStateException(e);
                }
                if (handled.incrementAndGet() % 17 == 0) {
                  throw new IllegalStateException("the handler fails");
                }
              });
      for (Pair<Integer, Integer> range : journal.sliceRanges(4)) {
        var source =
            EventSourcedProvider.<String>eventsBySlices(
                typed, ClusterReadJournal.IDENTIFIER, "Note", range.first(), range.second());
        Adapter.spawnAnonymous(
            system,
            ProjectionBehavior.create(
                JdbcProjection.exactlyOnce(
                    ProjectionId.of("seen", range.first().toString()),
                    source,
                    () -> Session.open(url),
                    () -> handler,
                    typed)));
      }
      for (int i = 0; i < 30; i++) {
        send(entity(system, "Note|" + i * 7_919), "a", List.of("b", "c"));
      }
      await()
          .atMost(WAIT)
          .untilAsserted(
              () -> {
                try (ResultSet counts =
                    statement.executeQuery(
                        "select count(*), count(distinct id || '/' || number) from seen")) {
                  counts.next();
                  assertThat(List.of(counts.getInt(1), counts.getInt(2))).containsExactly(90, 90);
                }
              });
      assertThat(handled).hasValueGreaterThan(90);
    }
  }
}
