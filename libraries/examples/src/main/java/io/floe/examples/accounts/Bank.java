package io.floe.examples.accounts;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.jspecify.annotations.Nullable;

/// One node of the application.
public final class Bank implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ActorSystem<Void> system;

  /// Starts the node.
  ///
  /// @param floe the native listeners of the Floe cluster
  /// @param seed a node to join; null for the first
  public Bank(String floe, @Nullable Address seed) {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "bank",
            ConfigFactory.parseMap(Map.of("floe.persistence.bootstrap", floe))
                .withFallback(ConfigFactory.load("accounts")));
    Cluster.get(system)
        .manager()
        .tell(new JoinSeedNodes(List.of(seed == null ? system.address() : seed)));
    ClusterSharding.get(system)
        .init(Entity.of(Account.TYPE, entity -> new Account(entity.getEntityId())));
  }

  public ActorSystem<Void> system() {
    return system;
  }

  /// Asks the account, on whichever node it lives.
  public CompletionStage<Account.Receipt> book(String account, String reference, long amount) {
    return ClusterSharding.get(system)
        .entityRefFor(Account.TYPE, account)
        .ask(replyTo -> new Account.Book(reference, amount, replyTo), TIMEOUT);
  }

  /// Leaves the cluster. The other nodes recover its accounts from Floe.
  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
