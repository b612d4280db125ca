package io.floe.cli.http;

import io.floe.actors.node.HostPort;
import io.floe.http.HttpSettings;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// Which node's admin API a command talks to.
public final class HttpOption {
  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = Address.class,
      description = "The HTTP listener of any node (default: ${DEFAULT-VALUE}).")
  HostPort address = HttpSettings.DEFAULT_ADDRESS;

  public ApiClient client() {
    return new ApiClient(address);
  }

  /// Also takes the address as a browser shows it.
  public static final class Address implements CommandLine.ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) {
      try {
        return HostPort.parse(text.replaceFirst("(?i)^http://([^/]*)/?$", "$1"));
      } catch (IllegalArgumentException e) {
        throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
