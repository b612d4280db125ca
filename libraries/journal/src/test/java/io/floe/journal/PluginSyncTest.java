package io.floe.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The plugins confirm an event, a deletion or a snapshot only if its sync succeeds.
///
/// Each test holds the sync and then cuts the power. A plugin that answers before the sync reports
/// success; a correct one reports the failure.
class PluginSyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PERSISTED = "persisted";
  private static final String FAILED = "failed";

  @TempDir Path dir;
  private final BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
  private SimulatedDisk disk;
  private ActorSystem system;
  private ActorRef actor;

  @BeforeEach
  void start() throws Exception {
    disk = SimulatedDisk.mount(dir.resolve("data"));
    system = ActorSystem.create("test", TestConfig.of(dir.resolve("data")));
    actor = system.actorOf(Props.create(Scripted.class, () -> new Scripted(answers)));
    run(Scripted::persistOne);
    assertThat(nextAnswer()).isEqualTo(PERSISTED);
  }

  @AfterEach
  void stop() throws Exception {
    disk.close();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void eventIsNotConfirmedWithoutItsSync() throws Exception {
    assertThat(answerWhenPowerFailsDuring(Scripted::persistOne)).isEqualTo(FAILED);
  }

  @Test
  void deletionIsNotConfirmedWithoutItsSync() throws Exception {
    assertThat(answerWhenPowerFailsDuring(self -> self.deleteMessages(1)))
        .isInstanceOf(DeleteMessagesFailure.class);
  }

  /// The events before a confirmed snapshot are deleted next.
  @Test
  void snapshotIsNotConfirmedWithoutItsSync() throws Exception {
    assertThat(answerWhenPowerFailsDuring(self -> self.saveSnapshot("state")))
        .isInstanceOf(SaveSnapshotFailure.class);
  }

  private Object answerWhenPowerFailsDuring(Consumer<Scripted> action) throws Exception {
    disk.syncs().hold();
    run(action);
    disk.syncs().awaitHeld();
    disk.cutPower();
    return nextAnswer();
  }

  private void run(Consumer<Scripted> action) {
    actor.tell(new Run(action), ActorRef.noSender());
  }

  private Object nextAnswer() throws InterruptedException {
    return Objects.requireNonNull(answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  private record Run(Consumer<Scripted> action) {}

  /// Does what it is told and passes on the answers of the plugins.
  private static final class Scripted extends AbstractPersistentActor {
    private final BlockingQueue<Object> answers;

    Scripted(BlockingQueue<Object> answers) {
      this.answers = answers;
    }

    void persistOne() {
      persist("event", event -> answers.add(PERSISTED));
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long sequence) {
      answers.add(FAILED);
    }

    @Override
    public String persistenceId() {
      return "p";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().matchAny(event -> {}).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Run.class, run -> run.action().accept(this))
          .matchAny(answers::add)
          .build();
    }
  }
}
