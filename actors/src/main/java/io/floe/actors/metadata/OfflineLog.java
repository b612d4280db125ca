package io.floe.actors.metadata;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.metadata.MetadataProtocol.LogCommand;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.DurableState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Reads and writes the metadata log of a stopped node. It runs the node's own [RaftLogActor] in a
/// short-lived actor system without a network.
///
/// Thread-safety: stateless; the methods block.
public final class OfflineLog {
  private OfflineLog() {}

  /// Returns what the log holds.
  ///
  /// @param config the node's, with the directories of its journal and snapshot store
  public static DurableState read(Config config) throws IOException {
    return run(config, List.of());
  }

  /// Appends one batch, and returns when it is durable.
  public static void write(Config config, List<DurableEvent> events) throws IOException {
    run(config, events);
  }

  private static DurableState run(Config config, List<DurableEvent> events) throws IOException {
    CompletableFuture<DurableState> result = new CompletableFuture<>();
    Config local = ConfigFactory.parseMap(Map.of("pekko.actor.provider", "local"));
    ActorSystem<MetadataProtocol> system =
        ActorSystem.create(reading(events, result), "floe-offline", local.withFallback(config));
    try {
      return result.join();
    } catch (CompletionException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw new IOException(cause.getMessage(), e);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static Behavior<MetadataProtocol> reading(
      List<DurableEvent> events, CompletableFuture<DurableState> result) {
    return Behaviors.setup(
        context -> {
          ActorRef<LogCommand> log = context.spawn(new RaftLogActor(context.getSelf()), "log");
          context.watch(log);
          return Behaviors.receive(MetadataProtocol.class)
              .onMessage(
                  MetadataProtocol.LogRead.class,
                  read -> {
                    if (events.isEmpty()) {
                      result.complete(read.state());
                      return Behaviors.stopped();
                    }
                    log.tell(new LogCommand.Write(0, events));
                    return writing(read.state(), result);
                  })
              .onMessage(MetadataProtocol.LogBroken.class, broken -> fail(result, broken.cause()))
              .onSignal(
                  Terminated.class, _ -> fail(result, new IOException("the journal did not open")))
              .build();
        });
  }

  /// After a failed write the log restarts and reads itself again, or ends.
  private static Behavior<MetadataProtocol> writing(
      DurableState before, CompletableFuture<DurableState> result) {
    IOException failed = new IOException("the journal did not take the write; is the disk full?");
    return Behaviors.receive(MetadataProtocol.class)
        .onMessage(
            MetadataProtocol.LogWritten.class,
            _ -> {
              result.complete(before);
              return Behaviors.stopped();
            })
        .onAnyMessage(_ -> fail(result, failed))
        .onSignal(Terminated.class, _ -> fail(result, failed))
        .build();
  }

  private static Behavior<MetadataProtocol> fail(
      CompletableFuture<DurableState> result, Throwable cause) {
    result.completeExceptionally(cause);
    return Behaviors.stopped();
  }
}
