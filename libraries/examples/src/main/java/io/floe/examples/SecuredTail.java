package io.floe.examples;

import io.floe.client.ClientLog;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientSettings;
import io.floe.client.ClientTls;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Credentials;
import io.floe.client.Deserializer;
import io.floe.client.Subscriptions;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Follows a topic of a secured cluster.
public final class SecuredTail {
  private SecuredTail() {}

  /// Prints a topic's records. The password is in the variable `FLOE_PASSWORD`.
  ///
  /// @param args `HOST:PORT,…` of native listeners, the CA file, the user and the topic
  public static void main(String[] args) {
    String password = System.getenv("FLOE_PASSWORD");
    if (args.length != 4 || password == null) {
      System.err.println("usage: FLOE_PASSWORD=... SecuredTail HOST:PORT CA-FILE USER TOPIC");
      System.exit(2);
      return;
    }
    ClientLog log = connect(args[0], Path.of(args[1]), args[2], password);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "tail");
    try {
      Consumer.plainSource(
              ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string()),
              Subscriptions.topics(args[3]))
          .runForeach(record -> System.out.println(record.value()), system)
          .toCompletableFuture()
          .join();
    } finally {
      log.close();
      system.terminate();
    }
  }

  private static ClientLog connect(String bootstrap, Path caFile, String user, String password) {
    // snippet:secured-client
    ClientSecurity security =
        ClientSecurity.create()
            .withTls(ClientTls.trusting(caFile))
            .withCredentials(Credentials.password(user, password));
    ClientLog log = ClientSettings.create().connectTo(bootstrap, security);
    // end
    return log;
  }
}
