package io.floe.client.internal.connection;

import java.time.Duration;

/// How connections are made and judged.
///
/// @param client what the node's log calls this client
/// @param connectTimeout for one attempt to one address
/// @param silenceTimeout a connection that owes an answer and says nothing for this long is dead
/// @param replyBytesMax largest frame that is taken
public record RemoteSettings(
    String client, Duration connectTimeout, Duration silenceTimeout, int replyBytesMax) {}
