package io.floe.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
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
/// @param clientName the client id, for the nodes' logs and quotas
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
  /// Unless it has `floe.client.security`, it presents the node certificate of
  /// `floe.security.cluster`, if any, and is then a superuser.
  ///
  /// Errors: `IllegalStateException` without Pekko Cluster, which `floe-client` brings.
  public static ClientLog member(ActorSystem<?> system) {
    return create(system.settings().config().getConfig(CONFIG_PATH)).memberOf(system);
  }

  /// As [#connect], with these settings and [ClientSecurity#create()].
  public ClientLog connectTo(String bootstrap) {
    return connectTo(bootstrap, ClientSecurity.create());
  }

  /// As [#connect], with these settings, TLS and credentials.
  ///
  /// Errors: `IllegalArgumentException` for what is not an address, for invalid TLS files, and for
  /// a token without TLS.
  public ClientLog connectTo(String bootstrap, ClientSecurity security) {
    List<HostPort> addresses = HostPort.parseList(bootstrap);
    return connectTo(RemoteSettings.of(this, security), () -> addresses);
  }

  /// As [#member], with these settings and the system's `floe.client.security`.
  public ClientLog memberOf(ActorSystem<?> system) {
    try {
      Class.forName("org.apache.pekko.cluster.typed.Cluster", false, getClass().getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "ClientSettings.member needs Pekko Cluster: depend on io.floe:floe-client instead of"
              + " floe-streams, or use ClientSettings.connect",
          e);
    }
    ClientSecurity security = ClientSecurity.of(system.settings().config());
    RemoteSettings remote = RemoteSettings.of(this, security);
    if (security.equals(ClientSecurity.NONE)) {
      remote = remote.asMember(SecurityConfig.cluster(system.settings().config()));
    }
    return connectTo(remote, new MemberListeners(system));
  }

  private ClientLog connectTo(RemoteSettings remote, Supplier<List<HostPort>> addresses) {
    return new ClientLog(new RemoteLog(remote, addresses, answerTimeout));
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
