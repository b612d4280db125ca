package io.floe.http.rest;

import static io.floe.model.bytes.Formats.BYTES;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.REST;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.bytes.MessageFormats.versioned;

import io.floe.api.Caller;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Requests and responses of the admin API between two nodes.
final class ForwardingCodec {
  private static final FormatVersion VERSION = new FormatVersion("forwarded message", 2);

  /// The parts of an [ApiRequest] that another node gets.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Forwarded(
      Caller caller, String method, String target, String mediaType, byte[] body) {

    static Forwarded of(ApiRequest request) {
      return new Forwarded(
          request.caller(),
          request.method(),
          request.target(),
          request.mediaType(),
          request.body());
    }

    ApiRequest request() {
      return new ApiRequest(caller, method, target, mediaType, body);
    }
  }

  private static final Format<String> STRING =
      BYTES.as(
          String.class,
          bytes -> new String(bytes, StandardCharsets.UTF_8),
          string -> string.getBytes(StandardCharsets.UTF_8));
  private static final Format<Caller> CALLER = record(Caller.class, STRING, STRING, STRING, STRING);
  private static final Format<Map<String, String>> SORTED_HEADERS =
      map(list(U8, entry(STRING, STRING))).as(Map.class, headers -> headers, TreeMap::new);

  static final Format<ApiRequest> REQUEST =
      versioned(VERSION, record(Forwarded.class, CALLER, STRING, STRING, STRING, REST))
          .as(ApiRequest.class, Forwarded::request, Forwarded::of);
  static final Format<ApiResponse> RESPONSE =
      versioned(VERSION, record(ApiResponse.class, U16, SORTED_HEADERS, REST));

  private ForwardingCodec() {}
}
