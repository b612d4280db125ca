package io.floe.actors.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.model.InlineTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

final class DataPathExecutorTest {
  @Test
  void aLongMailboxLeavesTheCollectingThreadWhenItsTimeIsOver() {
    ActorTestKit kit = TestKits.create();
    try {
      TestProbe<Thread> threads = kit.createTestProbe();
      Behavior<String> slow =
          Behaviors.receiveMessage(
              _ -> {
                for (long began = System.nanoTime(); System.nanoTime() - began < 1_100_000; ) {
                  Thread.onSpinWait();
                }
                threads.ref().tell(Thread.currentThread());
                return Behaviors.same();
              });
      ActorRef<String> actor = kit.spawn(slow, DataPathExecutor.DISPATCHER);
      InlineTasks inline = InlineTasks.ofThisThread();
      List<Thread> ran;
      // The pool keeps a mailbox that it is still running.
      do {
        inline.collect();
        List.of("a", "b", "c").forEach(actor::tell);
        inline.run();
        ran = threads.receiveSeveralMessages(3);
      } while (!ran.getFirst().equals(Thread.currentThread()));

      assertThat(ran.subList(1, 3)).doesNotContain(Thread.currentThread());
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void runsOnACollectingThreadAndOtherwiseInItsPool() {
    ActorTestKit kit = TestKits.create();
    try {
      Executor dispatcher = kit.system().dispatchers().lookup(DataPathExecutor.DISPATCHER);
      InlineTasks inline = InlineTasks.ofThisThread();
      inline.collect();
      var collected = CompletableFuture.supplyAsync(Thread::currentThread, dispatcher);
      inline.run();
      var pooled = CompletableFuture.supplyAsync(Thread::currentThread, dispatcher);

      assertThat(collected.join()).isSameAs(Thread.currentThread());
      assertThat(pooled.join().getName()).contains("floe-data-dispatcher");
    } finally {
      kit.shutdownTestKit();
    }
  }
}
