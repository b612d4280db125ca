package io.floe.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/// How Confluent's API differs from Floe's on the wire.
public final class RegistryApi {
  public static final String ROOT = "/registry";
  public static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

  /// The member of a [Problem] that has Confluent's code for it.
  public static final String ERROR_CODE = "errorCode";

  private RegistryApi() {}

  public static boolean contains(String path) {
    return path.equals(ROOT) || path.startsWith(ROOT + "/");
  }

  /// Without the empty segments that a client's URL with a trailing slash leads to.
  public static String normalized(String target) {
    int query = target.indexOf('?') < 0 ? target.length() : target.indexOf('?');
    String path = target.substring(0, query);
    return path.contains("//") || path.endsWith("/")
        ? path.replaceAll("/++", "/").replaceFirst("/$", "") + target.substring(query)
        : target;
  }

  /// A response in which a problem has become Confluent's error.
  public static ApiResponse converted(ApiResponse response) {
    if (!Problem.MEDIA_TYPE.equals(response.headers().get("Content-Type"))) {
      return response;
    }
    JsonNode problem = Json.parse(response.body());
    int general =
        switch (response.status()) {
          case 401 -> 40101;
          case 403 -> 40301;
          case 500 -> 50001;
          case 504 -> 50002;
          default -> response.status();
        };
    Map<String, Object> error = new LinkedHashMap<>();
    error.put("error_code", problem.path(ERROR_CODE).asInt(general));
    error.put("message", problem.path("detail").asText());
    return new ApiResponse(response.status(), response.headers(), Json.write(error))
        .withHeader("Content-Type", MEDIA_TYPE);
  }
}
