package io.floe.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.Profile;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RouteClient;
import io.floe.cli.output.CommandFailure;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.http.rest.TunnelCodec;
import io.floe.model.bytes.MalformedBytes;
import org.jspecify.annotations.Nullable;

/// Reaches the routes through a Kafka listener. Problems get the messages and exit codes of the
/// other commands that take `--bootstrap`.
///
/// Thread-safety: none.
final class KafkaTransport implements Transport {
  private static final String UNKNOWN_OUTCOME =
      "; the change may or may not take effect, so check before you repeat it";

  private static final String GRANT = " (an administrator grants it with 'floe acl allow')";

  private final RouteClient routes;

  /// The node that answered last, once one has.
  private String origin;

  KafkaTransport(String bootstrap, Profile profile) {
    routes = RouteClient.open(bootstrap, profile);
    origin = bootstrap;
  }

  @Override
  public String origin() {
    return origin;
  }

  @Override
  public byte[] exchange(String method, String target, byte @Nullable [] json) {
    boolean isChange = !method.equals("GET");
    ApiResponse response;
    try {
      RouteClient.Reply reply = routes.call(encode(method, target, json), READ_TIMEOUT);
      origin = reply.from().toString();
      response = TunnelCodec.decodeResponse(reply.payload());
    } catch (RemoteException e) {
      throw isChange && e.kind() == RemoteException.Kind.TIMEOUT
          ? new CommandFailure(e.getMessage() + UNKNOWN_OUTCOME, e)
          : e;
    } catch (MalformedBytes e) {
      throw notFloe("its response is malformed" + (isChange ? UNKNOWN_OUTCOME : ""));
    }
    if (!response.isSuccess()) {
      throw failure(response, isChange).withStatus(problemStatus(response));
    }
    return response.body();
  }

  private static byte[] encode(String method, String target, byte @Nullable [] json) {
    try {
      return json == null
          ? TunnelCodec.encodeRequest(method, target, "", new byte[0])
          : TunnelCodec.encodeRequest(method, target, Json.MEDIA_TYPE, json);
    } catch (IllegalArgumentException _) {
      throw CommandFailure.usage("the names in this request are too long");
    }
  }

  /// An older node's 404 for the whole route does not say that a name is unknown.
  private int problemStatus(ApiResponse response) {
    return object(response.body()).path("type").asText().endsWith(":unknown-route")
        ? 0
        : response.status();
  }

  private CommandFailure failure(ApiResponse response, boolean isChange) {
    JsonNode problem = object(response.body());
    String detail = problem.path("detail").asText("status " + response.status());
    if (isChange && problem.path("outcome").asText().equals("unknown")) {
      return new CommandFailure(detail + UNKNOWN_OUTCOME);
    }
    if (response.status() == 405 || problem.path("type").asText().endsWith(":unknown-route")) {
      return new CommandFailure(
          origin + " does not support this command; upgrade the node to this version of Floe");
    }
    return switch (response.status()) {
      case 400 -> CommandFailure.usage(detail);
      // No ACL makes a superuser.
      case 403 ->
          new CommandFailure(
              "permission denied: " + detail + (detail.contains("superuser") ? "" : GRANT));
      default -> new CommandFailure(detail);
    };
  }

  @Override
  public void close() {
    routes.close();
  }
}
