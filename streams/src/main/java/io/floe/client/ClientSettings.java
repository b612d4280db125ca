package io.floe.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.client.internal.connection.MemberListeners;
import io.floe.client.internal.connection.RemoteLog;
import io.floe.client.internal.connection.RemoteSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/// How to reach a cluster from outside of its nodes. Made from `floe.client.remote` in the
/// configuration, changed by the `with…` methods. Immutable.
///
/// ```
/// ClientLog log = ClientSettings.connect("10.0.0.1:9094,10.0.0.2:9094");
/// ```
///
/// @param clientName what the nodes' logs call this client
/// @param connectTimeout for one attempt to one address
/// @param silenceTimeout a connection that owes an answer and says nothing for so long is dead
/// @param answerTimeout how long to look for any node that answers before a new stream fails
public record ClientSettings(
    String clientName, Duration connectTimeout, Duration silenceTimeout, Duration answerTimeout) {
  /// Where the defaults are.
  public static final String CONFIG_PATH = "floe.client.remote";

  public ClientSettings {
    List<String> problems = new ArrayList<>();
    Settings.requirePositive(problems, "connect-timeout", connectTimeout);
    Settings.requirePositive(problems, "silence-timeout", silenceTimeout);
    Settings.requirePositive(problems, "answer-timeout", answerTimeout);
    Settings.refuse("client settings", problems);
  }

  /// The settings of `floe.client.remote` in the application's configuration.
  public static ClientSettings create() {
    return create(ConfigFactory.load().getConfig(CONFIG_PATH));
  }

  /// The settings of a section with the layout of `floe.client.remote`.
  public static ClientSettings create(Config config) {
    return new ClientSettings(
        config.getString("client-name"),
        config.getDuration("connect-timeout"),
        config.getDuration("silence-timeout"),
        config.getDuration("answer-timeout"));
  }

  /// A cluster by the native listeners of some of its nodes, `HOST:PORT,HOST:PORT`, with the
  /// default settings. Returns at once; the first stream waits until a node answers.
  public static ClientLog connect(String bootstrap) {
    return create().connectTo(bootstrap);
  }

  /// The cluster that this actor system is a member of, with a role such as `client` and without
  /// the storage of a node. The system is called `floe` and has the settings of `floe-member.conf`.
  ///
  /// Errors: `IllegalStateException` without Pekko Cluster, which `floe-client` brings.
  public static ClientLog member(ActorSystem<?> system) {
    return create(system.settings().config().getConfig(CONFIG_PATH)).memberOf(system);
  }

  /// As [#connect], with these settings.
  ///
  /// Errors: `IllegalArgumentException` for what is not an address.
  public ClientLog connectTo(String bootstrap) {
    List<HostPort> addresses = HostPort.parseList(bootstrap);
    return connectTo(() -> addresses);
  }

  /// As [#member], with these settings.
  public ClientLog memberOf(ActorSystem<?> system) {
    try {
      Class.forName("org.apache.pekko.cluster.typed.Cluster", false, getClass().getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "ClientSettings.member needs Pekko Cluster: depend on io.floe:floe-client instead of"
              + " floe-streams, or use ClientSettings.connect",
          e);
    }
    return connectTo(new MemberListeners(system));
  }

  private ClientLog connectTo(Supplier<List<HostPort>> addresses) {
    return new ClientLog(new RemoteLog(RemoteSettings.of(this), addresses, answerTimeout));
  }

  public ClientSettings withClientName(String clientName) {
    return new ClientSettings(clientName, connectTimeout, silenceTimeout, answerTimeout);
  }

  public ClientSettings withConnectTimeout(Duration connectTimeout) {
    return new ClientSettings(clientName, connectTimeout, silenceTimeout, answerTimeout);
  }

  public ClientSettings withSilenceTimeout(Duration silenceTimeout) {
    return new ClientSettings(clientName, connectTimeout, silenceTimeout, answerTimeout);
  }

  public ClientSettings withAnswerTimeout(Duration answerTimeout) {
    return new ClientSettings(clientName, connectTimeout, silenceTimeout, answerTimeout);
  }
}
