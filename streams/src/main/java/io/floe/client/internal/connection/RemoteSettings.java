package io.floe.client.internal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.wire.Wire;
import io.floe.client.ClientSettings;
import java.time.Duration;

/// Connection settings.
///
/// @param client what the node's log calls this client
/// @param connectTimeout for one attempt to one address
/// @param silenceTimeout closes a connection that has pending requests and receives nothing for
///   this long
/// @param replyBytesMax the largest frame accepted
public record RemoteSettings(
    String client, Duration connectTimeout, Duration silenceTimeout, int replyBytesMax) {

  public static RemoteSettings of(ClientSettings settings) {
    return new RemoteSettings(
        settings.clientName(),
        settings.connectTimeout(),
        settings.silenceTimeout(),
        Wire.FRAME_BYTES_MAX_DEFAULT);
  }

  /// The settings of `reference.conf`, for connections between nodes.
  public static RemoteSettings defaults(String client) {
    Config defaults = ConfigFactory.defaultReference().getConfig(ClientSettings.CONFIG_PATH);
    return of(ClientSettings.create(defaults).withClientName(client));
  }
}
