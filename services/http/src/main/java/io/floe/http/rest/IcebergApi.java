package io.floe.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/// How Iceberg's REST catalog API differs from Floe's on the wire.
public final class IcebergApi {
  public static final String ROOT = "/iceberg";

  private record Failure(String message, String type, int code) {}

  private IcebergApi() {}

  public static boolean contains(String path) {
    return path.equals(ROOT) || path.startsWith(ROOT + "/");
  }

  /// Why a request other than GET and HEAD is refused.
  public static String readOnlyReason(String path) {
    return path.endsWith("/oauth/tokens")
        ? "this catalog issues no tokens; use Basic authentication, or set oauth2-server-uri to your issuer"
        : "this catalog is read-only; write to the table's topic, and drop a table with floe table drop";
  }

  /// A response in which a problem has become Iceberg's error, and a HEAD's success status 204.
  public static ApiResponse converted(ApiResponse response, boolean isHead) {
    if (isHead && response.isSuccess()) {
      return new ApiResponse(204, Map.of(), new byte[0]);
    }
    if (!Problem.MEDIA_TYPE.equals(response.headers().get("Content-Type"))) {
      return response;
    }
    JsonNode problem = Json.parse(response.body());
    int status = response.status();
    Failure failure =
        new Failure(
            problem.path("detail").asText(),
            exception(status, problem.path("type").asText()),
            status);
    return new ApiResponse(status, response.headers(), Json.write(Map.of("error", failure)))
        .withHeader("Content-Type", Json.MEDIA_TYPE);
  }

  private static String exception(int status, String problemType) {
    if (problemType.endsWith(":unknown-table")) {
      return "NoSuchTableException";
    }
    if (problemType.endsWith(":unknown-namespace")) {
      return "NoSuchNamespaceException";
    }
    return switch (status) {
      case 400 -> "BadRequestException";
      case 401 -> "NotAuthorizedException";
      case 403 -> "ForbiddenException";
      case 405 -> "UnsupportedOperationException";
      case 500 -> "ServiceFailureException";
      case 503 -> "ServiceUnavailableException";
      default -> "RESTException";
    };
  }
}
