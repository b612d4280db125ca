package io.floe.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.cli.output.CommandFailure;
import io.floe.http.rest.Json;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How an [ApiClient] reaches the routes of a node.
///
/// Errors: [CommandFailure], or `RemoteException`.
interface Transport extends AutoCloseable {
  /// Longer than a node waits for another, so that its message comes first.
  Duration READ_TIMEOUT = Duration.ofSeconds(40);

  /// Sends a request, and returns the body of its response if that is a success.
  ///
  /// @param json null for a request without a body
  byte[] exchange(String method, String target, byte @Nullable [] json);

  /// Where requests go, for messages.
  String origin();

  default ObjectNode object(byte[] body) {
    try {
      if (Json.read(body, JsonNode.class) instanceof ObjectNode object) {
        return object;
      }
    } catch (UncheckedIOException _) {
      // The message below covers it.
    }
    throw notFloe("its response is not a JSON object");
  }

  default CommandFailure notFloe(String evidence) {
    return new CommandFailure(origin() + " is not Floe's admin API: " + evidence);
  }

  @Override
  default void close() {}
}
