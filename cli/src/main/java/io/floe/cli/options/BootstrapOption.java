package io.floe.cli.options;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Which node a client command talks to, and as whom.
public final class BootstrapOption {
  private static final String DEFAULT = "127.0.0.1:9092";

  @Option(
      names = {"-b", "--bootstrap", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated Kafka listeners; one reachable node is enough (default: the profile's"
              + " bootstrap.servers, or "
              + DEFAULT
              + ").")
  @Nullable String bootstrap;

  @Mixin ProfileOption profile = new ProfileOption();

  public Profile profile() {
    return profile.get();
  }

  public String address() {
    return bootstrap != null
        ? bootstrap
        : Objects.requireNonNullElse(profile().bootstrapServers(), DEFAULT);
  }

  public ClusterConnection connect() {
    return ClusterConnection.connect(address(), profile());
  }

  /// For calls that may take longer than usual.
  public ClusterConnection connect(Duration callTimeout) {
    return ClusterConnection.connect(address(), profile(), callTimeout);
  }
}
