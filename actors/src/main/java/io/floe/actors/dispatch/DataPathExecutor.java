package io.floe.actors.dispatch;

import com.typesafe.config.Config;
import io.floe.model.InlineTasks;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ForkJoinExecutorConfigurator;

/// The executor of the actors that every append passes: routers, writers and replicas. When a
/// network, store or transport thread sends to one that is idle, that thread runs it (see
/// [InlineTasks]). Everything else goes to a fork-join pool, as [PoolRounds]. These actors must
/// never block.
///
/// Pekko loads the class by its name in `reference.conf`.
public final class DataPathExecutor extends ExecutorServiceConfigurator {
  public static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("pekko.actor.floe-data-dispatcher");

  private final ExecutorServiceConfigurator pools;

  public DataPathExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    pools = new ForkJoinExecutorConfigurator(config.getConfig("fork-join-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ExecutorServiceFactory factory = pools.createExecutorServiceFactory(id, threads);
    return () -> new Service(factory.createExecutorService());
  }

  private static final class Service extends AbstractExecutorService {
    private final ExecutorService pool;
    private final PoolRounds rounds;

    Service(ExecutorService pool) {
      this.pool = pool;
      rounds = new PoolRounds(pool);
    }

    @Override
    public void execute(Runnable task) {
      if (!InlineTasks.tryTake(task, rounds)) {
        rounds.execute(task);
      }
    }

    @Override
    public void shutdown() {
      pool.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
      return pool.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
      return pool.isShutdown();
    }

    @Override
    public boolean isTerminated() {
      return pool.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      return pool.awaitTermination(timeout, unit);
    }
  }
}
