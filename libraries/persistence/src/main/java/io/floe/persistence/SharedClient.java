package io.floe.persistence;

import com.typesafe.config.Config;
import io.floe.client.ClientLog;
import io.floe.client.ClientSecurity;
import io.floe.client.ClientSettings;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.serialization.SerializationExtension;

/// What the plugins of one actor system share: the connection, the two topics, and the gaps that
/// rejected events have left.
///
/// Thread-safety: any thread; nothing blocks.
final class SharedClient implements Extension {
  private static final AbstractExtensionId<SharedClient> ID =
      new AbstractExtensionId<>() {
        @Override
        public SharedClient createExtension(ExtendedActorSystem system) {
          return new SharedClient(system);
        }
      };

  final ActorSystem system;
  final ClientLog log;
  final PluginTopic events;
  final PluginTopic snapshots;
  final Payloads payloads;
  final Gaps gaps = new Gaps();

  private SharedClient(ActorSystem system) {
    this.system = system;
    Config root = system.settings().config();
    Config config = root.getConfig("floe.persistence");
    log =
        ClientSettings.create(root.getConfig(ClientSettings.CONFIG_PATH))
            .connectTo(
                config.getString("bootstrap"),
                ClientSecurity.create(root.getConfig(ClientSecurity.CONFIG_PATH)));
    system.registerOnTermination((Runnable) log::close);
    Duration timeout = config.getDuration("timeout");
    events = new PluginTopic(log, config.getString("events-topic"), timeout, false);
    snapshots = new PluginTopic(log, config.getString("snapshots-topic"), timeout, true);
    payloads = new Payloads(SerializationExtension.get(system));
  }

  /// Errors: `IllegalArgumentException` if a plugin's own section has a setting that only
  /// `floe.persistence` can have.
  static SharedClient of(ActorSystem system, Config plugin) {
    for (String key : system.settings().config().getConfig("floe.persistence").root().keySet()) {
      if (plugin.hasPath(key)) {
        throw new IllegalArgumentException(
            "a plugin cannot have its own " + key + "; set floe.persistence." + key);
      }
    }
    return ID.get(system);
  }

  /// For the application's serializers, which must not run on the client's threads.
  Executor executor() {
    return system.dispatcher();
  }
}
