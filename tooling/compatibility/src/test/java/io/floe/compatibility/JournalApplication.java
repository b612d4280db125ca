package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/// A Pekko application that selects Floe's persistence plugins by their ids.
///
/// ```
/// entity   ID HIGHEST-SEQUENCE-NUMBER
/// event    ID SEQUENCE-NUMBER TYPE PAYLOAD
/// snapshot ID SEQUENCE-NUMBER TYPE STATE
/// ```
final class JournalApplication implements AutoCloseable {
  sealed interface Command {}

  /// One atomic write.
  record Persist(List<Object> events) implements Command {}

  record SaveSnapshot(Object state) implements Command {}

  record DeleteEvents(long toSequenceNumber) implements Command {}

  record DeleteSnapshot(long sequenceNumber) implements Command {}

  private record GetRecovered() implements Command {}

  private record Recovered(List<String> lines) {}

  private final ActorSystem system;

  JournalApplication(Path directory) {
    Map<String, String> settings =
        Map.of(
            "pekko.loglevel", "WARNING",
            "pekko.persistence.journal.plugin", "floe.journal",
            "pekko.persistence.snapshot-store.plugin", "floe.snapshot-store",
            "floe.journal.dir", directory.resolve("journal").toString(),
            "floe.journal.file-bytes", "64 KiB",
            "floe.snapshot-store.dir", directory.resolve("snapshots").toString());
    system =
        ActorSystem.create(
            "journal", ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
  }

  static String payloadLine(String kind, String id, long sequenceNumber, Object payload) {
    return line(kind, id, sequenceNumber, payload.getClass().getSimpleName(), payload);
  }

  /// Recovers the entity and returns when the command has succeeded.
  void execute(String id, Command command) {
    ask(id, Recovery.create(), command);
  }

  /// The entity's highest sequence number, all its events and all its snapshots.
  List<String> read(String id) {
    List<String> lines = new ArrayList<>(recover(id, SnapshotSelectionCriteria.none()));
    for (long newest = Long.MAX_VALUE; ; ) {
      String first =
          recover(id, SnapshotSelectionCriteria.create(newest, Long.MAX_VALUE)).getFirst();
      if (!first.startsWith("snapshot ")) {
        return lines;
      }
      lines.add(first);
      newest = Long.parseLong(first.split(" ", -1)[2]) - 1;
    }
  }

  private List<String> recover(String id, SnapshotSelectionCriteria snapshots) {
    return ((Recovered) ask(id, Recovery.create(snapshots), new GetRecovered())).lines();
  }

  private Object ask(String id, Recovery recovery, Command command) {
    ActorRef entity = system.actorOf(Props.create(Entity.class, () -> new Entity(id, recovery)));
    Object reply = Patterns.ask(entity, command, Await.TIMEOUT).toCompletableFuture().join();
    system.stop(entity);
    return reply;
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private static final class Entity extends AbstractPersistentActor {
    private final String id;
    private final Recovery recovery;
    private final List<String> recovered = new ArrayList<>();
    private ActorRef replyTo = ActorRef.noSender();

    Entity(String id, Recovery recovery) {
      this.id = id;
      this.recovery = recovery;
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Recovery recovery() {
      return recovery;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(
              SnapshotOffer.class,
              offer ->
                  recovered.add(
                      payloadLine("snapshot", id, offer.metadata().sequenceNr(), offer.snapshot())))
          .match(RecoveryCompleted.class, _ -> recovered.add(line("entity", id, lastSequenceNr())))
          .matchAny(event -> recovered.add(payloadLine("event", id, lastSequenceNr(), event)))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Command.class, this::execute)
          .match(SaveSnapshotSuccess.class, this::reply)
          .match(DeleteMessagesSuccess.class, this::reply)
          .match(DeleteSnapshotSuccess.class, this::reply)
          .build();
    }

    private void execute(Command command) {
      replyTo = getSender();
      switch (command) {
        case Persist(List<Object> events) -> {
          persistAll(events, _ -> {});
          defer(command, this::reply);
        }
        case SaveSnapshot(Object state) -> saveSnapshot(state);
        case DeleteEvents(long to) -> deleteMessages(to);
        case DeleteSnapshot(long sequenceNumber) -> deleteSnapshot(sequenceNumber);
        case GetRecovered() -> reply(new Recovered(List.copyOf(recovered)));
      }
    }

    private void reply(Object message) {
      replyTo.tell(message, getSelf());
    }
  }
}
