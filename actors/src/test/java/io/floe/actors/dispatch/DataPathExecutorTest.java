package io.floe.actors.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.model.InlineTasks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;

final class DataPathExecutorTest {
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
