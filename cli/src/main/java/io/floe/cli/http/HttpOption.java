package io.floe.cli.http;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.Profile;
import io.floe.cli.options.ProfileOption;
import io.floe.http.HttpSettings;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Which node's admin API a command talks to, and as whom.
public final class HttpOption {
  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = Address.class,
      description =
          "The HTTP listener of any node. It is reached over TLS if the profile uses TLS, unless"
              + " it starts with http:// or https:// (default: port 9640 of the profile's first"
              + " bootstrap server, or 127.0.0.1:9640).")
  @Nullable Target target;

  @Mixin ProfileOption profile = new ProfileOption();

  public ApiClient client() {
    if (target != null) {
      return target.client(profile.get());
    }
    String host = profile.get().firstHost();
    HostPort local = HttpSettings.DEFAULT_ADDRESS;
    return new Target(host == null ? local : new HostPort(host, local.port()), null)
        .client(profile.get());
  }

  /// An HTTP listener.
  ///
  /// @param scheme null if the profile decides
  public record Target(HostPort address, @Nullable String scheme) {
    public ApiClient client(Profile profile) {
      boolean isTls = scheme == null ? profile.usesTls() : scheme.equalsIgnoreCase("https");
      return new ApiClient(address, isTls, profile);
    }
  }

  /// Also takes the address as a browser shows it.
  public static final class Address implements CommandLine.ITypeConverter<Target> {
    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/]*)/?");

    @Override
    public Target convert(String text) {
      Matcher url = URL.matcher(text);
      try {
        return url.matches()
            ? new Target(HostPort.parse(url.group(2)), url.group(1))
            : new Target(HostPort.parse(text), null);
      } catch (IllegalArgumentException e) {
        throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
