package io.floe.http.rest;

import io.floe.api.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Requests and responses of the admin API between two nodes.
///
/// ```
///   request:   version 1 | caller | method | target | media type | body…
///   caller:    principal | host | listener | client id
///   response:  version 1 | status 2 | header count 1 | (name | value)… | body…
/// ```
///
/// Big-endian. A string is its length in 4 bytes, and then UTF-8.
final class ForwardingCodec {
  private static final byte VERSION = 2;

  private ForwardingCodec() {}

  static ByteBuffer encode(ApiRequest request) {
    Caller caller = request.caller();
    List<String> strings =
        List.of(
            caller.principal(),
            caller.host(),
            caller.listener(),
            caller.clientId(),
            request.method(),
            request.target(),
            request.mediaType());
    return put(allocate(strings, request.body()), strings, request.body());
  }

  static ByteBuffer encode(ApiResponse response) {
    List<String> strings =
        new TreeMap<>(response.headers())
            .entrySet().stream()
                .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                .toList();
    ByteBuffer out = allocate(strings, response.body());
    out.putShort((short) response.status()).put((byte) response.headers().size());
    return put(out, strings, response.body());
  }

  static ApiRequest decodeRequest(ByteBuffer in) {
    requireVersion(in);
    Caller caller = new Caller(string(in), string(in), string(in), string(in));
    return new ApiRequest(caller, string(in), string(in), string(in), bytes(in, in.remaining()));
  }

  static ApiResponse decodeResponse(ByteBuffer in) {
    requireVersion(in);
    int status = in.getShort();
    Map<String, String> headers = new HashMap<>();
    for (int count = in.get(); count > 0; count--) {
      headers.put(string(in), string(in));
    }
    return new ApiResponse(status, headers, bytes(in, in.remaining()));
  }

  private static ByteBuffer allocate(List<String> strings, byte[] body) {
    // A char takes at most three bytes.
    int stringBytesMax = strings.stream().mapToInt(each -> 4 + 3 * each.length()).sum();
    return ByteBuffer.allocate(4 + stringBytesMax + body.length).put(VERSION);
  }

  private static ByteBuffer put(ByteBuffer out, List<String> strings, byte[] body) {
    for (String string : strings) {
      byte[] bytes = string.getBytes(StandardCharsets.UTF_8);
      out.putInt(bytes.length).put(bytes);
    }
    return out.put(body).flip();
  }

  private static void requireVersion(ByteBuffer in) {
    byte version = in.get();
    if (version != VERSION) {
      throw new IllegalArgumentException("unknown version " + version + " of a forwarded message");
    }
  }

  private static String string(ByteBuffer in) {
    return new String(bytes(in, in.getInt()), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[Objects.checkIndex(length, in.remaining() + 1)];
    in.get(bytes);
    return bytes;
  }
}
