package io.floe.model.metadata;

import java.util.regex.Pattern;

/// The advertised address of one Kafka listener of a node.
///
/// @param listener the listener's name, in upper case; listeners of different nodes belong together
///   if they have the same name
/// @param host 1 to 255 characters
/// @param port 1 to 65535
public record KafkaEndpoint(String listener, String host, int port) {
  /// Name of the listener that `--kafka` configures.
  public static final String DEFAULT_LISTENER = "PLAINTEXT";

  /// The most listeners that a node may have besides the default one.
  public static final int NAMED_LISTENERS_MAX = 16;

  private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_-]{0,63}");
  private static final int HOST_LENGTH_MAX = 255;

  public KafkaEndpoint {
    if (!isListenerName(listener)) {
      throw new IllegalArgumentException("'" + listener + "' is not a listener name");
    }
    if (host.isEmpty() || host.length() > HOST_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "host of listener " + listener + " has " + host.length() + " characters, not 1 to 255");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "port " + port + " of listener " + listener + " is not 1 to 65535");
    }
  }

  /// Whether it is an upper-case letter and up to 63 more letters, digits, `_` or `-`.
  public static boolean isListenerName(String name) {
    return NAME.matcher(name).matches();
  }

  /// `NAME://host:port`, as in Kafka's `advertised.listeners`.
  @Override
  public String toString() {
    return listener + "://" + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
