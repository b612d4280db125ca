package io.floe.http.rest;

import java.util.HashMap;
import java.util.Map;

/// A response of the admin API.
///
/// @param headers including `Content-Type` if there is a body
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ApiResponse(int status, Map<String, String> headers, byte[] body) {
  public ApiResponse {
    headers = Map.copyOf(headers);
  }

  public static ApiResponse of(int status, String contentType, byte[] body) {
    return new ApiResponse(status, Map.of("Content-Type", contentType), body);
  }

  /// A response with a record, list or map as JSON.
  public static ApiResponse json(int status, Object value) {
    return of(status, Json.MEDIA_TYPE, Json.write(value));
  }

  public static ApiResponse ok(Object value) {
    return json(200, value);
  }

  public ApiResponse withHeader(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new ApiResponse(status, more, body);
  }

  public boolean isSuccess() {
    return status < 300;
  }
}
