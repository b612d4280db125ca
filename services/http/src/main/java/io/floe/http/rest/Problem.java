package io.floe.http.rest;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.AccessDeniedException;
import java.io.Serial;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An error response as RFC 9457 defines it. A handler throws it.
///
/// Its member `outcome` is `refused` if the request changed nothing, and `unknown` if it may have
/// taken effect.
public final class Problem extends RuntimeException {
  public static final String MEDIA_TYPE = "application/problem+json";
  @Serial private static final long serialVersionUID = 1;
  private static final String TYPE_PREFIX = "urn:floe:problem:";
  private static final int QUOTED_CHARS_MAX = 300;

  private final int status;
  private final String code;
  private final transient Map<String, Object> members = new LinkedHashMap<>();
  private final transient Map<String, String> headers = new HashMap<>();
  private @Nullable Limit exceeded;

  /// @param code names the kind of error for programs, such as `unknown-topic`
  /// @param detail what is wrong with this request, for a person
  public Problem(int status, String code, String detail) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
    members.put("outcome", "refused");
  }

  /// A field of the body, or a parameter, is wrong.
  ///
  /// @param fault continues a sentence that begins with the field's name
  public static Problem invalid(String field, String fault) {
    return new Problem(400, "invalid-field", shorten(field) + " " + fault)
        .with("field", shorten(field));
  }

  /// What the path names does not exist.
  ///
  /// @param kind such as `topic`
  public static Problem unknown(String kind, Object name) {
    return new Problem(404, "unknown-" + kind, "there is no " + kind + " " + quote(name));
  }

  /// The caller lacks a right.
  public static Problem forbidden(AccessDeniedException denial) {
    return new Problem(403, "forbidden", String.valueOf(denial.getMessage()));
  }

  /// The request changed nothing, and may succeed later.
  public static Problem unavailable(String detail) {
    return new Problem(503, "unavailable", detail);
  }

  /// The change may or may not take effect.
  public static Problem outcomeUnknown(String detail) {
    return new Problem(504, "outcome-unknown", detail).with("outcome", "unknown");
  }

  /// `floe.http.header-bytes-max` is exceeded.
  ///
  /// @param status 414 or 431
  public static Problem headersTooLarge(int status, int limit) {
    String detail =
        "the URL and headers are larger than floe.http.header-bytes-max (%d bytes)"
            .formatted(limit);
    return new Problem(status, "headers-too-large", detail)
        .exceeding(Limit.HTTP_HEADER_BYTES, limit);
  }

  /// `floe.http.body-bytes-max` is exceeded.
  public static Problem bodyTooLarge(int limit) {
    String detail = "the body is larger than floe.http.body-bytes-max (%d bytes)".formatted(limit);
    return new Problem(413, "body-too-large", detail).exceeding(Limit.HTTP_BODY_BYTES, limit);
  }

  /// `floe.http.requests-max` is reached.
  public static Problem tooManyRequests(int limit) {
    return unavailable(
            "floe.http.requests-max (%d) requests are in progress; try again".formatted(limit))
        .exceeding(Limit.HTTP_REQUESTS)
        .withHeader("Retry-After", "1");
  }

  /// `floe.http.request-memory` is used up.
  public static Problem requestMemoryFull(int limit) {
    return unavailable(
            "request bodies have filled floe.http.request-memory (%d bytes); try again"
                .formatted(limit))
        .exceeding(Limit.HTTP_REQUEST_MEMORY, limit);
  }

  public static Problem refused(AdminResult.Refused refusal) {
    int status =
        switch (refusal.reason()) {
          case INVALID_NAME,
              INVALID_PARTITIONS,
              INVALID_REPLICATION_FACTOR,
              INVALID_CONFIG,
              INVALID_ASSIGNMENT ->
              400;
          case UNKNOWN_TOPIC, UNKNOWN_SEGMENT, UNKNOWN_NODE, UNKNOWN_USER -> 404;
          case INVALID_REQUEST, TOPIC_EXISTS, USER_EXISTS, CONFLICT, LIMIT_REACHED, MIRRORED -> 409;
          case NOT_STORED -> 507;
        };
    String code = refusal.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return new Problem(status, code, refusal.message());
  }

  /// The problem with which another node has answered.
  public static Problem of(ApiResponse response) {
    Map<?, ?> body = Json.read(response.body(), Map.class);
    String code = String.valueOf(body.remove("type")).substring(TYPE_PREFIX.length());
    Problem problem = new Problem(response.status(), code, String.valueOf(body.remove("detail")));
    body.forEach((name, value) -> problem.members.put(name.toString(), value));
    return problem;
  }

  /// A client's text for a message, in quotes and of bounded length.
  public static String quote(Object text) {
    return "'" + shorten(text.toString()) + "'";
  }

  /// A client's text, of bounded length.
  public static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= QUOTED_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, QUOTED_CHARS_MAX)) + "…";
  }

  /// Sets an extension member, such as `field` or `limit`.
  @SuppressWarnings("CanIgnoreReturnValueSuggester")
  public Problem with(String name, Object value) {
    members.put(name, value);
    return this;
  }

  /// Names the limit that refuses the request.
  @SuppressWarnings("CanIgnoreReturnValueSuggester")
  public Problem exceeding(Limit limit) {
    exceeded = limit;
    return this;
  }

  /// As [#exceeding(Limit)], and sets the member `limit`.
  public Problem exceeding(Limit limit, int value) {
    return exceeding(limit).with("limit", value);
  }

  /// Reports the refusal, if a limit is its cause.
  public void report(LimitRefusals refusals, Caller caller) {
    if (exceeded != null) {
      refusals.record(exceeded, String.valueOf(getMessage()), caller);
    }
  }

  /// Sets a header of the response.
  @SuppressWarnings("CanIgnoreReturnValueSuggester")
  public Problem withHeader(String name, String value) {
    headers.put(name, value);
    return this;
  }

  public int status() {
    return status;
  }

  /// Whether the request has certainly changed nothing.
  public boolean isRefusal() {
    return "refused".equals(members.get("outcome"));
  }

  public ApiResponse response() {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("type", TYPE_PREFIX + code);
    body.put("title", Character.toUpperCase(code.charAt(0)) + code.substring(1).replace('-', ' '));
    body.put("status", status);
    body.put("detail", String.valueOf(getMessage()));
    body.putAll(members);
    Map<String, String> all = new HashMap<>(headers);
    all.put("Content-Type", MEDIA_TYPE);
    return new ApiResponse(status, all, Json.write(body));
  }
}
