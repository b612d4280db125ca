package io.floe.client.internal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.wire.Wire;
import io.floe.client.ClientSettings;
import java.time.Duration;

/// How connections are made and judged.
///
/// @param client what the node's log calls this client
/// @param connectTimeout for one attempt to one address
/// @param silenceTimeout a connection that owes an answer and says nothing for this long is dead
/// @param replyBytesMax largest frame that is taken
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
